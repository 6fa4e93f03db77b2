#pragma once
// A claim as a listener meets it: a question, its answer, and what that was measured on. The pages, the index
// and the terminal share these words. They are plain text: escape them where they go.

#include "tools/experiments/pages/claims_index.h"

#include <string>

namespace ordeal::experiments {

/// For a claim that has none, its statement is put as one.
[[nodiscard]] std::string question_of(const Experiment& experiment);

/// Whether the answer rests on the rival too: the file names a deciding setting, and the two verdicts differ.
[[nodiscard]] bool rival_decides(const MeasuredClaim& claim, const Results& results);
/// "Yes", "No", "It depends on the timeout", "Undecided" or "Not measured", by these results of the claim.
[[nodiscard]] std::string answer_words(const MeasuredClaim& claim, const Results& results);
/// The finding, and that of the rival if it decides. Requires: results.leading() is not null.
[[nodiscard]] std::string answer_details(const MeasuredClaim& claim, const Results& results);

/// "etcd and redis, as real processes". Requires: the same.
[[nodiscard]] std::string ran_on_words(const Experiment& experiment, const Results& results);
/// What it ran on, and what that means for the episode. Requires: the same.
[[nodiscard]] std::string standing_sentences(const Experiment& experiment, const Results& results);

}  // namespace ordeal::experiments
