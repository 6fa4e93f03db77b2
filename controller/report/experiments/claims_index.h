#pragma once
// All claims by episode, with what a store has measured of them: as a page for the store, and as Markdown for
// the manual. Both list every episode, and say which environments each verdict comes from.

#include "controller/experiments/decision.h"
#include "controller/experiments/series.h"

#include <string>
#include <vector>

namespace ordeal::experiments {

struct MeasuredClaim {
  Experiment experiment;  ///< has a claim
  Results results;
};

/// Those that name the episode.
[[nodiscard]] std::vector<const MeasuredClaim*> claims_of(const Episode& episode,
                                                          const std::vector<MeasuredClaim>& claims);
/// Why an episode has no claim, or which part of it has none. Empty: nothing is to be said.
[[nodiscard]] std::string untested_words(const Episode& episode, const std::vector<MeasuredClaim>& claims);
/// "depends (real processes and simulator)", "supported (simulator only)", "not measured".
[[nodiscard]] std::string status_words(const Results& results);

/// It lies in experiments/ of the store.
[[nodiscard]] std::string render_claims_index(const Series& series, const std::vector<MeasuredClaim>& claims);

/// It expects the checks_plot of each claim in `plots`/NAME.svg. `plots` is a relative URL.
[[nodiscard]] std::string render_claims_markdown(const Series& series,
                                                 const std::vector<MeasuredClaim>& claims,
                                                 const std::string& plots);

}  // namespace ordeal::experiments
