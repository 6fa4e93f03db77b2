#include "controller/plan/listed_faults.h"

#include "nemesis/faults/disk.h"

#include <fmt/format.h>

namespace ordeal {

std::vector<ListedFault> listed_faults(const Plan& plan) {
  std::vector<ListedFault> listed;
  listed.reserve(plan.standing_faults.size() + plan.fault_events.size());
  for (std::size_t i = 0; i < plan.standing_faults.size(); ++i)
    listed.push_back({fmt::format("faults.standing[{}]", i), plan.standing_faults[i]});
  for (std::size_t i = 0; i < plan.fault_events.size(); ++i)
    listed.push_back({fmt::format("faults.events[{}]", i), plan.fault_events[i].request});
  return listed;
}

bool has_faults(const Plan& plan) {
  return plan.random_faults || !plan.fault_events.empty() || !plan.standing_faults.empty();
}

std::vector<std::pair<std::string, Remote>> listed_services(const Plan& plan) {
  std::vector<std::pair<std::string, Remote>> services;
  for (const ListedFault& fault : listed_faults(plan)) {
    const Result<Remote> remote = parse_remote(fault.request.to);
    if (remote.ok() && remote->kind == Remote::Kind::kService) services.emplace_back(fault.path, *remote);
  }
  return services;
}

std::optional<ListedFault> find_file_call_fault(const Plan& plan) {
  for (const ListedFault& fault : listed_faults(plan)) {
    if (needs_file_calls(fault.request)) return fault;
  }
  return std::nullopt;
}

std::optional<std::size_t> find_file_call_event(const Plan& plan) {
  for (std::size_t i = 0; i < plan.fault_events.size(); ++i) {
    const std::optional<FaultTrigger>& trigger = plan.fault_events[i].trigger;
    if (trigger && is_held_call(trigger->kind)) return i;
  }
  return std::nullopt;
}

}  // namespace ordeal
