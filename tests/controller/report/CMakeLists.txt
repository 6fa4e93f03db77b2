ordeal_test(report_test 
  SOURCES browse_test.cc dead_runs_test.cc digest_test.cc encode_test.cc faults_test.cc report_test.cc run_info_test.cc sample.cc
          store_test.cc violation_test.cc health_test.cc
  DEPS ordeal::report)
# A program of its own, since it takes the place of fsync.
ordeal_test(report_files_test SOURCES files_test.cc DEPS ordeal::report)
ordeal_test(report_transactions_test
  SOURCES sample.cc transactions_sample.cc transactions_test.cc
  DEPS ordeal::consistency ordeal::report)
ordeal_test(report_headline_test
  SOURCES headline/headline_test.cc
  DEPS ordeal::consistency ordeal::linearizability ordeal::report ordeal::simple_checkers)

# Not a test: reports of made-up runs, to look at.
add_executable(report_samples EXCLUDE_FROM_ALL sample.cc transactions_sample.cc write_samples.cc)
target_link_libraries(report_samples PRIVATE ordeal::consistency ordeal::linearizability ordeal::report
  ordeal::simple_checkers)
target_include_directories(report_samples PRIVATE ${PROJECT_SOURCE_DIR})
ordeal_compile_options(report_samples)

ordeal_test(report_serve_test SOURCES serve_test.cc DEPS ordeal::report Threads::Threads LABEL integration)
ordeal_test(report_chromium_test SOURCES chromium_test.cc sample.cc DEPS ordeal::report LABEL integration TIMEOUT 300)
