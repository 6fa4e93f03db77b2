#include "controller/sim/settings.h"

#include "controller/plan/listed_faults.h"
#include "controller/plan/system_kind.h"
#include "nemesis/faults/disk.h"
#include "nemesis/faults/remote_fault.h"
#include "nemesis/faults/traits.h"
#include "node/host/duties/twins.h"
#include "node/kv/plants.h"
#include "node/protocols/setting_rules.h"
#include "node/protocols/twin_settings.h"

#include <fmt/format.h>

#include <algorithm>
#include <string_view>

namespace ordeal::sim {
namespace {

constexpr Duration kPeriodMin = milliseconds(1);

/// A flag of ordeal-node that concerns the core; what concerns the process alone means nothing here.
Status set_flag(const std::string& name, const std::string& value, const ProtocolRow& protocol,
                CoreConfig& core) {
  if (name == "on-follower") core.forward = value == "forward";
  if (name == "request-timeout") {
    const auto timeout = parse_node_duration(value);
    if (!timeout.ok()) return invalid_argument(fmt::format("node.{}: {}", name, timeout.error().message));
    core.request_timeout = *timeout;
  }
  const CoreSetting* setting = find_core_setting(protocol, name);
  if (setting == nullptr) return {};
  if (const Status status = check_value(*setting, value); !status.ok())
    return invalid_argument(fmt::format("node.{}: {}", name, status.error().message));
  core.settings[name] = value;
  return {};
}

/// Each period is an event of its own: without a least one, a run of a second would take hours.
Status check_periods(const ProtocolRow& protocol, const CoreConfig& core) {
  const SettingReader settings(protocol.settings, core.settings);
  for (const CoreSetting& setting : protocol.settings) {
    if (!setting.periodic || settings.duration(setting.name) >= kPeriodMin) continue;
    return invalid_argument(fmt::format("node.{} is {}, but the simulator needs at least {}", setting.name,
                                        to_text(settings.duration(setting.name)), to_text(kPeriodMin)));
  }
  return {};
}

/// The core names its own settings: the same names as the flags', but for one.
Error as_flag(Error error) {
  const std::size_t colon = error.message.find(": ");
  std::string name = error.message.substr(0, colon);
  if (colon == std::string::npos || name.find(' ') != std::string::npos) return error;
  std::replace(name.begin(), name.end(), '_', '-');
  if (name == "forward-timeout") name = "request-timeout";
  error.message = fmt::format("node.{} {}", name, error.message.substr(colon + 2));
  std::replace(error.message.begin(), error.message.end(), '_', '-');
  return error;
}

bool is_simulated(const FaultRequest& request) {
  return fault_traits(request.fault).shape(request.shape).is_simulated();
}

/// Whether simulated machines have what the plan strikes.
Status check_simulated(const Plan& plan) {
  const auto refuse = [](std::string_view where, std::string_view fault, std::string_view shape) {
    return invalid_argument(fmt::format(
        "{} is {}{}{}, which the simulator cannot inject. Run the plan on real nodes with `ordeal run`",
        where, fault, shape.empty() ? "" : " ", shape));
  };
  for (const ListedFault& listed : listed_faults(plan)) {
    const FaultRequest& request = listed.request;
    if (!request.to.empty() || request.reject)
      return refuse(listed.path + ".fault", kind_and_remote(request), "");
    if (request.hosts) return refuse(listed.path + ".fault", request.fault, "with `hosts`");
    if (!is_simulated(request)) return refuse(listed.path + ".fault", request.fault, request.shape);
  }
  if (const auto places = place_targets(plan); !places.empty())
    return invalid_argument(fmt::format("{} is {}, which only pods have. Name the nodes instead",
                                        places.front().first, places.front().second));
  if (const auto fault = find_file_call_fault(plan))
    return refuse(fault->path + ".fault", fault->request.fault, "with `files`, `share` or `calls`");
  if (!plan.random_faults) return {};
  for (const FaultRequest& request : possible_faults(with_simulated_shapes(plan))) {
    if (!is_simulated(request)) return refuse("faults.random.kinds", request.fault, request.shape);
  }
  return {};
}

/// Whether a fault of the plan takes a node's data. An error if the simulator cannot do that to these nodes.
Result<bool> check_data_loss(const Plan& plan, const ProtocolRow& protocol) {
  bool loses_data = false;
  for (const ListedFault& listed : listed_faults(plan)) {
    if (!damages_files(listed.request)) continue;
    loses_data = true;
    const std::vector<std::string>& files = listed.request.files;
    if (!files.empty() && files != std::vector<std::string>{"*"})
      return invalid_argument(fmt::format(
          "{}.files names files, but a simulated node can only lose all its data. Remove the key, or use "
          "`ordeal run`",
          listed.path));
    if (!protocol.powers.repairs && protocol.refound == nullptr)
      return invalid_argument(
          fmt::format("{} takes a node's data, which the simulator cannot do to {}. Use `ordeal run`",
                      listed.path, protocol.name));
  }
  return loses_data;
}

}  // namespace

Plan with_simulated_shapes(Plan plan) {
  if (plan.random_faults) leave_out_shapes(*plan.random_faults, plan.nodes, is_simulated);
  return plan;
}

Result<Settings> Settings::read(const Plan& plan) {
  if (!system_kind(plan).can_be_simulated)
    return invalid_argument(
        "The simulator runs only Ordeal's built-in protocols. Test an external system with `ordeal run`.");
  if (!plan.expect_limits.metrics.empty())
    return invalid_argument(
        "expect.metrics needs real nodes, because Prometheus cannot scrape simulated ones. Remove it, or use "
        "`ordeal run`");
  if (!plan.expect_limits.latency.empty())
    return invalid_argument(
        "expect.latency needs real nodes, because a simulated run has no table of rounds. Remove it, or use "
        "`ordeal run`");
  if (const auto event = find_file_call_event(plan)) {
    return invalid_argument(
        fmt::format("faults.events[{}].when is {}, but simulated nodes have no files or sockets. "
                    "Use before-sync, or `ordeal run`",
                    *event, traits(plan.fault_events[*event].trigger->kind).name));
  }
  Settings settings;
  if (Status status = check_simulated(plan); !status.ok()) return status.error();
  settings.protocol_ = find_protocol(plan.protocol);
  if (settings.protocol_ == nullptr)
    return invalid_argument(
        fmt::format("unknown protocol '{}'; allowed: {}", plan.protocol, protocol_names()));
  const Result<bool> loses_data = check_data_loss(plan, *settings.protocol_);
  if (!loses_data.ok()) return loses_data.error();
  settings.loses_data_ = *loses_data;
  for (const std::string& plant : plan.plants) {
    if (!plant.starts_with('S')) continue;
    return Error{ErrorCode::kInvalidArgument,
                 fmt::format("{} is a bug in the RocksDB storage layer, which the simulator does not use. To "
                             "reproduce it, run `./test storage` in the source tree",
                             plant)};
  }
  for (const auto& [name, value] : plan.node_flags) {
    if (Status status = set_flag(name, value, *settings.protocol_, settings.core_); !status.ok())
      return status.error();
  }
  if (Status status = check_periods(*settings.protocol_, settings.core_); !status.ok()) return status.error();
  for (std::uint32_t n = 1; n <= plan.nodes; ++n) settings.core_.voters.push_back(NodeId(n));
  settings.core_.plants = plan.plants;
  if (settings.protocol_->powers.log) settings.machine_ = kv::take_plants(settings.core_.plants);
  settings.endurance_ = settings.protocol_->endurance(settings.core_);
  settings.twins_ = twinned_nodes(settings.core_.settings);
  settings.too_many_twins_ = why_too_many_twins(*settings.protocol_, settings.core_);
  const SimPlan& sim = plan.sim;
  settings.weather_ = {sim.delay_min, sim.delay_max,  sim.exponential, sim.slow,      sim.slow_max,
                       sim.loss,      sim.duplicates, sim.overtaking,  sim.bandwidth, sim.kept_by_cuts};
  settings.disk_.sync_min = sim.sync_min;
  settings.disk_.sync_max = sim.sync_max;
  const host::MapState nothing;
  Rng rng(0);
  const auto core = settings.make_protocol(NodeId(1), EmptyDisk::kVouched, nothing, LogIndex(), Now{}, rng);
  if (!core.ok()) return as_flag(core.error());
  return settings;
}

Result<std::unique_ptr<Protocol>> Settings::make_protocol(NodeId self, EmptyDisk empty,
                                                          const StoreView& store, LogIndex applied, Now now,
                                                          Rng& rng) const {
  CoreConfig core = core_;
  core.self = self;
  if (empty != EmptyDisk::kVouched) core.peers = core.voters;
  core.damaged = empty == EmptyDisk::kDamaged;
  return host::make_core_or_twins(*protocol_, core, store, applied, now, rng);
}

std::size_t Settings::quorum_of(const std::vector<NodeId>& voters) const {
  CoreConfig core = core_;
  core.voters = voters;
  return std::max<std::size_t>(protocol_->endurance(core).nodes_needed, voters.size() / 2 + 1);
}

}  // namespace ordeal::sim
