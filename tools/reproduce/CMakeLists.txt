set(script_files "")
foreach(path script/cluster.sh script/load.py script/symptoms.py)
  file(READ ${path} text)
  string(APPEND script_files "{\"${path}\", R\"script(${text})script\"},\n")
  set_property(DIRECTORY APPEND PROPERTY CMAKE_CONFIGURE_DEPENDS ${path})
endforeach()
configure_file(script_files.cc.in script_files.cc @ONLY)

ordeal_library(reproduce
  HEADERS export.h failed_run.h fault_commands.h issue_text.h learn_secrets.h private.h private_files.h public_run.h
          public_system.h redactor.h replays.h script.h script_files.h shell_steps.h shrinking.h verify.h
  SOURCES export.cc failed_run.cc fault_commands.cc issue_text.cc learn_secrets.cc private_files.cc public_run.cc
          public_system.cc redactor.cc replays.cc
          script.cc shell_steps.cc shrinking.cc verify.cc ${CMAKE_CURRENT_BINARY_DIR}/script_files.cc
  DEPS ordeal::search
  PRIVATE_DEPS ordeal::formats)
# By itself, so that a change to a script does not compile the library again.
set_source_files_properties(${CMAKE_CURRENT_BINARY_DIR}/script_files.cc PROPERTIES SKIP_UNITY_BUILD_INCLUSION ON)
