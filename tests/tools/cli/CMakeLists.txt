ordeal_test(cli_test
  SOURCES check_command_test.cc convert_command_test.cc exit_code_test.cc numbers_test.cc plan_options_test.cc progress_line_test.cc run_table_test.cc sim_flags_test.cc
          confirmation_test.cc rounds_output_test.cc
  DEPS ordeal::cli ordeal::formats ordeal::sim ordeal::test_support)
# The program itself. A run in virtual time takes a part of a second, a hunt a few.
ordeal_test(sim_program_test SOURCES shipped_files_test.cc sim_program_test.cc DEPS ordeal::test_support
  LABEL sim TIMEOUT 600)
add_dependencies(sim_program_test ordeal)
ordeal_test(fault_table_test SOURCES fault_table_test.cc DEPS ordeal::cli ordeal::env ordeal::sim)

set(input_test python3 -B ${CMAKE_CURRENT_SOURCE_DIR}/input_test.py)
ordeal_add_test(NAME input_test COMMAND ${input_test} Flags Manual Files Limits Results)
set_tests_properties(input_test PROPERTIES ENVIRONMENT ORDEAL=$<TARGET_FILE:ordeal> LABELS sim TIMEOUT 300)
if(ORDEAL_ROCKSDB)
  ordeal_add_test(NAME input_run_test COMMAND ${input_test} RealRun)
  set_tests_properties(input_run_test PROPERTIES ENVIRONMENT ORDEAL=$<TARGET_FILE:ordeal> LABELS integration TIMEOUT 300)
endif()

ordeal_add_test(NAME own_model_test COMMAND python3 -B ${CMAKE_CURRENT_SOURCE_DIR}/own_model_test.py)
ordeal_add_test(NAME terminal_test COMMAND python3 -B ${CMAKE_CURRENT_SOURCE_DIR}/terminal_test.py)
set_tests_properties(own_model_test terminal_test PROPERTIES ENVIRONMENT ORDEAL=$<TARGET_FILE:ordeal> LABELS sim TIMEOUT 300)

set(real_files_test python3 -B ${CMAKE_CURRENT_SOURCE_DIR}/real_files_test.py)
ordeal_add_test(NAME real_files_test COMMAND ${real_files_test} Histories Plans)
set_tests_properties(real_files_test PROPERTIES ENVIRONMENT ORDEAL=$<TARGET_FILE:ordeal> LABELS sim TIMEOUT 300)
ordeal_add_test(NAME real_systems_test COMMAND ${real_files_test} Systems)
set_tests_properties(real_systems_test PROPERTIES ENVIRONMENT ORDEAL=$<TARGET_FILE:ordeal> LABELS integration TIMEOUT 300)

set(shards_test python3 -B ${CMAKE_CURRENT_SOURCE_DIR}/shards_test.py)
ordeal_add_test(NAME shards_test COMMAND ${shards_test} Sim Experiments)
set_tests_properties(shards_test PROPERTIES ENVIRONMENT ORDEAL=$<TARGET_FILE:ordeal> LABELS slow TIMEOUT 600 COST 1000)
if(ORDEAL_ROCKSDB)
  ordeal_add_test(NAME shards_run_test COMMAND ${shards_test} Real)
  set_tests_properties(shards_run_test PROPERTIES ENVIRONMENT ORDEAL=$<TARGET_FILE:ordeal> LABELS integration TIMEOUT 400
                       PROCESSORS 2)
endif()

# The program against a mock API server and a mock Docker engine.
foreach(name kubeconfig_test docker_engine_test parallel_test)
  ordeal_add_test(NAME ${name} COMMAND python3 -B ${CMAKE_CURRENT_SOURCE_DIR}/${name}.py)
  set_tests_properties(${name} PROPERTIES ENVIRONMENT ORDEAL=$<TARGET_FILE:ordeal> LABELS integration TIMEOUT 300)
endforeach()

set(help_test python3 -B ${CMAKE_CURRENT_SOURCE_DIR}/help_test.py)
ordeal_add_test(NAME help_test COMMAND ${help_test} Layout Examples)
ordeal_add_test(NAME completion_test COMMAND python3 -B ${CMAKE_CURRENT_SOURCE_DIR}/completion_test.py)
set_tests_properties(help_test completion_test PROPERTIES ENVIRONMENT ORDEAL=$<TARGET_FILE:ordeal> LABELS sim TIMEOUT 300)
if(ORDEAL_ROCKSDB)
  ordeal_add_test(NAME help_run_test COMMAND ${help_test} ExamplesOfRun)
  set_tests_properties(help_run_test PROPERTIES ENVIRONMENT ORDEAL=$<TARGET_FILE:ordeal> LABELS integration TIMEOUT 300)
endif()

ordeal_add_test(NAME hidden_commands_test COMMAND python3 -B ${CMAKE_CURRENT_SOURCE_DIR}/hidden_commands_test.py)
set_tests_properties(hidden_commands_test PROPERTIES ENVIRONMENT ORDEAL=$<TARGET_FILE:ordeal> LABELS sim TIMEOUT 120)
