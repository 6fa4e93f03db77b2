ordeal_test(supervisor_test
  SOURCES assertion_relay_test.cc assertion_test.cc pid_note_test.cc stored_files_test.cc task_test.cc
  DEPS ordeal::supervisor_assertion ordeal::supervisor_task ordeal::test_support)

ordeal_test(supervisor_program_test SOURCES program_test.cc DEPS ordeal::test_support LABEL integration TIMEOUT 120)
add_dependencies(supervisor_program_test ordeal-supervisor)
