#pragma once
// Reads an experiment file together with the plans and systems that it names.

#include "common/result.h"
#include "controller/experiments/experiment.h"

#include <string>
#include <vector>

namespace ordeal::cli {

struct ExperimentFile {
  std::string path;
  std::string system = {};                 ///< --system
  std::vector<std::string> settings = {};  ///< --set
};

/// kInvalidArgument, kNotFound: the message names the file, and the line where there is one.
[[nodiscard]] Result<experiments::Experiment> load_experiment(const ExperimentFile& file);

}  // namespace ordeal::cli
