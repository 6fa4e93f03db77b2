# Programs that compare a checker with its twin on many thousand histories.
set(twins_timeout 600)
set(other_histories env ORDEAL_FUZZ_SEED={first} ORDEAL_FUZZ_HISTORIES={count})

ordeal_test(linearizability_test
  SOURCES linearizability/blocks_test.cc linearizability/brute_force.cc linearizability/brute_force_test.cc
          linearizability/budget_test.cc linearizability/live_registers_test.cc linearizability/minimise_test.cc
          linearizability/object_kinds.cc linearizability/objects_test.cc linearizability/random_history.cc
          linearizability/register_monitor_test.cc linearizability/state_table_test.cc
          linearizability/wrong_histories_test.cc
  DEPS ordeal::linearizability ordeal::formats
  TIMEOUT ${twins_timeout} PLAIN)

ordeal_test(causal_test
  SOURCES causal/causal_test.cc causal/commit_order_test.cc causal/long_history_test.cc causal/published_levels_test.cc
          transactions/brute_force.cc transactions/random_transactions.cc transactions/text_history.cc
  DEPS ordeal::causal ordeal::formats
  TIMEOUT ${twins_timeout} PLAIN)

ordeal_test(consistency_test
  SOURCES consistency/databases_test.cc consistency/levels_test.cc consistency/lists_test.cc
          consistency/recorded_history_test.cc consistency/repeated_values_test.cc
          consistency/single_operations_test.cc linearizability/random_history.cc transactions/brute_force.cc
          transactions/random_transactions.cc transactions/text_history.cc
  DEPS ordeal::consistency ordeal::formats ordeal::linearizability
  TIMEOUT ${twins_timeout} PLAIN)

ordeal_add_test(NAME repeated_million_test COMMAND ${ORDEAL_TENTH} 1070000 ${other_histories}
  $<TARGET_FILE:consistency_test> --gtest_filter=RepeatedValues.AgreeWithBruteForce)
set_tests_properties(repeated_million_test PROPERTIES LABELS long TIMEOUT 3600)
add_custom_target(repeated_million_test DEPENDS consistency_test) # what `./test unit` builds for it

ordeal_test(long_transactions_test
  SOURCES consistency/long_transactions_test.cc consistency/timed_database.cc
  DEPS ordeal::consistency ordeal::formats
  TIMEOUT ${twins_timeout} PLAIN)

ordeal_test(list_levels_test
  SOURCES consistency/list_levels_test.cc
  DEPS ordeal::consistency
  TIMEOUT ${twins_timeout} PLAIN)

ordeal_test(queries_test
  SOURCES queries/queries_test.cc queries/random_queries.cc queries/reference.cc queries/reference_test.cc
  DEPS ordeal::consistency ordeal::formats ordeal::queries
  TIMEOUT ${twins_timeout} PLAIN)

ordeal_test(list_append_test
  SOURCES transactions/list_append_test.cc transactions/list_transactions.cc
  DEPS ordeal::formats ordeal::transactions
  TIMEOUT ${twins_timeout} PLAIN)

ordeal_test(anomaly_table_test
  SOURCES consistency/anomaly_reference.cc consistency/anomaly_reference_test.cc consistency/anomaly_table_test.cc
          transactions/brute_force.cc transactions/list_transactions.cc transactions/random_transactions.cc
          transactions/text_history.cc
  DEPS ordeal::consistency ordeal::formats ordeal::simple_checkers
  TIMEOUT ${twins_timeout} PLAIN)
ordeal_add_test(NAME anomaly_million_test COMMAND ${ORDEAL_TENTH} 1000000 ${other_histories}
  $<TARGET_FILE:anomaly_table_test> --gtest_filter=AnomaliesAgainstBruteForce.*)
set_tests_properties(anomaly_million_test PROPERTIES LABELS long TIMEOUT 3600)
add_custom_target(anomaly_million_test DEPENDS anomaly_table_test) # what `./test unit` builds for it
add_dependencies(tests_long anomaly_million_test repeated_million_test)

