#include "controller/plan/listed_faults.h"

#include "controller/plan/system_kind.h"
#include "nemesis/faults/targets.h"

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
  // The environment must prepare the nodes for it, as for any other fault.
  if (plan.control && plan.control->empties) listed.push_back({"the control", {"disk", "delete", "all"}});
  return listed;
}

std::vector<FaultRequest> possible_faults(const Plan& plan) {
  std::vector<FaultRequest> all = plan.standing_faults;
  all.reserve(all.size() + plan.fault_events.size());
  for (const FaultEvent& event : plan.fault_events) all.push_back(event.request);
  if (!plan.random_faults) return all;
  for (const std::string& kind : plan.random_faults->kinds) {
    for (FaultRequest& request : fitting_requests(*plan.random_faults, kind, plan.nodes))
      all.push_back(std::move(request));
  }
  return all;
}

bool has_changes(const Plan& plan) {
  std::vector<std::string> kinds = plan.random_faults.value_or(RandomFaults()).kinds;
  for (const ListedFault& listed : listed_faults(plan)) kinds.push_back(listed.request.fault);
  return std::ranges::any_of(kinds, [&](const std::string& kind) {
    return fault_traits(kind).is_change() && !is_own_fault(plan, kind);
  });
}

std::vector<std::pair<std::string, std::string>> place_targets(const Plan& plan) {
  std::vector<std::pair<std::string, std::string>> found;
  for (const auto& [path, request] : listed_faults(plan)) {
    if (names_place(request.target)) found.emplace_back(path + ".target", request.target);
  }
  for (const std::string& target : plan.random_faults.value_or(RandomFaults()).targets) {
    if (names_place(target)) found.emplace_back("faults.random.targets", target);
  }
  return found;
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
