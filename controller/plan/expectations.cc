#include "controller/plan/expectations.h"

#include "controller/plan/protocol_rules.h"
#include "nemesis/faults/repetition.h"
#include "nemesis/faults/traits.h"

#include <algorithm>
#include <set>

namespace ordeal {
namespace {

/// Of what the rate allows: the rest may fall to faults and to a busy machine.
constexpr std::uint64_t kShareOfTheRate = 15;
/// What it takes to put a fault in force and to take it away, with the probes.
constexpr Duration kAroundAFault = seconds(2);
constexpr Duration kRecovery = seconds(15);
/// Elections are split at times; so many in a row are not.
constexpr int kElections = 10;

}  // namespace

std::uint64_t operations_expected(const Plan& plan, std::uint64_t most) {
  if (plan.maelstrom) return 1;  // Maelstrom asks for no throughput.
  if (plan.workload.name == "script")
    return std::min<std::uint64_t>(most, (plan.workload.operations.size() + 1) / 2);
  if (plan.load.rate == 0) return most;
  const auto length_ms = static_cast<std::uint64_t>(plan.time_limit.ms());
  const std::uint64_t all = plan.load.rate * length_ms / 1000;
  return std::clamp<std::uint64_t>(all / kShareOfTheRate, 1, std::max<std::uint64_t>(most, 1));
}

std::uint64_t faults_expected(const Plan& plan) {
  std::uint64_t count = plan.random_faults ? 1 : 0;
  std::set<std::uint32_t> races;
  for (const FaultEvent& event : plan.fault_events) {
    if (!event.races || races.insert(event.round).second)
      count += strikes_of(event, plan.time_limit, plan.nodes);
  }
  return plan.fault_events.empty() ? count : count * plan.rounds_repeat;
}

std::uint64_t random_faults_expected(const Plan& plan, std::uint64_t most) {
  if (!plan.random_faults) return 0;
  const Duration each = plan.random_faults->gap_max + plan.random_faults->duration_max + kAroundAFault;
  return std::clamp<std::uint64_t>(static_cast<std::uint64_t>(plan.time_limit.ns() / each.ns()), 1, most);
}

void fit_random_faults(Plan& plan, const std::function<bool(std::string_view path)>& written) {
  if (!plan.random_faults) return;
  RandomFaults& random = *plan.random_faults;
  const auto needs_peers = [](const std::string& kind) { return fault_traits(kind).cuts_links; };
  if (plan.nodes == 1 && !written("faults.random.kinds") && !std::ranges::all_of(random.kinds, needs_peers))
    std::erase_if(random.kinds, needs_peers);
  if (const ProtocolRow* protocol = find_protocol(plan.protocol);
      protocol != nullptr && !protocol->powers.leader && !written("faults.random.targets"))
    random.targets = default_plan_of(*protocol).random_faults.value().targets;
  if (std::max(random.gap_max, random.duration_max) <= plan.time_limit) return;
  const auto fit = [&](std::string_view path, Duration& least, Duration& most, std::int64_t share) {
    if (written(path)) return;
    most = std::min(most, milliseconds(plan.time_limit.ms() / share));
    least = std::min(least, milliseconds(plan.time_limit.ms() / share / 2));
  };
  fit("faults.random.gap", random.gap_min, random.gap_max, 4);
  fit("faults.random.duration", random.duration_min, random.duration_max, 2);
}

Duration recovery_expected(const Plan& plan) {
  const auto times = [&](const char* setting, std::int64_t count) {
    const auto flag = plan.node_flags.find(setting);
    if (flag == plan.node_flags.end()) return Duration();
    const Result<Duration> length = parse_duration(flag->second);
    // Ignored: the rules of the plan refuse it.
    return length.ok() ? std::min(*length, seconds(24 * 3600)) * count : Duration();
  };
  // A transfer stays halfway until its reservation has expired.
  return std::max({kRecovery, times("election-timeout", kElections), times("reserve-for", 2)});
}

}  // namespace ordeal
