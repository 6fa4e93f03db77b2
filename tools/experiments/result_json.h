#pragma once
// The JSON files of an experiment in the store (docs/formats/experiment.md, "Results in the store").

#include "common/result.h"
#include "tools/experiments/decision.h"

#include <string>
#include <string_view>

namespace ordeal::experiments {

[[nodiscard]] std::string print_record(const RunRecord& record);
/// kCorruption: it is not a record, or it counts and lacks one of the plan's measures.
[[nodiscard]] Result<RunRecord> parse_record(std::string_view text, const Variant& plan);

/// result.json. It has no times of day and no paths, so the same runs give the same bytes on any machine.
[[nodiscard]] std::string print_results(const Experiment& experiment, const Results& results);

/// claims/published/NAME.json: the measures of every run, so that they can be judged again anywhere.
[[nodiscard]] std::string print_published(const Experiment& experiment, const Results& results);
/// Empty: it is of other plans or rules. kCorruption: it is no such file.
[[nodiscard]] Result<Results> parse_published(std::string_view text, const Experiment& experiment);

}  // namespace ordeal::experiments
