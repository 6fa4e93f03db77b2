ordeal_test(browse_test SOURCES browse_test.cc run_metrics_test.cc DEPS ordeal::serve ordeal::report_sample)
ordeal_test(serve_test SOURCES serve_test.cc DEPS ordeal::serve Threads::Threads LABEL integration)

if(ORDEAL_ROCKSDB)
  # Exit code 77: Prometheus is not installed.
  ordeal_add_test(NAME metrics_flags_test COMMAND python3 -B ${CMAKE_CURRENT_SOURCE_DIR}/metrics_test.py Flags)
  ordeal_add_test(NAME metrics_dashboard_test COMMAND python3 -B ${CMAKE_CURRENT_SOURCE_DIR}/metrics_test.py Dashboard)
  ordeal_add_test(NAME live_page_test COMMAND python3 -B ${CMAKE_CURRENT_SOURCE_DIR}/live_page_test.py)
  ordeal_add_test(NAME metric_names_test COMMAND python3 -B ${CMAKE_CURRENT_SOURCE_DIR}/metric_names_test.py)
  set_tests_properties(live_page_test metric_names_test metrics_flags_test metrics_dashboard_test PROPERTIES
    ENVIRONMENT ORDEAL=$<TARGET_FILE:ordeal> LABELS integration TIMEOUT 300)
  set_tests_properties(metrics_dashboard_test PROPERTIES RUN_SERIAL TRUE) # it compares scraped rates with the history
endif()
