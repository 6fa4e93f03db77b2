ordeal_test(store_test SOURCES dead_runs_test.cc run_info_test.cc store_test.cc DEPS ordeal::report_sample)
