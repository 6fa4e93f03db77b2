#pragma once
// The whole setup of an experiment, made from the plans that ran. A sentence cannot name every setting, and
// the one that it omits may decide the result.

#include "tools/experiments/experiment.h"

#include <string>

namespace ordeal::experiments {

/// The first plan in YAML, with every default. Comments follow that say how the other plans differ from it,
/// and those of `rival` if that is not null, and what is measured. Paths are as the file has them.
[[nodiscard]] std::string setup_text(const Experiment& experiment, const Experiment* rival = nullptr);

/// The user's program that the first plan runs, as the file names it. Empty: it has none.
[[nodiscard]] std::string program_of(const Experiment& experiment);

}  // namespace ordeal::experiments
