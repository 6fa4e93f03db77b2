#pragma once
// A folder of claims, with their results in a store and the pages that show them.

#include "common/user_text.h"
#include "tools/experiments/pages/claims_index.h"
#include "tools/experiments/runner/experiment_files.h"

#include <algorithm>
#include <filesystem>
#include <functional>

namespace ordeal::experiments {

struct ClaimFolder {
  Series series;
  std::vector<MeasuredClaim> claims;  ///< by name; without results until read_all_results
  std::filesystem::path path;

  [[nodiscard]] const Episode* find_episode(const std::string& id) const {
    const auto found =
        std::find_if(series.episodes.begin(), series.episodes.end(),
                     [&](const Episode& episode) { return ascii_lower(episode.id) == ascii_lower(id); });
    return found == series.episodes.end() ? nullptr : &*found;
  }
  [[nodiscard]] ExperimentFile file_of(const MeasuredClaim& claim) const {
    const bool is_rival = !claim.rival_of.empty();
    return {.path = path / ((is_rival ? claim.rival_of : claim.experiment.name) + ".yaml"),
            .rival = is_rival};
  }
  [[nodiscard]] std::vector<MeasuredClaim*> claims_and_rivals();
};

[[nodiscard]] Result<ClaimFolder> read_claims(const std::filesystem::path& path);
void read_all_results(ClaimFolder& folder, const std::string& store);
/// From the folder's published/. A claim whose plans or rules have changed since has none.
[[nodiscard]] Status read_published(ClaimFolder& folder);
/// Replaces the published results of each environment that the store has complete and not void. Returns for
/// how many claims.
[[nodiscard]] Result<std::size_t> publish_results(ClaimFolder& folder);

/// Writes the page of each measured claim, and the index, whose path it returns. `command_of` repeats a
/// claim.
[[nodiscard]] Result<std::filesystem::path> write_claim_pages(
    const ClaimFolder& folder, const std::string& store, const std::string& index_name,
    const std::function<std::string(const MeasuredClaim&)>& command_of);
/// Writes the index to `file`, and the pages of the episodes and the claims to a folder of the same name.
[[nodiscard]] Status write_markdown(const ClaimFolder& folder, const std::filesystem::path& file);

}  // namespace ordeal::experiments
