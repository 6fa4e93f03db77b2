# workload.h is the port; the workloads are one file each.
ordeal_library(workloads
  HEADERS bank.h catalog.h causal_session.h counter.h crdt_counter.h crdt_map.h crdt_register.h crdt_set.h integer_options.h key_pool.h kind.h list_append.h long_fork.h micro_ops.h options.h queries.h queue.h register.h revisions.h rw_register.h
          script.h set.h sum_bounds.h unique_ids.h workload.h
          kafka.h leases.h lock.h maelstrom.h maelstrom_checks.h models.h mutex.h
  SOURCES bank.cc catalog.cc counter.cc crdt_counter.cc crdt_register.cc crdt_set.cc key_pool.cc long_fork.cc options.cc queries.cc queue.cc register.cc revisions.cc rw_register.cc script.cc
          set.cc unique_ids.cc causal_session.cc crdt_map.cc
          kafka.cc leases.cc lock.cc maelstrom.cc maelstrom_checks.cc models.cc mutex.cc
  DEPS ordeal::common ordeal::checker_base ordeal::consistency ordeal::linearizability ordeal::queries ordeal::revision_checkers ordeal::simple_checkers ordeal::yaml)
