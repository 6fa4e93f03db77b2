ordeal_test(workloads_test
  SOURCES bank_test.cc counter_test.cc list_append_test.cc long_fork_test.cc queue_test.cc register_test.cc revisions_test.cc rw_register_test.cc
          mutex_test.cc queries_workload_test.cc script_test.cc set_test.cc unique_ids_test.cc
  DEPS ordeal::workloads)
