#pragma once
// `ordeal shrink`: looks for the fewest faults that repeat the failure of a stored run. Its state is a
// record of each run, so the same command continues it.

#include "controller/campaign/campaign.h"
#include "tools/reproduce/failed_run.h"

#include <functional>
#include <optional>
#include <string>

namespace ordeal::reproduce {

/// Within the run's folder.
inline constexpr const char* kShrunkFolder = "shrunk";

/// shrunk/result.json. It exists once a plan has repeated the failure, and that plan is beside it.
struct ShrinkResult {
  std::string sentence;  ///< "Pausing the leader leads to a stale read."
  std::uint64_t faults = 0;
  std::uint64_t repeat = 1;  ///< how often a run plays them
  std::uint64_t failed = 0;
  std::uint64_t runs = 0;  ///< without those that chose the plan
  std::uint64_t control_failed = 0;
  std::uint64_t control_runs = 0;
  std::string example;  ///< the name of a failed run of the plan, in shrunk/kept/search
  bool is_finished = false;
  std::vector<std::string> steps = {};  ///< its faults in words

  /// "fails in 4 of 5 runs, and in 0 of 2 without its last fault".
  [[nodiscard]] std::string rate_text() const;
  [[nodiscard]] std::filesystem::path example_in(const std::filesystem::path& run) const;
};
[[nodiscard]] std::optional<ShrinkResult> read_shrink_result(const std::filesystem::path& run);

struct ShrinkOptions {
  Duration length;  ///< no run begins later
  std::uint32_t runs = 0;
  std::function<void(const std::string& line)> note;
};

/// `loaded` has the run's plan and system. None: no plan has repeated the failure. Ends early once
/// campaign::interrupted() is true. Requires: no other thread.
[[nodiscard]] Result<std::optional<ShrinkResult>> shrink_run(const FailedRun& run,
                                                             campaign::CampaignOptions loaded,
                                                             const ShrinkOptions& options);

}  // namespace ordeal::reproduce
