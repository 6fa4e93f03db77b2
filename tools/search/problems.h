#pragma once
// Sorts the failures of a search into problems. The headline is no key: one bug shows as several anomalies,
// and several bugs show as the same one. So each distinct cause gets a plan of its own, called a route, and
// routes that may well be one bug make one problem. Pure.

#include "tools/search/catalogue.h"
#include "tools/search/shrink.h"

#include <deque>
#include <set>
#include <string>
#include <vector>

namespace ordeal::search {

struct Route {
  Cause cause;
  Shrunk shrunk;
  std::uint32_t failures = 0;  ///< without the runs that shrank it
  std::set<std::string> symptoms = {};
  std::set<std::uint64_t> keys = {};  ///< of the jobs that have shrunk its failures
  bool known = false;

  [[nodiscard]] std::string sentence() const { return cause.sentence(shrunk.is_confirmed()); }
  /// "confirmed: fails in 2 of 2 runs, and in 0 of 1 without its last fault", "seen once".
  [[nodiscard]] std::string repeat_text() const;
  /// What the nodes logged from the fault on, and no passing run has.
  [[nodiscard]] std::vector<report::LogQuote> telling_lines(const Experience& experience) const;
};

struct Problem {
  std::vector<Route> routes;  ///< never empty; the best understood first

  [[nodiscard]] const Route& main() const { return routes.front(); }
};

/// What the user accepts.
struct Known {
  const std::vector<std::string>& names;  ///< of problems, or of symptoms
  const std::vector<KnownSymptom>& symptoms;
};

/// Those that have repeated come first, in the order in which they were seen. They refer to the records.
[[nodiscard]] std::vector<Problem> find_problems(const std::deque<Record>& records,
                                                 const Catalogue& catalogue, const Experience& experience,
                                                 const Known& known);

/// Whether it would likely show a problem again, so that one easy bug does not fill the night.
[[nodiscard]] bool repeats_problem(const Aim& aim, const std::vector<Problem>& problems);
/// `widely`: not only its very trial counts, but also any that has all faults of a problem that was met
/// twice.
[[nodiscard]] bool repeats_problem(const Events& events, const std::string& workload,
                                   const std::vector<Problem>& problems, bool widely);

}  // namespace ordeal::search
