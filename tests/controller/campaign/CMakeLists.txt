ordeal_test(campaign_parts_test
  SOURCES child_channel_test.cc crash_stack_test.cc live_finding_test.cc log_lines_test.cc prometheus_test.cc random_defaults_test.cc recorder_test.cc sim_run_test.cc
  DEPS ordeal::campaign ordeal::test_support fmt::fmt)
ordeal_test(sim_hunt_test SOURCES sim_hunt_test.cc DEPS ordeal::campaign THREADS)
ordeal_test(one_witness_test SOURCES one_witness_test.cc DEPS ordeal::campaign ordeal::test_support fmt::fmt LABEL slow TIMEOUT 300)
ordeal_test(campaign_policies_test SOURCES policies_test.cc DEPS ordeal::campaign fmt::fmt LABEL sim TIMEOUT 300)

if(TARGET ordeal-node AND TARGET ordeal-agent)
  ordeal_test(campaign_library_test SOURCES campaign_test.cc DEPS ordeal::campaign ordeal::test_support
              LABEL integration TIMEOUT 300)
  add_dependencies(campaign_library_test ordeal-node ordeal-agent)
endif()
