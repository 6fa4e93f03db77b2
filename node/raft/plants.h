#pragma once
// The planted bugs of this core, as a set that the code asks. Each is carried out where the code says `PLANT
// Rn`: in one place, or in the few that the wrong idea would have touched.

#include "common/plant.h"

#include <cstdint>
#include <span>

namespace ordeal::raft {

enum class Bug : std::uint8_t {
  kR1,
  kR2,
  kR3,
  kR4,
  kR5,
  kR6,
  kR7,
  kR8,
  kR9,
  kR10,
  kR11,
  kR12,
  kR13,
  kR14,
  kR15,
  kR16,
  kR17,
  kR18,
  kR19,
  kR20,
  kR21,
  kR22,
  kR23,
  kR24,
  kR25,
  kR26,
  kR27
};

/// In the order of `Bug`.
/// R18 is carried out by whoever serialises the state; this core knows it and ignores it.
[[nodiscard]] std::span<const Plant> all_plants();
using PlantSet = PlantSetOf<Bug, all_plants>;

}  // namespace ordeal::raft
