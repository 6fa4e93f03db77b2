#pragma once
// The faults that a plan spells out, standing faults and events alike, for rules that apply to both.

#include "common/remote.h"
#include "controller/plan/plan.h"

#include <optional>
#include <string>
#include <vector>

namespace ordeal {

struct ListedFault {
  std::string path;  ///< in the plan: "faults.standing[0]", "faults.events[2]"
  FaultRequest request;
};

/// Standing faults come first. Random faults are not listed.
[[nodiscard]] std::vector<ListedFault> listed_faults(const Plan& plan);
/// Those that the plan lists, and those that its random faults may pick.
[[nodiscard]] std::vector<FaultRequest> possible_faults(const Plan& plan);
/// Of any kind, random ones too.
[[nodiscard]] bool has_faults(const Plan& plan);

/// Whether it has one of the platform's own actions, such as a rollout.
[[nodiscard]] bool has_changes(const Plan& plan);
/// Each target that is a machine or a zone: its path in the plan, and its text.
[[nodiscard]] std::vector<std::pair<std::string, std::string>> place_targets(const Plan& plan);

/// The Services that faults name in `to`, each with the path of its fault.
[[nodiscard]] std::vector<std::pair<std::string, Remote>> listed_services(const Plan& plan);

/// The place in `fault_events` of the first that waits for a file call.
[[nodiscard]] std::optional<std::size_t> find_file_call_event(const Plan& plan);
/// The first fault that only the listener of file calls can carry out.
[[nodiscard]] std::optional<ListedFault> find_file_call_fault(const Plan& plan);

}  // namespace ordeal
