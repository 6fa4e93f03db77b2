ordeal_library(sim
  HEADERS event_queue.h excerpt.h hunt.h marks.h message_log.h network.h node.h node_clock.h node_event_watch.h settings.h shrink.h
          simulation.h smaller_plan.h storage.h storyboard.h storyboard_drawing.h swarm.h world.h write_out.h
          lock_swarm.h
  SOURCES excerpt.cc faults.cc hunt.cc marks.cc message_log.cc network.cc node.cc node_clock.cc node_event_watch.cc settings.cc
          shrink.cc simulation.cc smaller_plan.cc storage.cc storyboard.cc storyboard_drawing.cc swarm.cc world.cc write_out.cc
          lock_swarm.cc
  DEPS ordeal::common ordeal::checker_base ordeal::workloads ordeal::faults ordeal::run ordeal::node_contract ordeal::kv
       ordeal::protocols ordeal::duties
  PRIVATE_DEPS ordeal::formats fmt::fmt)
