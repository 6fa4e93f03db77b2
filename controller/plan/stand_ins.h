#pragma once
// A stand-in is a component that plays an outside service, such as a mail provider. It is a node without a
// role. Random faults choose among roles, so they reach only the connections to it.

#include "controller/plan/components.h"

#include <string>

namespace ordeal {

[[nodiscard]] bool is_stand_in(const Plan& plan, NodeId node);
/// By component.
[[nodiscard]] Roles stand_ins_of(const Plan& plan);

/// Among Dependencies, a connection that carried plain HTTP appears once more, with the port at its far end,
/// as in "mail:8080". This gives the component alone.
[[nodiscard]] inline std::string far_component(const std::string& far_end) {
  return far_end.substr(0, far_end.find(':'));
}

}  // namespace ordeal
