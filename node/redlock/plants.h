#pragma once
// The planted bugs of Redlock. Most are in the client (controller/clients/lock), which gets their ids from
// the plan.

#include "common/plant.h"

#include <span>

namespace ordeal::redlock {

[[nodiscard]] std::span<const Plant> plants();

}  // namespace ordeal::redlock
