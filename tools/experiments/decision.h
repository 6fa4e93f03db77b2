#pragma once
// From the records of runs to a verdict. docs/formats/experiment.md, "The decision", has the rules.

#include "tools/experiments/experiment.h"
#include "tools/experiments/schedule.h"

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

namespace ordeal::experiments {

/// Of a check in a cell, of a control, or of a cell.
enum class Standing : std::uint8_t { kHolds, kFails, kOpen };
[[nodiscard]] std::string_view to_text(Standing standing);

struct Sample {
  std::uint64_t seed = 0;
  double value = 0;  ///< not a number: an undefined ratio
};

struct TrialResult {
  std::vector<Sample> samples;  ///< by round
  double median = 0;
  double low = 0;  ///< of the 95 % interval
  double high = 0;
  std::size_t within = 0;   ///< runs within the bounds
  std::size_t outside = 0;  ///< an undefined ratio is neither
  Standing standing = Standing::kOpen;
  /// The seed of the run to look at: the first counterexample or witness, or else the median run.
  std::uint64_t example = 0;
};

/// Requires: there is a sample.
[[nodiscard]] TrialResult decide_trial(const Rule& rule, std::vector<Sample> samples);

/// The result in one environment.
struct Judgement {
  std::string environment;
  std::uint32_t rounds = 0;  ///< that it rests on; fewer than the file asks for if the rest have not run
  Answer answer = Answer::kVoid;
  bool is_decisive = false;  ///< a counterexample to an `always`, or a witness for a `can`
  std::vector<std::string> void_reasons;
  /// As Experiment::trials and Experiment::cells. Both are empty if the spare seeds were exhausted.
  std::vector<TrialResult> trials;
  std::vector<Standing> cells;
  std::vector<RunKey> vacuous;
  RunRecords records;  ///< of the runs that it used, vacuous ones too
};

/// Judges as many rounds as are complete, counted from the first. None: too few for an interval.
[[nodiscard]] std::optional<Judgement> judge(const Experiment& experiment, const std::string& environment,
                                             const RunRecords& records);

/// All that a store has of an experiment.
struct Results {
  std::vector<Judgement> environments;      ///< the simulator first
  std::vector<std::string> other_versions;  ///< hashes under the same name

  /// Null: it has not been measured there.
  [[nodiscard]] const Judgement* simulated() const;
  /// The first real environment. Null: the same.
  [[nodiscard]] const Judgement* real() const;
  /// The one whose verdict counts. Null: nothing has been measured.
  [[nodiscard]] const Judgement* leading() const;
};

/// The same verdict, and no cell that holds in one and fails in the other.
[[nodiscard]] bool agree(const Judgement& a, const Judgement& b);

/// 0, 1 or 2, as docs/formats/experiment.md says.
[[nodiscard]] int exit_code(const Experiment& experiment, Answer answer);

}  // namespace ordeal::experiments
