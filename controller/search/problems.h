#pragma once
// Sorts the failures of a search into distinct problems. The headline is no key: one bug shows as several
// anomalies, and several bugs show as the same one. Pure.

#include "controller/search/catalogue.h"
#include "controller/search/shrink.h"

#include <deque>
#include <optional>
#include <set>
#include <string>
#include <vector>

namespace ordeal::search {

/// What tells problems apart: a crashed node's last words, else the last point, else the kinds of faults.
struct Cause {
  std::string last_words = {};  ///< without numbers
  bool is_outage = false;
  std::optional<Aim> aim = {};
  std::set<std::string> faults = {};  ///< "partition", "power all"
  /// What those faults do. A bug in a failover shows with any fault that keeps the leader away.
  std::set<std::string> effects = {};
  std::string workload = {};
  std::string symptom = {};

  /// For `search.known`: "kill at rename snap/#", "partition and pause", "crash: ...".
  [[nodiscard]] std::string name() const;
};
[[nodiscard]] Cause cause_of(const std::vector<Round>& rounds, const Record& example);

struct Problem {
  Cause cause;
  Shrunk shrunk;
  std::uint32_t failures = 0;  ///< without the runs that shrank it
  std::set<std::string> symptoms = {};
  bool known = false;

  /// "Killing a node just before it renames snap/# causes a lost write."
  [[nodiscard]] std::string sentence() const;
  /// "fails in 4 of 5 runs, and in 0 of 5 without its last fault", "seen once".
  [[nodiscard]] std::string repeat_text() const;
};

/// In the order in which they were first seen. They refer to the records. `known` has names and symptoms.
[[nodiscard]] std::vector<Problem> find_problems(const std::deque<Record>& records,
                                                 const Catalogue& catalogue,
                                                 const std::vector<std::string>& known);

[[nodiscard]] bool is_known_to_fail(const Aim& aim, const std::vector<Problem>& problems);
/// Whether the round would likely show a problem again, so that one easy bug does not fill the night.
[[nodiscard]] bool repeats_problem(const Round& round, const std::vector<Problem>& problems);

}  // namespace ordeal::search
