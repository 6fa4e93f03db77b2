#pragma once
// What a search has found so far, in figures. Pure.

#include "tools/search/planner.h"

#include <cstdint>
#include <map>
#include <string>
#include <vector>

namespace ordeal::search {

struct Summary {
  std::uint64_t runs = 0;
  std::uint64_t decided = 0;       ///< of those: valid or invalid
  std::uint64_t stopped = 0;       ///< of the others: the end of the search interrupted them
  std::uint64_t trials = 0;        ///< in the runs that explored
  std::uint64_t aimed_trials = 0;  ///< of those: a fault took effect at a point
  std::uint64_t points = 0;
  std::uint64_t points_tried = 0;
  std::uint64_t problems = 0;
  std::uint64_t known = 0;      ///< of those
  std::uint64_t confirmed = 0;  ///< likewise
  std::uint64_t unclear = 0;    ///< trials
  Duration time;                ///< during which a run was going on
  Duration of_runs;             ///< added up, as are its two parts
  Duration of_trials;           ///< in the runs that explored
  Duration of_shrinking;
  /// The problems of an earlier search by their results. Empty: this command does more than recheck them.
  std::map<Recheck::Result, std::uint64_t> rechecked;

  /// "2 problems in 8 h. 870 runs, 9500 trials, 212 of 230 points tried (92 %)."
  [[nodiscard]] std::string text() const;
  /// 1 for a problem that is not known, 2 if little was tested.
  [[nodiscard]] int exit_code() const;
  /// The text, how long the other points would take, and the reason for an exit code of 2.
  [[nodiscard]] std::string conclusion() const;
  /// Why too little was tested. Empty: it was enough.
  [[nodiscard]] std::string shortfall() const;
};
[[nodiscard]] Summary summarise(const Planner& planner);

/// A sentence for each file that is synced all the time, although no write to it was seen.
[[nodiscard]] std::vector<std::string> unseen_writes(const Catalogue& catalogue);

/// "40 s", "12 min", "2.5 h".
[[nodiscard]] std::string time_words(Duration time);

}  // namespace ordeal::search
