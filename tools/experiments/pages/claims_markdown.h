#pragma once
// The claims as pages of the manual: an index, and one page for each claim.

#include "tools/experiments/pages/claims_index.h"

#include <string>
#include <vector>

namespace ordeal::experiments {

/// It links to `pages`/NAME.md. `pages` is a relative URL.
[[nodiscard]] std::string render_claims_markdown(const Series& series,
                                                 const std::vector<MeasuredClaim>& claims,
                                                 const std::string& pages);

/// It expects the claim's checks_plot beside it as NAME.svg. `index` is a relative URL.
[[nodiscard]] std::string render_claim_markdown(const MeasuredClaim& measured, const std::string& index);
/// It lies beside the pages of the claims.
[[nodiscard]] std::string render_episode_markdown(const Episode& episode,
                                                  const std::vector<MeasuredClaim>& claims,
                                                  const std::string& index);

}  // namespace ordeal::experiments
