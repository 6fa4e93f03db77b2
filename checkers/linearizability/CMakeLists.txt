ordeal_library(linearizability
  HEADERS block_order.h blocks.h compiled_problem.h decide_as_register.h explain.h first_violation.h impossible.h linearizable.h live_registers.h object.h
          object_problem.h objects/append_writers.h objects/objects.h objects/own_model.h objects/queue_copies.h objects/queue_order.h objects/set_order.h objects/state_table.h objects/text_parts.h objects/transaction_order.h range_max.h register_action.h
          register_model.h register_monitor.h search.h search_engine.h search_result.h shrink.h timeline.h weaken.h
  SOURCES block_order.cc blocks.cc compiled_problem.cc decide_as_register.cc explain.cc first_violation.cc impossible.cc linearizable.cc live_registers.cc
          object_problem.cc objects/append.cc objects/append_writers.cc objects/counter.cc objects/fifo_queue.cc
          objects/multi_register.cc objects/mutex.cc objects/own_model.cc objects/queue_copies.cc objects/queue_order.cc
          objects/set.cc objects/set_order.cc objects/transaction_order.cc register_model.cc register_monitor.cc search.cc shrink.cc timeline.cc weaken.cc
  DEPS ordeal::checker_base
  PRIVATE_DEPS ordeal::transactions)
