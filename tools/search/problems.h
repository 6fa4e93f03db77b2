#pragma once
// Sorts the failures of a search into problems. The headline is no key: one bug shows as several anomalies,
// and several bugs show as the same one. So each distinct cause gets a plan of its own, called a route, and
// routes that have one cause make one problem. Pure.

#include "tools/search/catalogue.h"
#include "tools/search/recheck.h"
#include "tools/search/wording.h"

#include <deque>
#include <map>
#include <set>
#include <string>
#include <vector>

namespace ordeal::search {

struct Route {
  Cause cause;
  Shrunk shrunk;
  std::uint32_t failures = 0;                    ///< without the runs that shrank it
  std::set<FailureId> members = {};              ///< with those
  std::set<std::uint64_t> seen_in = {};          ///< the keys of the jobs of its members
  std::map<std::string, Symptom> symptoms = {};  ///< of its members, by their labels
  std::set<std::uint64_t> keys = {};             ///< of the jobs that have shrunk its failures
  bool known = false;

  [[nodiscard]] std::string title() const { return title_of(cause, shrunk.is_confirmed()); }
  /// Whether a run of its plan has had a failure of the other route.
  [[nodiscard]] bool has_shown(const Route& other) const {
    return other.seen_in.contains(shrunk.example.record->key);
  }
  /// The lines for `known` that accept its symptoms.
  [[nodiscard]] std::vector<std::string> known_entries() const;
  /// "confirmed: fails in 2 of 2 runs, and in 0 of 1 without its last fault", "seen once".
  [[nodiscard]] std::string repeat_text() const;
  /// What the nodes logged from the fault on, and no passing run has.
  [[nodiscard]] std::vector<report::LogQuote> telling_lines(const Experience& experience) const;
};

struct Problem {
  std::vector<Route> routes;  ///< never empty; the best understood first
  std::uint32_t number = 0;
  std::set<std::uint32_t> former_numbers = {};  ///< of the problems that have turned out to be this one

  [[nodiscard]] const Route& main() const { return routes.front(); }
  [[nodiscard]] bool is_confirmed() const { return main().shrunk.is_confirmed(); }
};

/// In the order of group_routes. They refer to the records.
[[nodiscard]] std::vector<Problem> find_problems(const std::deque<Record>& records, const Evidence& evidence,
                                                 const std::vector<Recheck>& rechecks,
                                                 const std::vector<KnownSymptom>& known);

/// Whether it would likely show a problem again, so that one easy bug does not fill the night.
[[nodiscard]] bool repeats_problem(const Aim& aim, const std::vector<Problem>& problems);
/// `widely`: not only its very trial counts, but also any that has all faults of a problem that was met
/// twice.
[[nodiscard]] bool repeats_problem(const Events& events, const std::string& workload,
                                   const std::vector<Problem>& problems, bool widely);

}  // namespace ordeal::search
