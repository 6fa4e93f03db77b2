ordeal_library(reproduce
  HEADERS export.h failed_run.h issue_text.h redactor.h replays.h shell_steps.h shrinking.h
  SOURCES export.cc failed_run.cc issue_text.cc redactor.cc replays.cc shell_steps.cc shrinking.cc
  DEPS ordeal::search
  PRIVATE_DEPS ordeal::formats)
