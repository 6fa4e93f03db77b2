ordeal_library(env_core
  HEADERS addresses.h application/application.h bad_access.h beside.h cluster.h credentials.h doctor.h fault_support.h guest_needs.h interpreters.h namespaces.h place.h lost_supervisor.h own_machine.h print_note.h replica_end.h
          application/other_entries.h application/outside_hosts.h application/start_watch.h
          container/archive.h container/caretaker.h container/image.h container/run_owner.h
          driver/contact.h driver/counter_reader.h driver/driver.h driver/fault_injector.h driver/http_contact.h driver/run_queue.h
          faults/agent_injector.h faults/agents.h faults/cluster_state.h faults/link_probe.h faults/runtime.h
          driver/file_call_watch.h driver/listener_effects.h wire/file_call_wire.h local/local.h private_folders.h
          wire/agent_wire.h wire/async.h wire/line_channel.h wire/node_wire.h wire/own_address.h wire/reach.h wire/transport.h
  SOURCES credentials.cc addresses.cc application/application.cc bad_access.cc beside.cc cluster.cc doctor.cc fault_support.cc namespaces.cc replica_end.cc
          application/other_entries.cc application/outside_hosts.cc application/start_watch.cc
          container/archive.cc container/caretaker.cc container/image.cc container/run_owner.cc
          driver/counter_reader.cc driver/driver.cc driver/http_contact.cc driver/run_queue.cc
          faults/agent_injector.cc faults/agents.cc faults/agents_cluster.cc faults/agents_probe.cc faults/agents_return.cc
          faults/agents_remote.cc faults/agents_runtime.cc faults/cluster_state.cc faults/link_probe.cc faults/runtime.cc
          driver/file_call_watch.cc driver/listener_effects.cc wire/file_call_wire.cc local/local.cc private_folders.cc
          wire/agent_wire.cc wire/line_channel.cc wire/node_wire.cc wire/own_address.cc wire/reach.cc wire/transport.cc
  DEPS ordeal::common ordeal::os ordeal::faults ordeal::run ordeal::shim
  PRIVATE_DEPS ordeal::formats ordeal::os_file_calls ordeal::os_json ordeal::supervisor CURL::libcurl Boost::json Threads::Threads ordeal_libarchive)

ordeal_library(env_docker
  HEADERS docker/agent_container.h docker/attached.h docker/cluster.h docker/container_runtime.h docker/containers.h
          docker/context.h docker/engine_kind.h docker/engine.h docker/image.h docker/leftovers.h docker/machine_files.h docker/targets.h
          docker/copy/compose_copy.h docker/copy/copied_files.h docker/copy/health_check.h docker/own_container.h docker/copy/service.h docker/copy/service_files.h docker/copy/service_image.h
  SOURCES docker/agent_container.cc docker/attached.cc docker/cluster.cc docker/container_runtime.cc docker/containers.cc
          docker/context.cc docker/engine_kind.cc docker/engine.cc docker/image.cc docker/leftovers.cc docker/machine_files.cc
          docker/targets.cc
          docker/copy/compose_copy.cc docker/copy/copied_files.cc docker/copy/health_check.cc docker/own_container.cc docker/copy/service.cc docker/copy/service_files.cc docker/copy/service_image.cc
  DEPS ordeal::env_core
  PRIVATE_DEPS ordeal::os_json CURL::libcurl Boost::json)

