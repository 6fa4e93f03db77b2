#include "node/hotstuff/plants.h"

#include <array>

namespace ordeal::hotstuff {

std::span<const Plant> plants() {
  static constexpr std::array<Plant, 3> kPlants = {{
      {"H1", "hotstuff", "a quorum has one vote too few", "a twin, or a partition into halves",
       "one-prepared, lock, agreement", "Twins (Bano and others, 2021)"},
      {"H2", "hotstuff", "a replica votes for a second proposal of its view", "a twin that leads", "one-vote",
       "Twins (Bano and others, 2021)"},
      {"H3", "hotstuff", "a replica answers the certificates of a view that it has left",
       "slow messages during a view change", "lock, agreement", "Espresso pull request 4796"},
  }};
  return kPlants;
}

}  // namespace ordeal::hotstuff
