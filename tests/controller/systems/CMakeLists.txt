ordeal_test(systems_test SOURCES application_test.cc builtin_system_test.cc client_programs_test.cc description_test.cc entries_test.cc guide_test.cc known_answers_test.cc race_evidence_test.cc
                                 secrets_test.cc system_folder_test.cc log_checker_test.cc own_parts_test.cc
            DEPS ordeal::systems ordeal::command_client ordeal::formats ordeal::workloads ordeal::test_support Boost::json)
ordeal_add_test(NAME systems_shipped_clients_test COMMAND python3 -B ${CMAKE_CURRENT_SOURCE_DIR}/shipped_clients_test.py)
set_tests_properties(systems_shipped_clients_test PROPERTIES LABELS unit TIMEOUT 60)
if(TARGET ordeal AND TARGET ordeal-agent AND TARGET ordeal-supervisor)
  ordeal_test(systems_run_test SOURCES run_test.cc DEPS ordeal::test_support LABEL integration TIMEOUT 600)
  add_dependencies(systems_run_test ordeal ordeal-agent ordeal-supervisor)
  ordeal_add_test(NAME systems_folders_test COMMAND python3 -B ${CMAKE_CURRENT_SOURCE_DIR}/folders_test.py)
  ordeal_add_test(NAME systems_upload_test COMMAND python3 -B ${CMAKE_CURRENT_SOURCE_DIR}/upload_test.py)
  ordeal_add_test(NAME systems_extending_test COMMAND python3 -B ${CMAKE_CURRENT_SOURCE_DIR}/extending_test.py)
  ordeal_add_test(NAME systems_rules_test COMMAND python3 -B ${CMAKE_CURRENT_SOURCE_DIR}/rules_test.py)
  ordeal_add_test(NAME systems_members_test COMMAND python3 -B ${CMAKE_CURRENT_SOURCE_DIR}/members_test.py)
  ordeal_add_test(NAME systems_assertions_test COMMAND python3 -B ${CMAKE_CURRENT_SOURCE_DIR}/assertions_test.py)
  ordeal_add_test(NAME systems_http_test COMMAND python3 -B ${CMAKE_CURRENT_SOURCE_DIR}/http_test.py)
  ordeal_add_test(NAME systems_service_load_test COMMAND python3 -B ${CMAKE_CURRENT_SOURCE_DIR}/service_load_test.py)
  set_tests_properties(systems_service_load_test PROPERTIES ENVIRONMENT ORDEAL=$<TARGET_FILE:ordeal> LABELS integration)
  ordeal_add_test(NAME systems_commands_test COMMAND python3 -B ${CMAKE_CURRENT_SOURCE_DIR}/commands_test.py Short)
  ordeal_add_test(NAME systems_commands_long_test COMMAND python3 -B ${CMAKE_CURRENT_SOURCE_DIR}/commands_test.py Long)
  set_tests_properties(systems_commands_test systems_commands_long_test PROPERTIES
                       ENVIRONMENT ORDEAL=$<TARGET_FILE:ordeal> LABELS integration TIMEOUT 600)
  set_tests_properties(systems_commands_long_test PROPERTIES LABELS long TIMEOUT 1800)
  ordeal_add_test(NAME systems_quorate_test COMMAND python3 -B ${CMAKE_CURRENT_SOURCE_DIR}/quorate_test.py Short)
  ordeal_add_test(NAME systems_quorate_long_test COMMAND python3 -B ${CMAKE_CURRENT_SOURCE_DIR}/quorate_test.py Long)
  set_tests_properties(systems_quorate_test systems_quorate_long_test PROPERTIES
                       ENVIRONMENT ORDEAL=$<TARGET_FILE:ordeal> LABELS integration TIMEOUT 600)
  set_tests_properties(systems_quorate_long_test PROPERTIES LABELS long TIMEOUT 5000)
  ordeal_add_test(NAME systems_included_clients_test COMMAND python3 -B ${CMAKE_CURRENT_SOURCE_DIR}/included_clients_test.py Short)
  ordeal_add_test(NAME systems_included_clients_long_test COMMAND python3 -B ${CMAKE_CURRENT_SOURCE_DIR}/included_clients_test.py Long)
  set_tests_properties(systems_included_clients_test systems_included_clients_long_test PROPERTIES
                       ENVIRONMENT ORDEAL=$<TARGET_FILE:ordeal> LABELS integration TIMEOUT 900)
  set_tests_properties(systems_included_clients_long_test PROPERTIES LABELS long)
  ordeal_add_test(NAME systems_hermitage_test COMMAND python3 -B ${CMAKE_CURRENT_SOURCE_DIR}/hermitage_test.py Short)
  ordeal_add_test(NAME systems_hermitage_long_test COMMAND python3 -B ${CMAKE_CURRENT_SOURCE_DIR}/hermitage_test.py Long)
  ordeal_add_test(NAME systems_rows_test COMMAND python3 -B ${CMAKE_CURRENT_SOURCE_DIR}/rows_test.py)
  set_tests_properties(systems_rows_test systems_hermitage_test systems_hermitage_long_test PROPERTIES
                       ENVIRONMENT ORDEAL=$<TARGET_FILE:ordeal> LABELS integration TIMEOUT 600)
  set_tests_properties(systems_hermitage_long_test PROPERTIES LABELS long TIMEOUT 3000)
  ordeal_add_test(NAME systems_every_key_test COMMAND python3 -B ${CMAKE_CURRENT_SOURCE_DIR}/every_key_test.py)
  # It starts five clusters at a time, so it runs alone.
  set_tests_properties(systems_every_key_test PROPERTIES
                       ENVIRONMENT ORDEAL=$<TARGET_FILE:ordeal> LABELS integration TIMEOUT 300 RUN_SERIAL TRUE)
  ordeal_add_test(NAME findings_test COMMAND python3 -B ${CMAKE_CURRENT_SOURCE_DIR}/findings.py --runs 1 --no-cures
                                             $<TARGET_FILE:ordeal> etcd-stale-read etcd-watch-drops-delete mariadb-lost-update)
  set_tests_properties(findings_test PROPERTIES LABELS integration TIMEOUT 600)
  set_tests_properties(systems_folders_test systems_upload_test systems_extending_test systems_rules_test systems_members_test systems_assertions_test systems_http_test PROPERTIES
    ENVIRONMENT ORDEAL=$<TARGET_FILE:ordeal> LABELS integration TIMEOUT 600 COST 1000)
endif()
