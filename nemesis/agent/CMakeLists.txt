# ordeal-agent, the program that injects faults. The library is apart so that tests reach its parts.
ordeal_library(agent
  HEADERS agent.h api.h capabilities.h chain.h command.h confinement.h cpu_limiter.h family.h guardian.h http_server.h iptables.h json.h mechanism.h
          mechanisms.h metrics.h options.h packet_filter.h partitions.h peers.h probe_port.h probe_table.h probe_timing.h proc.h program_faults.h reconciler.h
          replica.h replica_faults.h routes.h service.h shim_record.h undo_file.h unsynced_writes.h wait.h
          links/engine.h links/engine_process.h links/engine_wire.h links/lateness.h links/line.h links/links.h links/netem.h
          links/packet.h links/packet_queue.h links/queue_rules.h links/weather.h
          remotes/look_up.h remotes/remote_chains.h remotes/remote_cuts.h remotes/remote_rules.h
          trace/tracee.h trace/tracer.h trace/tracer_process.h trace/vdso.h
          cpu_quota.h helper_process.h proxy_bypass.h recorded_faults.h target_faults.h trace/holder.h trace/target_tracer.h
          calls/call_faults.h calls/call_points.h calls/data_root.h calls/exit_evidence.h calls/file_call.h calls/listener.h calls/old_bytes.h
          calls/unsynced_changes.h calls/unsynced_file.h calls/unsynced_names.h calls/sends.h
          messages/byte_stream.h messages/call_decoder.h messages/call_reader.h
          messages/conversations.h messages/message_engine.h messages/message_faults.h
          messages/message_rule.h messages/protocols.h messages/segment.h messages/statements.h
          damage.h data_files.h memory_limit.h nft_filter.h power_loss.h request_resets.h restart.h silence.h sockets.h ssh_rules.h traffic_watch.h write_watch.h
  SOURCES agent.cc api.cc capabilities.cc chain.cc command.cc confinement.cc cpu_limiter.cc family.cc guardian.cc http_server.cc iptables.cc json.cc
          mechanisms.cc metrics.cc options.cc packet_filter.cc partitions.cc peers.cc probe_port.cc probe_table.cc probe_timing.cc proc.cc program_faults.cc
          reconciler.cc replica.cc replica_faults.cc routes.cc service.cc shim_record.cc undo_file.cc unsynced_writes.cc wait.cc
          links/engine.cc links/engine_process.cc links/engine_wire.cc links/line.cc links/links.cc links/netem.cc
          links/packet.cc links/packet_queue.cc links/queue_rules.cc links/weather.cc
          remotes/look_up.cc remotes/remote_chains.cc remotes/remote_cuts.cc remotes/remote_rules.cc
          trace/tracee.cc trace/tracer.cc trace/tracer_process.cc trace/vdso.cc
          cpu_quota.cc helper_process.cc proxy_bypass.cc recorded_faults.cc target_faults.cc trace/holder.cc trace/target_tracer.cc
          calls/call_faults.cc calls/call_points.cc calls/data_root.cc calls/exit_evidence.cc calls/file_call.cc calls/listener.cc calls/old_bytes.cc
          calls/unsynced_changes.cc calls/unsynced_file.cc calls/unsynced_names.cc calls/sends.cc
          messages/byte_stream.cc messages/call_reader.cc messages/mongo_decoder.cc messages/mysql_decoder.cc
          messages/postgres_decoder.cc messages/redis_decoder.cc messages/tls_decoder.cc
          messages/conversations.cc messages/message_engine.cc messages/message_faults.cc
          messages/message_rule.cc messages/protocols.cc messages/segment.cc messages/statements.cc
          damage.cc data_files.cc memory_limit.cc nft_filter.cc power_loss.cc request_resets.cc restart.cc silence.cc sockets.cc ssh_rules.cc traffic_watch.cc write_watch.cc
  DEPS ordeal::common ordeal::faults ordeal::os ordeal::os_file_calls ordeal::shim Boost::json
  PRIVATE_DEPS ordeal::os_json ordeal::os_sha256 ordeal::os_version fmt::fmt spdlog::spdlog prometheus-cpp::core CLI11::CLI11 Threads::Threads)

ordeal_program(ordeal-agent SOURCES main.cc DEPS ordeal::agent fmt::fmt spdlog::spdlog)
