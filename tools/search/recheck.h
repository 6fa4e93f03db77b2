#pragma once
// Plays the plans of an earlier search's problems until it is clear whether each problem is still there. As
// in shrinking, the state is nothing but the runs that have taken place. Pure.

#include "tools/search/shrink.h"

#include <cstdint>
#include <deque>
#include <functional>
#include <string>
#include <string_view>
#include <vector>

namespace ordeal::search {

struct Recheck {
  /// A problem has the last of the results of its plans.
  enum class Result : std::uint8_t { kFixed, kUndecided, kStillThere };
  /// A plan that needs further runs.
  struct Wish {
    Job job;
    std::uint32_t made = 0;
    std::uint32_t wanted = 0;  ///< at least so many more, which may run side by side
  };

  const Record* plan = nullptr;  ///< that has decided the result
  Result result = Result::kFixed;
  std::string why = {};
  Failure example = {};           ///< if it is still there
  std::vector<Wish> wishes = {};  ///< empty: the result is final

  [[nodiscard]] std::uint32_t number() const { return plan->origin->number; }
};

/// "fixed", "undecided", "still there".
[[nodiscard]] std::string_view to_text(Recheck::Result result);

/// How many passes of a plan's faults must do no harm, so that the chance to miss the problem is below 0.5%.
/// Before, it has failed `failures` times in `passes`.
[[nodiscard]] std::uint32_t passes_needed(std::uint32_t failures, std::uint32_t passes);

/// One for each problem, in the order of the plans, which have an `origin`. They refer to the plans and to
/// the records.
[[nodiscard]] std::vector<Recheck> judge_rechecks(const std::deque<Record>& plans, const Evidence& evidence,
                                                  const std::function<bool(const Job&)>& can_play);

}  // namespace ordeal::search
