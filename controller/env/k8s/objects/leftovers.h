#pragma once
// What stays in a namespace when controller and caretaker were both killed: `ordeal doctor --clean`.

#include "controller/env/k8s/api/api.h"

#include <string>
#include <vector>

namespace ordeal::env::k8s {

/// Removes the runs whose controllers were on this machine and are dead. One line for each run that was
/// found: "removed ...", or "kept ..." with the reason.
[[nodiscard]] Result<std::vector<std::string>> remove_dead_runs(Api& api);

}  // namespace ordeal::env::k8s
