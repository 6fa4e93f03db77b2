#pragma once
// Reads an experiment file together with the plans and systems that it names.

#include "common/result.h"
#include "common/value.h"
#include "controller/experiments/experiment.h"

#include <filesystem>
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

/// The experiment, which was loaded from `file`, with all that it took from other files. A machine that has
/// none of them can then judge it. It holds no secret and no program of a system.
[[nodiscard]] Result<Value::Map> pack_experiment(const ExperimentFile& file,
                                                 const experiments::Experiment& experiment);
/// Its plans cannot be run on an external system. Requires: the build that packed it.
[[nodiscard]] Result<experiments::Experiment> unpack_experiment(const Value::Map& packed);

/// A plan or a system that an experiment takes from elsewhere.
struct NamedFile {
  std::string name;    ///< as it is written
  std::string beside;  ///< the file in which it is written
  std::string found;   ///< its path
  bool is_system = false;
};
/// Each once, the plan first. The experiment was loaded from `file`.
[[nodiscard]] Result<std::vector<NamedFile>> files_named_by(const ExperimentFile& file,
                                                            const experiments::Experiment& experiment);

/// A text that changes when the description or the client of the system in this folder does.
[[nodiscard]] Result<std::string> describe_system(const std::filesystem::path& folder);

}  // namespace ordeal::cli
