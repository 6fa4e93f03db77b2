ordeal_library(env
  HEADERS addresses.h agent_wire.h agents.h async.h beside.h clocks.h cluster.h cluster_state.h contact.h doctor.h driver.h
          fault_support.h fd.h link_probe.h local.h namespaces.h node_wire.h observer.h ordeal_system.h places.h process.h reach.h replica_end.h runtime.h transport.h
          docker/agent_container.h docker/archive.h docker/attached.h docker/cluster.h docker/containers.h docker/engine.h
          docker/image.h docker/leftovers.h docker/targets.h docker/container_runtime.h docker/machine_files.h
  SOURCES addresses.cc agent_wire.cc agents.cc agents_cluster.cc agents_probe.cc agents_runtime.cc beside.cc clocks.cc cluster.cc
          cluster_state.cc doctor.cc driver.cc fault_support.cc link_probe.cc local.cc namespaces.cc node_wire.cc observer.cc ordeal_system.cc places.cc
          process.cc reach.cc replica_end.cc transport.cc
          docker/agent_container.cc docker/archive.cc docker/attached.cc docker/cluster.cc docker/containers.cc docker/engine.cc
          docker/image.cc docker/leftovers.cc docker/targets.cc agents_return.cc runtime.cc
          docker/container_runtime.cc docker/machine_files.cc
  DEPS ordeal::common ordeal::faults ordeal::run ordeal::shim
  PRIVATE_DEPS CURL::libcurl Boost::json)
