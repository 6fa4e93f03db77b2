#pragma once
// The report of an experiment or a claim: one self-contained page. It lies in experiments/NAME/HASH of the
// store, and links to the reports of single runs from there.

#include "tools/experiments/decision.h"

#include <string>

namespace ordeal::experiments {

struct MeasuredClaim;

/// `command` repeats the experiment in a shell. If `claim` is not null, the page shows its rival too.
/// Requires: results.leading() is not null.
[[nodiscard]] std::string render_experiment_page(const Experiment& experiment, const Results& results,
                                                 const std::string& command,
                                                 const MeasuredClaim* claim = nullptr);

}  // namespace ordeal::experiments
