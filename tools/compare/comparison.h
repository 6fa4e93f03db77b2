#pragma once
// Runs side by side, as tables with a column for each run. The terminal, the page and --json all show these
// tables. Their texts are plain, and may come from a user: escape them where they go.

#include "common/value.h"
#include "tools/compare/measured_run.h"

#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace ordeal::compare {

struct Entry {
  std::string text = "-";
  Value figures = {};              ///< for --json. Nil: the run has no such round or check
  std::optional<double> bar = {};  ///< its length in a chart, in any unit that its table shares
  bool is_violation = false;
};

struct Row {
  std::string name;            ///< of the round or the checker
  std::string label;           ///< for people
  std::vector<Entry> entries;  ///< one for each run
  bool differs = false;
};

struct Table {
  std::string_view id;
  std::string_view heading;
  std::string_view caption;
  std::vector<Row> rows = {};
};

/// A round that no run has, because the environment cannot inject its fault.
struct UnavailableRound {
  std::string name;
  std::string why;
};

struct Comparison {
  std::vector<MeasuredRun> runs;
  std::vector<Table> tables = {};  ///< none is empty
  std::vector<std::string> differing_rounds = {};
  std::vector<UnavailableRound> unavailable = {};
  std::vector<std::string> notes = {};  ///< sentences that say how to read the tables

  [[nodiscard]] bool differs() const;
};

/// Gives the runs distinct labels, unless they have them. Requires: there is a run.
[[nodiscard]] Comparison compare_runs(std::vector<MeasuredRun> runs,
                                      std::vector<UnavailableRound> unavailable = {});

/// The `details` of --json (docs/formats/results.md).
[[nodiscard]] Value comparison_value(const Comparison& comparison);

}  // namespace ordeal::compare
