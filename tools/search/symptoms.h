#pragma once
// Lists all that was wrong in a run. Its headline tells only one thing, and a known bug must not hide a new
// one.

#include "controller/campaign/result.h"
#include "tools/search/record.h"

#include <vector>

namespace ordeal::search {

/// `record` has its odd lines. `load_start` is on the history's clock.
[[nodiscard]] std::vector<Symptom> find_symptoms(const campaign::RunResult& result, const Record& record,
                                                 Duration load_start);

}  // namespace ordeal::search
