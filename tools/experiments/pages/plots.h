#pragma once
// The plots of an experiment, as SVG. Each works inside a page and as a file of its own.

#include "tools/experiments/decision.h"

#include <string>

namespace ordeal::experiments {

/// For each check, a row for each cell and a lane for each environment: a dot for each run against the
/// bounds, or the share of runs with a violation. Empty: there is no figure to show.
[[nodiscard]] std::string checks_plot(const Experiment& experiment, const Results& results);

/// For each measure that the checks take at four or more levels that differ only in a number: its mean over
/// the runs against that number. Empty: there is no such measure.
[[nodiscard]] std::string curves_plot(const Experiment& experiment, const Results& results);

/// The goodput of a plan during its load, as the median over its runs, with a line for each environment and
/// the faults behind them. All plans of an experiment share the vertical scale. Empty: no run of it counts,
/// or no plan has any goodput on record.
[[nodiscard]] std::string goodput_plot(const Experiment& experiment, const Results& results,
                                       std::size_t plan);

}  // namespace ordeal::experiments
