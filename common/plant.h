#pragma once
// A planted bug: a named deviation of a core from its paper, off by default, so that the testbed itself can
// be tested.

#include "common/result.h"

#include <algorithm>
#include <cstdint>
#include <span>
#include <string_view>
#include <vector>

namespace ordeal {

struct Plant {
  std::string_view id;         ///< R5
  std::string_view protocol;   ///< raft
  std::string_view text;       ///< the wrong line, in words
  std::string_view needs;      ///< the fault that brings it out
  std::string_view caught_by;  ///< invariant or checker that is expected to see it
  std::string_view origin;     ///< the real system or text that it comes from
};

/// Those of a core that are on. `All` lists them in the order of `Bug`.
template <class Bug, std::span<const Plant> (*All)()>
class PlantSetOf {
 public:
  /// kInvalidArgument, listing what there is, when an id is unknown.
  [[nodiscard]] static Result<PlantSetOf> parse(const std::vector<std::string>& ids) {
    PlantSetOf set;
    for (const std::string& id : ids) {
      const auto at = static_cast<std::size_t>(std::ranges::find(All(), id, &Plant::id) - All().begin());
      if (at == All().size()) {
        std::string message =
            std::string(All().front().protocol) + " has no planted bug " + id + "; allowed:";
        for (const Plant& plant : All()) message += " " + std::string(plant.id);
        return invalid_argument(message);
      }
      set.bits_ |= 1U << at;
    }
    return set;
  }

  [[nodiscard]] bool has(Bug bug) const { return (bits_ & (1U << static_cast<std::uint8_t>(bug))) != 0; }
  /// Those that are on, in the order of the list.
  [[nodiscard]] std::vector<Plant> active() const {
    std::vector<Plant> on;
    for (std::size_t i = 0; i < All().size(); ++i) {
      if (has(static_cast<Bug>(i))) on.push_back(All()[i]);
    }
    return on;
  }

 private:
  std::uint32_t bits_ = 0;
};

}  // namespace ordeal
