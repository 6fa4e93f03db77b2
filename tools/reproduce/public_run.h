#pragma once
// Reduces a run to what Ordeal itself made. A text of the history or the verdict stays only if a list in this
// file allows it, so one that is added later is private until it is listed. Pure.

#include "tools/reproduce/failed_run.h"
#include "tools/reproduce/private.h"

#include <set>

namespace ordeal::reproduce {

/// Every line of the history keeps its position.
[[nodiscard]] Status keep_public(FailedRun& run, const std::set<Private>& with);

}  // namespace ordeal::reproduce
