#pragma once
// Reads an experiment file together with the plans and systems that it names.

#include "common/result.h"
#include "common/value.h"
#include "tools/experiments/decision.h"

#include <optional>
#include <string>
#include <vector>

namespace ordeal::experiments {

struct ExperimentFile {
  std::string path;
  std::string system = {};                 ///< --system
  std::vector<std::string> settings = {};  ///< --set
  bool rival = false;                      ///< --rival
};

struct ChosenExperiment {
  const Experiment* experiment;
  std::string command;  ///< that repeats it, for its report
  ExperimentFile file = {};
};

/// kInvalidArgument, kNotFound: the message names the file, and the line where there is one.
[[nodiscard]] Result<Experiment> load_experiment(const ExperimentFile& file);

/// The experiment, which was loaded from `file`, with all that it took from other files. A machine that has
/// none of them can then judge it. It holds no secret and no program of a system.
[[nodiscard]] Value::Map pack_experiment(const ExperimentFile& file, const Experiment& experiment);
/// Its plans cannot be run on an external system.
[[nodiscard]] Result<Experiment> unpack_experiment(const Value::Map& packed);

/// The path to which the name leads.
[[nodiscard]] Result<std::string> find_named(const NamedFile& file);

/// The results of the newest other build that measured the same plans and bounds. The experiment, which was
/// loaded from `file`, then has that build's hash. None: the store has no such results.
[[nodiscard]] std::optional<Results> adopt_other_build(const ExperimentFile& file, Experiment& experiment,
                                                       const std::string& store);

}  // namespace ordeal::experiments
