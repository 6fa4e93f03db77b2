#pragma once
// The verdict on the history's line kDifferences. What the user has stated is a violation. The rest is shown,
// with the lines of system.yaml that make it a rule or ignore it.

#include "checkers/simple/finding_builder.h"
#include "controller/run/commands/footprints.h"
#include "controller/verdict/rounds.h"

namespace ordeal::verdict {

struct ShownDifferences {
  std::set<std::string> places;     ///< that were compared, and are told of
  std::set<std::string> differing;  ///< those in which some write left another count
  std::vector<std::string> totals;  ///< of the violations: "4 have a wrong value"
};
/// Adds the violations, and the details `differences`, `rules` and `ignore`. `half_done` is one more
/// difference, unless it is empty.
ShownDifferences judge_differences(const RoundFacts& facts, const Footprints& footprints,
                                   const std::string& half_done, FindingBuilder& builder);

// commands.cc
/// The faults that were active in the time in which a write went wrong.
[[nodiscard]] std::string suspects_text(const RoundFacts& facts, Duration from, Duration to);

}  // namespace ordeal::verdict
