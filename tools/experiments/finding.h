#pragma once
// What a claim's verdict means for a listener: whether the episode was right, and one sentence that says why.
// Texts are plain, and may contain the user's words: escape them where they go.

#include "common/result.h"
#include "tools/experiments/decision.h"

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

namespace ordeal::experiments {

enum class Outcome : std::uint8_t { kConfirmed, kCorrected, kBeyond, kIllustrated, kUndecided };
/// "confirmed", "corrected", "beyond the episode", "illustrated", "undecided".
[[nodiscard]] std::string_view to_text(Outcome outcome);

[[nodiscard]] bool has_stance(const Experiment& experiment);
/// Undecided for a claim without a stance.
[[nodiscard]] Outcome outcome_of(const Experiment& experiment, Answer answer);
/// "The episode says", which goes before the statement. Requires: has_stance.
[[nodiscard]] std::string_view stance_words(const Experiment& experiment);

/// Where the claim comes from, and whether the episode states it there. Empty: the file does not say.
[[nodiscard]] std::string source_sentence(const Claim& claim);

/// kInvalidArgument: a blank of the claim's finding names no check, control or level, or there is no blank.
[[nodiscard]] Status check_finding(const Experiment& experiment);
/// The claim's finding with the figures of the judgement. It was written for the expected verdict, so any
/// other verdict gets finding_sentences.
[[nodiscard]] std::string finding_of(const Experiment& experiment, const Judgement& judgement);

/// What a sceptic should know: planted bugs, node settings, pilot runs, and changes after a result.
[[nodiscard]] std::vector<std::string> disclosure_sentences(const Experiment& experiment);

}  // namespace ordeal::experiments
