ordeal_library(report_sample HEADERS sample.h sample_rounds.h SOURCES sample.cc DEPS ordeal::report)

ordeal_test(report_test
  SOURCES digest_test.cc encode_test.cc fault_effects_test.cc faults_test.cc page_test.cc report_test.cc violation_test.cc health_test.cc
  DEPS ordeal::report_sample)
ordeal_test(report_transactions_test
  SOURCES transactions_sample.cc transactions_test.cc
  DEPS ordeal::consistency ordeal::report_sample)
ordeal_test(report_headline_test
  SOURCES headline/headline_test.cc headline/jepsen_test.cc headline/situation_test.cc
  DEPS ordeal::consistency ordeal::formats ordeal::linearizability ordeal::report ordeal::simple_checkers)

# Not a test: reports of made-up runs, to look at.
add_executable(report_samples EXCLUDE_FROM_ALL sample.cc transactions_sample.cc write_samples.cc)
target_link_libraries(report_samples PRIVATE ordeal::consistency ordeal::linearizability ordeal::report
  ordeal::simple_checkers)
target_include_directories(report_samples PRIVATE ${PROJECT_SOURCE_DIR})
ordeal_compile_options(report_samples)

ordeal_test(report_chromium_test SOURCES chromium_test.cc DEPS ordeal::report_sample LABEL integration TIMEOUT 300)
