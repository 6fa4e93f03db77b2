#pragma once
// The verdict on the assertions that a system's own programs make with an Antithesis SDK. The finding's
// details keep each breach with its time, so that a stored run finds the same rounds.

#include "controller/verdict/rounds.h"

#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

namespace ordeal::verdict {

inline constexpr std::string_view kAssertionsChecker = "assertions";

struct AssertionsSeen {
  struct Declared {
    std::string message;
    std::string place;    ///< FILE:LINE, or empty
    bool is_met = false;  ///< it was reached, or need not be
  };
  struct Breach {
    std::string message;
    std::string place;
    std::string node;
    std::string details;  ///< JSON, or empty
    Duration time;
    bool is_unreachable = false;
  };

  std::map<std::string, Declared> declared;   ///< by their IDs
  std::vector<Breach> breaches;               ///< in order of time
  std::set<std::string> damaged;              ///< the nodes with a line that cannot be read
  std::map<std::string, std::string> unread;  ///< why a node's assertions were skipped
};

/// None: no program has written anything. It leaves out the breaches after the cold reads' first restart.
[[nodiscard]] std::optional<Finding> judge_assertions(AssertionsSeen seen, const HistoryTable& history);

/// Requires: it is the finding of judge_assertions.
void time_breaches(const Finding& finding, std::vector<TimedAnomaly>& all);

/// Adds the round of the first breach to the finding's sentences. Requires: the decision has its rounds.
void name_round_of_breach(Decision& decision);

}  // namespace ordeal::verdict