ordeal_test(register_isolation_test
  SOURCES transactions/brute_force.cc transactions/random_transactions.cc transactions/register_isolation_test.cc
          transactions/text_history.cc
  DEPS ordeal::transactions
  TIMEOUT ${twins_timeout} PLAIN)

ordeal_test(simple_checkers_test
  SOURCES simple/availability_test.cc simple/convergence_test.cc simple/crdt_set_test.cc simple/kafka_definition_test.cc
          simple/kafka_log_test.cc simple/leave_out_test.cc simple/lock_definition_test.cc simple/lock_safety_test.cc simple/monotonic_test.cc simple/queue_test.cc simple/recovery_test.cc
          simple/bank_test.cc simple/finding_builder_test.cc simple/simple_checkers_test.cc
  DEPS ordeal::formats ordeal::simple_checkers
  TIMEOUT ${twins_timeout} PLAIN)

ordeal_test(revisions_test
  SOURCES revisions/leases_test.cc revisions/reference.cc revisions/revisions_test.cc
  DEPS ordeal::formats ordeal::revision_checkers
  TIMEOUT ${twins_timeout} PLAIN)

ordeal_test(history_table_test
  SOURCES completion_test.cc formats/plain_event_test.cc history_table_test.cc
  DEPS ordeal::checker_base ordeal::formats)

ordeal_test(formats_test
  SOURCES formats/awdit_test.cc formats/cobra_test.cc formats/dbcop_test.cc formats/dbcop_text_test.cc formats/edn_test.cc
          formats/etcd_test.cc formats/formats_test.cc formats/jepsen_json_test.cc formats/json_text_test.cc
          formats/jsonl_test.cc formats/output_formats_test.cc formats/plain_transactions_test.cc formats/plume_test.cc
          transactions/random_transactions.cc
  DEPS ordeal::formats ordeal::transactions)

ordeal_test(checker_driver_test
  SOURCES driver/check_history_test.cc driver/driver_test.cc driver/fitting_models_test.cc driver/load_history_test.cc
          driver/minimise_test.cc driver/models_test.cc
    driver/published_verdicts_test.cc
  DEPS ordeal::checker_driver ordeal::consistency ordeal::linearizability ZLIB::ZLIB
  THREADS)

ordeal_test(checkers_c_api_test
  SOURCES c_api/c_api_test.cc
  DEPS ordeal::checkers_c
  THREADS)

# Instrumented libraries need programs that are instrumented alike, which those of another project are not, and Python is not.
if(NOT ORDEAL_SANITIZE)
  include(GNUInstallDirs)
  ordeal_test(checkers_package_test
    SOURCES package/package_test.cc
    DEPS ordeal::test_support
    LABEL slow TIMEOUT 600 PLAIN)
  # This case compiles the library once more.
  set_tests_properties(checkers_package_test PROPERTIES ENVIRONMENT GTEST_FILTER=-*.IsFetchedByUrl)
  ordeal_add_test(NAME checkers_fetch_test COMMAND checkers_package_test --gtest_filter=*.IsFetchedByUrl)
  set_tests_properties(checkers_fetch_test PROPERTIES LABELS long TIMEOUT 1200)
  add_custom_target(checkers_fetch_test DEPENDS checkers_package_test) # what `./test unit` builds for it
  add_dependencies(tests_long checkers_fetch_test)
  add_dependencies(checkers_package_test ordeal-checkers)
  target_compile_definitions(checkers_package_test PRIVATE
    ORDEAL_CMAKE="${CMAKE_COMMAND}" ORDEAL_BUILD_DIR="${CMAKE_BINARY_DIR}" ORDEAL_LIBDIR="${CMAKE_INSTALL_LIBDIR}"
    ORDEAL_GENERATOR="${CMAKE_GENERATOR}" ORDEAL_CC="${CMAKE_C_COMPILER}" ORDEAL_CXX="${CMAKE_CXX_COMPILER}")
endif()

add_subdirectory(verify)
