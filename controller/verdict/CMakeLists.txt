ordeal_library(verdict
  HEADERS assertions.h change_causes.h command_doubts.h control.h decide.h differences.h race_words.h refusals.h rounds.h rules.h steady_users.h
  SOURCES assertions.cc command_doubts.cc commands.cc decide.cc drain.cc expectations.cc health.cc hidden_outages.cc idle_faults.cc live_finding.cc lost_writes.cc
          missing_evidence.cc outages.cc own_limits.cc replicas.cc stored_verdict.cc unchecked.cc anomaly_times.cc outage_excuses.cc rounds.cc shares.cc
          change_causes.cc planned_changes.cc platform_ends.cc round_names.cc short_writes.cc
          command_recovery.cc control.cc control_plan.cc differences.cc invariant.cc known.cc race_words.cc races.cc refusals.cc steady_users.cc
  DEPS ordeal::run ordeal::store ordeal::timeline)
