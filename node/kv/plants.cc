#include "node/kv/plants.h"

#include <array>

namespace ordeal::kv {
namespace {

constexpr std::array<Plant, 2> kPlants = {{
    {"K1", "store", "a refused transaction keeps the effects of the steps before the one that failed",
     "a transaction whose second step is refused (no fault is needed)", "bank",
     "MULTI of Redis, which has no rollback"},
    {"K2", "store",
     "a node merges a snapshot into its old state, so the keys that were deleted meanwhile come back",
     "a delete while a follower lags so far behind that it needs a snapshot", "linearizable",
     "textbook mistake"},
}};

}  // namespace

std::span<const Plant> plants() {
  return kPlants;
}

StateMachineOptions take_plants(std::vector<std::string>& ids) {
  StateMachineOptions options;
  options.rolls_back = std::erase(ids, kPlants[0].id) == 0;
  options.merges_snapshots = std::erase(ids, kPlants[1].id) > 0;
  return options;
}

}  // namespace ordeal::kv
