ordeal_library(env
  HEADERS addresses.h agent_wire.h agents.h async.h beside.h clocks.h cluster.h cluster_state.h contact.h doctor.h driver.h
          fault_support.h fd.h link_probe.h local.h namespaces.h node_wire.h observer.h ordeal_system.h places.h process.h reach.h replica_end.h runtime.h transport.h
          docker/agent_container.h docker/archive.h docker/attached.h docker/cluster.h docker/containers.h docker/engine.h
          docker/image.h docker/leftovers.h docker/targets.h docker/container_runtime.h docker/machine_files.h line_channel.h
  SOURCES addresses.cc agent_wire.cc agents.cc agents_cluster.cc agents_probe.cc agents_runtime.cc beside.cc clocks.cc cluster.cc
          cluster_state.cc doctor.cc driver.cc fault_support.cc link_probe.cc local.cc namespaces.cc node_wire.cc observer.cc ordeal_system.cc places.cc
          process.cc reach.cc replica_end.cc transport.cc
          docker/agent_container.cc docker/archive.cc docker/attached.cc docker/cluster.cc docker/containers.cc docker/engine.cc
          docker/image.cc docker/leftovers.cc docker/targets.cc agents_return.cc runtime.cc
          docker/container_runtime.cc docker/machine_files.cc line_channel.cc
  DEPS ordeal::common ordeal::faults ordeal::run ordeal::shim
  PRIVATE_DEPS CURL::libcurl Boost::json)

target_sources(ordeal_env
  PRIVATE k8s/access.cc k8s/api.cc k8s/pods.cc k8s/log_stream.cc k8s/rights.cc k8s/bundle.cc k8s/manifests.cc k8s/job.cc k8s/image.cc k8s/target.cc k8s/place.cc k8s/pod_cluster.cc k8s/started.cc k8s/attached.cc k8s/leftovers.cc
  PUBLIC FILE_SET HEADERS FILES k8s/access.h k8s/api.h k8s/attached.h k8s/bundle.h k8s/image.h k8s/job.h k8s/json.h k8s/leftovers.h k8s/log_stream.h k8s/manifests.h k8s/place.h k8s/pod_cluster.h k8s/pods.h k8s/rights.h k8s/settings.h k8s/started.h k8s/target.h)
target_link_libraries(ordeal_env PRIVATE yaml-cpp)
