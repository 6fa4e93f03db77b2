# What ordeal-node --supervised and ordeal-supervisor share. Standard library and system calls alone.
ordeal_library(supervisor
  HEADERS children.h crash_trace.h file_calls.h pid_note.h supervise.h
  SOURCES children.cc crash_trace.cc file_calls.cc pid_note.cc supervise.cc
  PRIVATE_DEPS ordeal::os_file_calls)

# The controller reads these lines too. Each program brings its own Boost.JSON.
ordeal_library(supervisor_assertion
  HEADERS assertion.h
  SOURCES assertion.cc
  PRIVATE_DEPS Boost::headers)

# A library of its own, because task.cc holds all of Boost.JSON, which other programs have as a shared one.
ordeal_library(supervisor_task
  HEADERS assertion_relay.h command.h container.h orders.h run_task.h snapshot.h spawn.h stored_files.h task.h
  SOURCES assertion_relay.cc command.cc container.cc run_task.cc snapshot.cc spawn.cc stored_files.cc task.cc orders.cc
  DEPS ordeal::supervisor
  PRIVATE_DEPS Boost::headers ordeal::os_file_calls ordeal::supervisor_assertion)
set_source_files_properties(task.cc PROPERTIES SKIP_UNITY_BUILD_INCLUSION ON)

ordeal_program(ordeal-supervisor SOURCES main.cc DEPS ordeal::supervisor_task ordeal::os_version)
if(NOT ORDEAL_SANITIZE)
  target_link_options(ordeal-supervisor PRIVATE -static)
endif()
