#pragma once
// Which runs an experiment needs in one environment, given those that it has. Round N runs every plan with
// seed N. A trial that meets a vacuous run moves on to a spare seed of the same round.

#include "tools/experiments/experiment.h"

#include <compare>
#include <cstdint>
#include <map>
#include <string>
#include <vector>

namespace ordeal::experiments {

inline constexpr std::uint64_t kSpareSeeds = 3;
inline constexpr std::uint64_t kSpareSeedStep = 1'000'000;

struct RunKey {
  std::size_t plan = 0;
  std::uint64_t seed = 0;

  friend auto operator<=>(const RunKey&, const RunKey&) = default;
};

/// When a fault was active, in seconds since the start of the load.
struct FaultBand {
  double from = 0;
  double to = 0;
  std::string fault;
};

/// What is kept of one run.
struct RunRecord {
  std::map<std::string, double> values;  ///< by Measure::key
  std::string vacuous;                   ///< why the run does not count; empty: it counts
  std::string headline;                  ///< of a violation
  std::string directory;                 ///< relative to the store; empty: the run was not stored
  std::string machine;                   ///< the hardware, in words
  std::string started;                   ///< ISO 8601
  std::vector<double> goodput;           ///< in equal parts of the load
  std::vector<FaultBand> faults;
  /// It is vacuous for a reason that a violation may have caused, such as a checker that could not decide.
  bool suspect = false;
};
using RunRecords = std::map<RunKey, RunRecord>;

/// The runs that a trial uses in one round.
struct Draw {
  enum class State : std::uint8_t {
    kDone,
    kMissing,    ///< a run with `seed` has not taken place
    kExhausted,  ///< every spare seed gave a vacuous run
  };
  State state = State::kDone;
  std::uint64_t seed = 0;
  std::vector<RunKey> runs = {};  ///< all that it has asked for, vacuous and missing ones too
};
[[nodiscard]] Draw draw_runs(const Trial& trial, std::uint32_t round, const RunRecords& records);

/// Brief controls take part in the first rounds only.
[[nodiscard]] std::uint32_t rounds_of_trial(const Experiment& experiment, const Trial& trial,
                                            std::uint32_t rounds);

/// Takes the rounds whose number is `index` modulo `count`. Both runs of a ratio stay on one machine.
struct Shard {
  std::uint32_t index = 0;
  std::uint32_t count = 1;
};

/// In the order in which to run them. Their results may call for more. Empty once the runs so far have made
/// the experiment void by exhausting the spare seeds.
[[nodiscard]] std::vector<RunKey> missing_runs(const Experiment& experiment, std::uint32_t rounds,
                                               Shard shard, const RunRecords& records);

/// How many runs there are if none is vacuous.
[[nodiscard]] std::uint64_t planned_runs(const Experiment& experiment, std::uint32_t rounds);

}  // namespace ordeal::experiments
