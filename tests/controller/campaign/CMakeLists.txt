ordeal_test(campaign_parts_test
  SOURCES live_finding_test.cc recorder_test.cc sim_run_test.cc
  DEPS ordeal::campaign ordeal::test_support)
