#include "controller/plan/stand_ins.h"

#include <algorithm>

namespace ordeal {

bool is_stand_in(const Plan& plan, NodeId node) {
  const auto has_it = [&](const auto& role) { return std::ranges::count(role.second, node) > 0; };
  return node.value() <= plan.system.node_names.size() && !plan.system.roles.empty() &&
         std::ranges::none_of(plan.system.roles, has_it);
}

Roles stand_ins_of(const Plan& plan) {
  Roles stand_ins;
  for (std::uint32_t n = 1; n <= plan.system.node_names.size(); ++n) {
    const std::string& name = plan.system.node_names[n - 1];
    if (is_stand_in(plan, NodeId(n))) stand_ins[name.substr(0, name.rfind('-'))].emplace_back(n);
  }
  return stand_ins;
}

}  // namespace ordeal
