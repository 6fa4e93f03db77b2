#pragma once
// What plans and the run loop need to know about a kind of system under test. Code asks for the trait that it
// depends on, never for the kind, so a new kind is one more entry in system_kind.cc. The half that starts
// processes and opens connections is controller/systems/system_under_test.h.

#include "controller/plan/plan.h"
#include "node/protocols/catalog.h"

#include <cstdint>

namespace ordeal {

inline constexpr std::uint32_t kPlanNodesMax = 25;

struct SystemKind {
  /// Only for choosing the SystemUnderTest (controller/systems/catalog.cc).
  enum class Id : std::uint8_t { kBuiltin, kExternal, kMaelstrom };

  Id id;
  /// `Plan::system` names a folder, which is resolved, copied and printed with the plan.
  bool has_folder;
  /// The plan's `node` and `plants` configure its nodes.
  bool takes_node_settings;
  /// Each client is a separate program. It takes time to start, is sent numbers as values, and is told which
  /// reads are final.
  bool has_client_programs;
  /// It is known to reach the throughput that the default plan expects.
  bool has_known_speed;
  /// The simulator can run it.
  bool can_be_simulated;

  /// What faults may ask of it. Requires: the plan's protocol exists.
  const ProtocolRow& (*protocol)(const Plan& plan);
  /// What clients and checkers may rely on.
  ProtocolPowers (*powers)(const Plan& plan);
  /// Whether a lock is taken from each node separately, and not through a replicated log.
  bool (*has_lock_servers)(const Plan& plan);
  /// The faults that such lock servers survive. Requires: the plan's protocol exists.
  Endurance (*lock_server_endurance)(const Plan& plan);

  /// It may be sent requests beyond those of the workload, such as probes and repeated final reads. If not,
  /// the run does not judge its recovery, and the workload need not have final reads.
  bool takes_extra_requests = true;
  /// Its nodes speak Maelstrom's protocol, so it runs in the environment `pipes`, and nothing else does.
  bool runs_on_pipes = false;
  std::uint32_t nodes_max = kPlanNodesMax;
  /// How long it is left alone between the heal and the final reads. Null: the run loop decides.
  Duration (*wait_before_final_reads)(const Plan& plan) = nullptr;
};

[[nodiscard]] const SystemKind& system_kind(const Plan& plan);

/// Whether system.yaml may give a fault or a workload this name, if no built-in one has it.
[[nodiscard]] bool is_declarable_name(std::string_view name);
/// Whether the name is left to the plan's system. Whether that declares it shows only when it is loaded.
[[nodiscard]] bool is_own_fault(const Plan& plan, std::string_view name);
[[nodiscard]] bool has_own_workload(const Plan& plan);

}  // namespace ordeal
