#pragma once
// The planted bugs of this core, as a set that the code asks. Each is carried out where the code says `PLANT
// Pn`: in one place, or in the few that the wrong idea would have touched.

#include "common/plant.h"

#include <cstdint>
#include <span>

namespace ordeal::multipaxos {

enum class Bug : std::uint8_t {
  kP1,
  kP2,
  kP3,
  kP4,
  kP5,
  kP6,
  kP7,
  kP8,
  kP9,
  kP10,
  kP11,
  kP12,
  kP13,
  kP14,
  kP15,
  kP16
};

/// In the order of `Bug`.
[[nodiscard]] std::span<const Plant> all_plants();
using PlantSet = PlantSetOf<Bug, all_plants>;

}  // namespace ordeal::multipaxos
