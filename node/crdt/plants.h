#pragma once
// The planted bugs of this core, as a set that the code asks. Each is carried out where the code says `PLANT
// Cn`.

#include "common/plant.h"

#include <cstdint>
#include <span>

namespace ordeal::crdt {

enum class Bug : std::uint8_t { kC1, kC2, kC3, kC4, kC5, kC6, kC7, kC8, kC9, kC10, kC11, kC12, kC13, kC14 };

/// In the order of `Bug`.
[[nodiscard]] std::span<const Plant> all_plants();
using PlantSet = PlantSetOf<Bug, all_plants>;

}  // namespace ordeal::crdt
