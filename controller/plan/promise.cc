#include "controller/plan/promise.h"

#include "controller/plan/listed_faults.h"
#include "controller/plan/lock_rules.h"
#include "controller/plan/protocol_rules.h"
#include "nemesis/faults/figures.h"
#include "nemesis/faults/traits.h"
#include "node/protocols/setting_rules.h"

#include <fmt/format.h>

#include <algorithm>

namespace ordeal {
namespace {

constexpr std::string_view kClockBound = "clock-ahead-max";

bool jumps_past_clock_bound(const Plan& plan, const ProtocolRow& protocol) {
  if (find_setting(protocol.settings, kClockBound) == nullptr) return false;
  const Duration bound = SettingReader(protocol.settings, plan.node_flags).duration(kClockBound);
  const std::vector<ListedFault> faults = listed_faults(plan);
  return std::any_of(faults.begin(), faults.end(), [&](const ListedFault& fault) {
    const FaultRequest& request = fault.request;
    return fault_traits(request.fault).kind == FaultKind::kClock && !request.is(FaultShape::kClockJumpBack) &&
           figure_or(request.figures, "by", Duration()) > bound;
  });
}

/// A write that takes effect twice, or a cache, explains a wrong answer. It explains neither a crash nor
/// replicas that differ.
bool only_answers_are_wrong(const Plan& plan, const std::vector<Finding>& findings) {
  if (!plan.plants.empty()) return false;
  bool invalid = false;
  for (const Finding& finding : findings) {
    if (finding.verdict != Verdict::kInvalid) continue;
    if (finding.checker == "availability" || finding.checker == "replicas") return false;
    invalid = true;
  }
  return invalid;
}

bool has_clock_fault(const Plan& plan) {
  const auto is_clock = [](const std::string& fault) {
    return fault_traits(fault).kind == FaultKind::kClock;
  };
  return (plan.random_faults && std::ranges::any_of(plan.random_faults->kinds, is_clock)) ||
         std::ranges::any_of(listed_faults(plan),
                             [&](const ListedFault& each) { return is_clock(each.request.fault); });
}

std::optional<std::string> why_wrong_answers_are_allowed(const Plan& plan,
                                                         const std::vector<Finding>& findings) {
  if (plan.client.policy.retries() && !plan.client.policy.sessions)
    return "with client.sessions set to false, a repeated write can take effect twice";
  const ProtocolRow* protocol = find_protocol(plan.protocol);
  if (protocol == nullptr) return std::nullopt;
  const CoreConfig cluster = cluster_config(plan.nodes, plan.node_flags);
  if (const auto bound = protocol->endurance(cluster).clock_offset_max; bound && has_clock_fault(plan))
    return fmt::format("the plan has a clock fault, and {} needs clocks that differ by at most {}",
                       protocol->name, to_text(*bound));
  std::optional<std::string> why;
  for (const Finding& finding : findings) {
    if (finding.verdict != Verdict::kInvalid) continue;
    why = why_settings_waive_promise(*protocol, cluster, finding.checker);
    if (!why) break;
  }
  return why;
}

}  // namespace

std::optional<std::string> why_beyond_promise(const Plan& plan, const std::vector<Finding>& findings) {
  if (std::ranges::count(findings, Verdict::kInvalid, &Finding::verdict) > 0 && !twins_of(plan).empty()) {
    if (auto why =
            why_too_many_twins(*find_protocol(plan.protocol), cluster_config(plan.nodes, plan.node_flags)))
      return why;
  }
  if (only_answers_are_wrong(plan, findings)) {
    if (auto why = why_wrong_answers_are_allowed(plan, findings)) return why;
  }
  if (!powers_of(plan).merges) return beyond_lock_promise(plan, findings);
  std::vector<std::string_view> invalid;
  for (const Finding& finding : findings) {
    if (finding.verdict == Verdict::kInvalid) invalid.emplace_back(finding.checker);
  }
  if (invalid.empty() || !plan.plants.empty()) return std::nullopt;
  const ProtocolRow& protocol = *find_protocol(plan.protocol);
  if (jumps_past_clock_bound(plan, protocol))
    return fmt::format("a clock jumps further than {}, so the other nodes delay that node's updates",
                       kClockBound);
  if (invalid.size() == 1 && invalid.front() == "linearizable")
    return fmt::format("{} is not linearizable. Use --workload {} to check the model that it guarantees",
                       protocol.name, protocol.workload);
  return std::nullopt;
}

}  // namespace ordeal
