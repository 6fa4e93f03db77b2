ordeal_library(learn
  HEADERS check.h course.h grade.h grade_formats.h isolate.h lesson.h sample.h start.h step.h variables.h
          origins.h own_history.h submissions.h unpack.h exchange.h handout.h lab_program.h pattern.h play.h script.h
          shrunk_plan.h trials.h
  SOURCES check.cc course.cc grade.cc grade_formats.cc isolate.cc lesson.cc sample.cc start.cc step_answers.cc
          step_history.cc step_plan.cc step_program.cc step_runs.cc variables.cc
          origins.cc own_history.cc shrunk_plan.cc submissions.cc unpack.cc
          exchange.cc exchange_real.cc exchange_virtual.cc handout.cc lab_program.cc pattern.cc play.cc script.cc step_lab.cc
          trials.cc
  DEPS ordeal::campaign ordeal::player ordeal::ticks ordeal::yaml
  PRIVATE_DEPS ordeal::formats Threads::Threads ordeal_libarchive)
