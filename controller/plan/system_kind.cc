#include "controller/plan/system_kind.h"

#include "common/check.h"
#include "controller/plan/maelstrom_rules.h"
#include "nemesis/faults/traits.h"
#include "workloads/catalog.h"

#include <algorithm>

namespace ordeal {
namespace {

const ProtocolRow& builtin_row(const Plan& plan) {
  const ProtocolRow* protocol = find_protocol(plan.protocol);
  ORDEAL_CHECK(protocol != nullptr);
  return *protocol;
}

ProtocolPowers builtin_powers(const Plan& plan) {
  const ProtocolRow* protocol = find_protocol(plan.protocol);
  return protocol == nullptr ? ProtocolPowers{.leader = true} : protocol->powers;
}

Endurance builtin_endurance(const Plan& plan) {
  CoreConfig config;
  config.settings = plan.node_flags;
  return builtin_row(plan).endurance(config);
}

/// What faults may ask of a system that is not ours: its client says who leads.
const ProtocolRow& foreign_row(const Plan& /*plan*/) {
  static const ProtocolRow row = [] {
    ProtocolRow foreign{};
    foreign.name = "an external system";
    foreign.powers.leader = true;
    foreign.powers.members = true;  // Only its system.yaml can tell.
    return foreign;
  }();
  return row;
}

/// Of servers that are not ours nothing is known, so nothing is taken for granted.
Endurance foreign_endurance(const Plan& /*plan*/) {
  return {.patience = {}, .keeps_locks = false, .wall_clock = true};
}

constexpr SystemKind kBuiltinKind = {
    .id = SystemKind::Id::kBuiltin,
    .has_folder = false,
    .takes_node_settings = true,
    .has_client_programs = false,
    .has_known_speed = true,
    .can_be_simulated = true,
    .protocol = builtin_row,
    .powers = builtin_powers,
    .has_lock_servers = [](const Plan& plan) { return builtin_powers(plan).locks; },
    .lock_server_endurance = builtin_endurance,
};

constexpr SystemKind kExternalKind = {
    .id = SystemKind::Id::kExternal,
    .has_folder = true,
    .takes_node_settings = false,
    .has_client_programs = true,
    .has_known_speed = false,
    .can_be_simulated = false,
    .protocol = foreign_row,
    .powers = [](const Plan&) { return ProtocolPowers(); },
    .has_lock_servers = [](const Plan&) { return true; },
    .lock_server_endurance = foreign_endurance,
};

const ProtocolRow& maelstrom_row(const Plan& /*plan*/) {
  static const ProtocolRow row = [] {
    ProtocolRow node{};
    node.name = "a Maelstrom node";
    return node;
  }();
  return row;
}

Duration maelstrom_final_wait(const Plan& plan) {
  const std::string& name = plan.workload.name;
  return has_maelstrom_final_reads(name) || may_be_own_workload(name) ? plan.maelstrom->final_wait
                                                                      : Duration();
}

constexpr SystemKind kMaelstromKind = {
    .id = SystemKind::Id::kMaelstrom,
    .has_folder = false,
    .takes_node_settings = false,
    .has_client_programs = false,
    .has_known_speed = false,
    .can_be_simulated = false,
    .protocol = maelstrom_row,
    .powers = [](const Plan&) { return ProtocolPowers(); },
    .has_lock_servers = [](const Plan&) { return false; },
    .lock_server_endurance = foreign_endurance,
    .takes_extra_requests = false,
    .runs_on_pipes = true,
    .nodes_max = 100,
    .wait_before_final_reads = maelstrom_final_wait,
};

}  // namespace

bool is_declarable_name(std::string_view name) {
  constexpr std::size_t kDeclaredNameMax = 32;
  return !name.empty() && name.size() <= kDeclaredNameMax && 'a' <= name.front() && name.front() <= 'z' &&
         name.find_first_not_of("abcdefghijklmnopqrstuvwxyz0123456789-") == std::string_view::npos &&
         name != "none" && name != "null";
}

bool is_own_fault(const Plan& plan, std::string_view name) {
  if (fault_traits(name).is_change()) return std::ranges::count(plan.system.own_faults, name) > 0;
  return system_kind(plan).has_folder && fault_traits(name).kind == FaultKind::kUnknown &&
         is_declarable_name(name);
}

bool has_own_workload(const Plan& plan) {
  const std::string& name = plan.workload.name;
  return system_kind(plan).has_folder && (plan.system.replaces_workload || find_workload(name) == nullptr) &&
         is_declarable_name(name);
}

const SystemKind& system_kind(const Plan& plan) {
  if (plan.maelstrom) return kMaelstromKind;
  return plan.system.folder.empty() ? kBuiltinKind : kExternalKind;
}

}  // namespace ordeal