ordeal_library(env_k8s
  HEADERS k8s/api/access.h k8s/api/api.h k8s/api/api_waiter.h k8s/api/exec_plugin.h k8s/api/json.h k8s/api/log_stream.h
          k8s/api/pod_spec.h k8s/api/pods.h k8s/api/proxy.h k8s/api/rights.h k8s/api/services.h k8s/api/workloads.h
          k8s/attach/attach_label.h k8s/attach/attached.h k8s/attach/extra_agents.h k8s/attach/target.h
          k8s/attach/target_pods.h k8s/cluster/change.h k8s/cluster/change_injector.h k8s/cluster/fault_events.h
          k8s/cluster/moment.h k8s/cluster/pod_cluster.h k8s/cluster/service_entry.h k8s/cluster/started.h
          k8s/cluster/succession.h k8s/copy/application_copy.h k8s/copy/application_pods.h k8s/copy/copy_gate.h
          k8s/copy/copy_namespace.h k8s/copy/copy_objects.h k8s/copy/installer.h k8s/job/folder_lines.h k8s/job/job.h
          k8s/job/mailbox.h k8s/job/shard_job.h k8s/job/store_transfer.h k8s/objects/bundle.h k8s/objects/image.h
          k8s/objects/leftovers.h k8s/objects/manifests.h k8s/objects/obstacles.h k8s/objects/pod_settings.h
          k8s/objects/secret_sources.h k8s/place.h k8s/preflight/briefing.h k8s/preflight/network_policy.h
          k8s/preflight/run_traffic.h k8s/settings.h k8s/cluster/change_log.h k8s/cluster/service_load.h
          k8s/api/pod_exec.h k8s/objects/build_check.h
  SOURCES k8s/api/access.cc k8s/api/api.cc k8s/copy/application_copy.cc k8s/copy/application_pods.cc
          k8s/attach/attached.cc k8s/objects/bundle.cc k8s/objects/image.cc k8s/job/job.cc k8s/objects/leftovers.cc
          k8s/api/log_stream.cc k8s/objects/manifests.cc k8s/place.cc k8s/cluster/pod_cluster.cc k8s/api/pods.cc
          k8s/api/rights.cc k8s/cluster/started.cc k8s/attach/target.cc k8s/attach/attach_label.cc
          k8s/preflight/briefing.cc k8s/cluster/fault_events.cc k8s/preflight/network_policy.cc
          k8s/preflight/run_traffic.cc k8s/api/exec_plugin.cc k8s/api/proxy.cc k8s/job/folder_lines.cc
          k8s/objects/obstacles.cc k8s/objects/pod_settings.cc k8s/objects/secret_sources.cc k8s/api/services.cc
          k8s/copy/copy_namespace.cc k8s/job/mailbox.cc k8s/job/store_transfer.cc k8s/job/hand_over.cc
          k8s/job/shard_job.cc k8s/job/shard_job_follow.cc k8s/attach/extra_agents.cc k8s/cluster/succession.cc
          k8s/attach/target_pods.cc k8s/cluster/change.cc k8s/cluster/change_injector.cc k8s/copy/copy_gate.cc
          k8s/copy/copy_objects.cc k8s/copy/installer.cc k8s/cluster/pod_release.cc k8s/cluster/service_entry.cc
          k8s/api/workloads.cc k8s/cluster/change_log.cc k8s/cluster/change_setup.cc k8s/cluster/service_load.cc
          k8s/api/pod_exec.cc k8s/objects/build_check.cc
  DEPS ordeal::env_core
  PRIVATE_DEPS ordeal::os_json ordeal::os_sealed_box ordeal::os_sha256 ordeal::os_version ordeal::timeline CURL::libcurl Boost::json ordeal::yaml ordeal_libarchive)

ordeal_library(env_ssh
  HEADERS ssh/link_check.h ssh/login_script.h ssh/machine_cluster.h ssh/machines.h ssh/payload.h ssh/place.h ssh/session.h ssh/settings.h
  SOURCES ssh/link_check.cc ssh/login_script.cc ssh/machine_cluster.cc ssh/machines.cc ssh/payload.cc ssh/place.cc ssh/session.cc ssh/settings.cc
  DEPS ordeal::env_core
  PRIVATE_DEPS ordeal::os_json Boost::json Threads::Threads)

ordeal_library(env_pipes
  HEADERS pipes/envelope.h pipes/host.h pipes/network.h pipes/node_program.h pipes/pipes.h pipes/services.h
  SOURCES pipes/envelope.cc pipes/host.cc pipes/network.cc pipes/node_program.cc pipes/pipes.cc pipes/routing.cc pipes/services.cc
  DEPS ordeal::env_core
  PRIVATE_DEPS ordeal::clients ordeal::formats ordeal::os_json Boost::json)

ordeal_library(env_vm
  HEADERS vm/cache.h vm/image.h vm/image_files.h vm/kernel.h vm/layout.h vm/packages.h vm/place.h vm/qemu.h vm/scripts.h
  SOURCES vm/cache.cc vm/image.cc vm/image_files.cc vm/kernel.cc vm/packages.cc vm/place.cc vm/qemu.cc
  DEPS ordeal::env_core
  PRIVATE_DEPS ordeal::os_json ordeal::os_sha256 Boost::json)

ordeal_library(env HEADERS places.h SOURCES places.cc
  DEPS ordeal::env_docker ordeal::env_k8s ordeal::env_pipes ordeal::env_ssh ordeal::env_vm)
