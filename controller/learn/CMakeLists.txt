ordeal_library(learn
  HEADERS check.h course.h grade.h grade_formats.h isolate.h lesson.h sample.h start.h step.h variables.h
  SOURCES check.cc course.cc grade.cc grade_formats.cc isolate.cc lesson.cc sample.cc start.cc step_answers.cc
          step_history.cc step_plan.cc step_program.cc step_runs.cc variables.cc
  DEPS ordeal::campaign ordeal::yaml
  PRIVATE_DEPS ordeal::formats Threads::Threads)
