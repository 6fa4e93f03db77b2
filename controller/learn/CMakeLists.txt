include(${PROJECT_SOURCE_DIR}/cmake/libarchive.cmake)

ordeal_library(learn
  HEADERS check.h course.h grade.h grade_formats.h isolate.h lesson.h sample.h start.h step.h variables.h
          origins.h own_history.h submissions.h unpack.h
  SOURCES check.cc course.cc grade.cc grade_formats.cc isolate.cc lesson.cc sample.cc start.cc step_answers.cc
          step_history.cc step_plan.cc step_program.cc step_runs.cc variables.cc
          origins.cc own_history.cc submissions.cc unpack.cc
  DEPS ordeal::campaign ordeal::yaml
  PRIVATE_DEPS ordeal::formats Threads::Threads ordeal_libarchive)
