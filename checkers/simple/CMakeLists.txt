ordeal_library(simple_checkers
  HEADERS availability.h bank.h convergence.h counter.h counter_order.h crdt.h downtimes.h fault_times.h finding_builder.h kafka_history.h kafka_log.h leave_out.h lock_holds.h lock_safety.h maelstrom.h monotonic.h outages.h platform_ends.h probe_times.h queue.h
          service.h round_terms.h stall_times.h set_full.h unique_ids.h
  SOURCES availability.cc availability_limits.cc bank.cc bank_transfers.cc convergence.cc counter.cc counter_order.cc crdt_counter.cc crdt_register.cc crdt_set.cc downtimes.cc fault_times.cc finding_builder.cc judging.cc kafka_history.cc kafka_log.cc leave_out.cc lock_holds.cc lock_safety.cc
          monotonic.cc outages.cc probe_times.cc queue.cc service.cc set_full.cc unique_ids.cc maelstrom.cc
          judging.h # not among the headers, because those are installed
  DEPS ordeal::checker_base ordeal::common
  PRIVATE_DEPS ordeal::consistency ordeal::transactions fmt::fmt)
