#pragma once
// The runs of `ordeal tour`: the plans in plans/tour, without the rounds that the environment cannot play.

#include "controller/campaign/campaign.h"
#include "tools/compare/comparison.h"

#include <cstdint>
#include <string>
#include <vector>

namespace ordeal::compare {

struct TourOptions {
  std::vector<std::string> protocols = {};  ///< of tour_protocols(). Empty: all
  std::vector<std::string> plants = {};     ///< each is switched on in the protocols that have it
  std::uint64_t seed = 1;
};

struct Backend {
  std::string label;
  campaign::CampaignOptions run;
};

struct Tour {
  std::vector<Backend> backends;
  std::vector<UnavailableRound> unavailable;
};

/// Those that have a plan, in the order of their registry.
[[nodiscard]] std::vector<std::string> tour_protocols();

/// Checks every run, and starts none. `common` has their environment, store and command line. Errors are
/// those of prepare_campaign.
[[nodiscard]] Result<Tour> prepare_tour(const TourOptions& options, const campaign::CampaignOptions& common);

}  // namespace ordeal::compare
