#include "node/kv/plants.h"

#include <array>

namespace ordeal::kv {
namespace {

constexpr std::array<Plant, 1> kPlants = {{
    {"K1", "store", "a refused transaction keeps the effects of the steps before the one that failed",
     "a transaction whose second step is refused (no fault is needed)", "bank",
     "MULTI of Redis, which has no rollback"},
}};

}  // namespace

std::span<const Plant> plants() {
  return kPlants;
}

StateMachineOptions take_plants(std::vector<std::string>& ids) {
  StateMachineOptions options;
  options.rolls_back = std::erase(ids, kPlants[0].id) == 0;
  return options;
}

}  // namespace ordeal::kv
