#pragma once
// Gives a plan the components of its system: those of an application's files, of the attached nodes, or the
// roles of system.yaml.

#include "controller/env/application/application.h"
#include "controller/plan/components.h"
#include "controller/systems/external/description.h"

#include <optional>
#include <string>
#include <vector>

namespace ordeal::env {

/// Requires: system.source. Errors as of read_application, and its refusal unless the plan attaches.
[[nodiscard]] Result<Application> application_of(const SystemDescription& system, const SystemPlan& plan);

/// kInvalidArgument: an upgrade of the plan cannot be rendered, cannot be isolated, or would remove a node.
[[nodiscard]] Status check_upgrades(const Application& application, const Plan& plan);

/// Sets the plan's roles, names and grace periods, and gives its replicas. The files of an application also
/// decide the number of nodes. `attached`: the nodes that run already. kInvalidArgument says what to correct.
[[nodiscard]] Result<std::vector<Replica>> assign_components(
    const SystemDescription& system, const std::optional<std::vector<Replica>>& attached, Plan& plan);

/// Makes the nodes of all other components passive, and keeps the load from them.
void keep_requests_to_entry(const std::vector<std::string>& entry, Plan& plan);

/// For System::restart_codes.
[[nodiscard]] ExitCodes restart_codes_of(const SystemDescription& system);

}  // namespace ordeal::env
