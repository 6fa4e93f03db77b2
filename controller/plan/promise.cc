#include "controller/plan/promise.h"

#include "controller/plan/lock_rules.h"
#include "controller/plan/protocol_rules.h"
#include "nemesis/faults/figures.h"
#include "nemesis/faults/traits.h"

#include <fmt/format.h>

#include <algorithm>

namespace ordeal {
namespace {

constexpr std::string_view kClockBound = "clock-ahead-max";

bool jumps_past_clock_bound(const Plan& plan, const ProtocolRow& protocol) {
  if (find_setting(protocol.settings, kClockBound) == nullptr) return false;
  const Duration bound = SettingReader(protocol.settings, plan.node_flags).duration(kClockBound);
  return std::any_of(plan.fault_events.begin(), plan.fault_events.end(), [&](const FaultEvent& event) {
    const FaultRequest& request = event.request;
    return fault_traits(request.fault).kind == FaultKind::kClock && request.shape != "jump-back" &&
           figure_or(request.figures, "by", Duration()) > bound;
  });
}

}  // namespace

std::optional<std::string> why_beyond_promise(const Plan& plan, const std::vector<Finding>& findings) {
  if (!powers_of(plan).merges) return beyond_lock_promise(plan, findings);
  std::vector<std::string_view> invalid;
  for (const Finding& finding : findings) {
    if (finding.verdict == Verdict::kInvalid) invalid.emplace_back(finding.checker);
  }
  if (invalid.empty() || !plan.plants.empty()) return std::nullopt;
  const ProtocolRow& protocol = *find_protocol(plan.protocol);
  if (jumps_past_clock_bound(plan, protocol))
    return fmt::format("a clock jumps further than {}, and the others hold that node's updates back",
                       kClockBound);
  if (invalid.size() == 1 && invalid.front() == "linearizable")
    return fmt::format("{} is not linearizable; --workload {} asks for what it does keep", protocol.name,
                       protocol.workload);
  return std::nullopt;
}

}  // namespace ordeal
