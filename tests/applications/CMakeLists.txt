# Applications from a compose file and from a chart. Without root or micromamba they are skipped.
function(application_test name platform script cases label timeout)
  ordeal_add_test(NAME ${name} COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/with ${platform} python3 -B ${CMAKE_CURRENT_SOURCE_DIR}/${script} ${cases})
  set_tests_properties(${name} PROPERTIES LABELS ${label} TIMEOUT ${timeout} RUN_SERIAL TRUE
                                          ENVIRONMENT ORDEAL=$<TARGET_FILE:ordeal>)
endfunction()

application_test(compose_test docker compose_test.py Short docker 600)
application_test(upload_docker_test docker ../controller/systems/upload_test.py Upload docker 600)
set_property(TEST upload_docker_test APPEND PROPERTY ENVIRONMENT UPLOAD_FLAGS=--env=docker)
application_test(compose_long_test docker compose_test.py Long long 3600)
application_test(compose_search_long_test docker compose_test.py LongSearch long 1200)
application_test(daily_use_test docker daily_use_test.py Short docker 900)
application_test(daily_use_long_test docker daily_use_test.py Long long 900)
application_test(copies_long_test docker copies_test.py Long long 1200)
application_test(projects_test docker projects_test.py Short docker 900)
application_test(projects_long_test docker projects_test.py Long long 2400)
application_test(chart_long_test k8s chart_test.py Long long 4500)
application_test(footprints_test docker footprints_test.py Short docker 900)
application_test(footprints_long_test docker footprints_test.py Long long 2400)
application_test(data_test docker data_test.py Short docker 900)
application_test(data_long_test docker data_test.py Long long 3600)
application_test(readers_test docker readers_test.py "Postgres;Sqlite;Redis" long 600)
ordeal_add_test(NAME readers_mariadb_test COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/real/with python3 -B
                                                  ${CMAKE_CURRENT_SOURCE_DIR}/readers_test.py MariaDb)
ordeal_add_test(NAME readers_documents_test COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/documents/with python3 -B
                                                    ${CMAKE_CURRENT_SOURCE_DIR}/readers_test.py Mongo Valkey)
ordeal_add_test(NAME parse_server_test COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/documents/with python3 -B
                                               ${CMAKE_CURRENT_SOURCE_DIR}/data_test.py Parse)
ordeal_add_test(NAME real_applications_test COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/real/with python3 -B
                                                    ${CMAKE_CURRENT_SOURCE_DIR}/footprints_test.py Billing WordPress Gitea)
set_tests_properties(readers_mariadb_test readers_documents_test parse_server_test real_applications_test
                     PROPERTIES LABELS long TIMEOUT 3600 RUN_SERIAL TRUE ENVIRONMENT ORDEAL=$<TARGET_FILE:ordeal>)
application_test(races_pods_test k8s races_test.py Pods long 1200)
ordeal_add_test(NAME races_test COMMAND python3 -B ${CMAKE_CURRENT_SOURCE_DIR}/races_test.py Short)
ordeal_add_test(NAME races_long_test COMMAND python3 -B ${CMAKE_CURRENT_SOURCE_DIR}/races_test.py Long Counter)
ordeal_add_test(NAME races_real_test COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/real/with python3 -B
                                             ${CMAKE_CURRENT_SOURCE_DIR}/races_test.py Till Forms WordPress Redmine)
set_tests_properties(races_test PROPERTIES LABELS integration TIMEOUT 600 ENVIRONMENT ORDEAL=$<TARGET_FILE:ordeal>)
set_tests_properties(races_long_test races_real_test PROPERTIES LABELS long TIMEOUT 3600 RUN_SERIAL TRUE
                                                                ENVIRONMENT ORDEAL=$<TARGET_FILE:ordeal>)
