ordeal_library(sim
  HEADERS event_queue.h marks.h network.h node.h node_clock.h node_event_watch.h settings.h simulation.h storage.h world.h
          search/dense.h search/explore.h search/hunt.h search/lock_swarm.h search/setup.h search/shrink.h search/smaller_plan.h search/swarm.h search/wipes.h search/write_out.h
          trace/excerpt.h trace/message_log.h trace/storyboard.h trace/storyboard_drawing.h
  SOURCES data_loss.cc faults.cc liveness.cc marks.cc network.cc node.cc node_clock.cc node_event_watch.cc settings.cc simulation.cc storage.cc world.cc
          search/dense.cc search/explore.cc search/hunt.cc search/lock_swarm.cc search/setup.cc search/shrink.cc search/smaller_plan.cc search/swarm.cc search/wipes.cc search/write_out.cc
          trace/excerpt.cc trace/message_log.cc trace/storyboard.cc trace/storyboard_drawing.cc
  DEPS ordeal::common ordeal::checker_base ordeal::workloads ordeal::faults ordeal::verdict ordeal::node_contract ordeal::kv
       ordeal::protocols ordeal::duties
  PRIVATE_DEPS ordeal::formats ordeal::statistics ordeal::svg fmt::fmt)
