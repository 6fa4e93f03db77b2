#pragma once
// Signs that a system's `commands` do not measure what they should. The run is then vacuous, because neither
// a wrong write nor a passed test says anything about the system.

#include "controller/run/commands/footprints.h"
#include "controller/verdict/rounds.h"

namespace ordeal::verdict {

[[nodiscard]] Footprints follow_footprints(const HistoryTable& history);

/// `write` has succeeded at a dead node.
[[nodiscard]] std::optional<VacuousReason> doubt_exit_code(const RoundFacts& facts,
                                                           const Footprints& footprints);
[[nodiscard]] std::optional<VacuousReason> doubt_footprints(const RoundFacts& facts,
                                                            const Footprints& footprints);
[[nodiscard]] std::optional<VacuousReason> doubt_tests(const RoundFacts& facts);

/// The first acknowledged write from which on `read` shows none, as if it printed only a first page. 0: there
/// is no such write, or a control has shown what `read` does.
[[nodiscard]] std::int64_t first_beyond_page(const Footprints& footprints);
inline constexpr const char* kPageAdvice =
    "`read` shows only the first writes. If it prints one page, correct it";

/// If `write` has succeeded with a reply that may be a refusal, that round proves nothing.
void doubt_error_replies(const RoundFacts& facts, const Footprints& footprints, Decision& decision);
/// After what time a fault cut that run of `test` short since which the suite has not recovered.
[[nodiscard]] std::optional<Duration> test_cut_short(const RoundFacts& facts);

// command_recovery.cc
void judge_setup_and_read(const RoundFacts& facts, Decision& decision);
void judge_background_work(const RoundFacts& facts, const Footprints& footprints, Decision& decision);
[[nodiscard]] Finding judge_tests(const RoundFacts& facts);

}  // namespace ordeal::verdict
