#pragma once
// The folder of one version of an experiment in the store: experiments/NAME/HASH. Every file is written
// beside its place and then renamed, so a killed process leaves whole files only, and shards may share a
// store.

#include "common/result.h"
#include "tools/experiments/decision.h"

#include <filesystem>
#include <string>
#include <vector>

namespace ordeal::experiments {

/// Below the store.
inline constexpr const char* kExperimentsFolder = "experiments";

/// In that folder: the build that measured it, and on the next line the flags that changed its plans.
inline constexpr const char* kOriginFile = "origin.txt";

/// It refers to the experiment.
class ResultFolder {
 public:
  /// Makes no directory yet.
  ResultFolder(const std::filesystem::path& store, const Experiment& experiment);

  [[nodiscard]] const std::filesystem::path& store() const { return store_; }
  [[nodiscard]] const std::filesystem::path& path() const { return path_; }

  /// Also writes experiment.yaml, unless it is there already.
  [[nodiscard]] Status create() const;
  /// May be called from several threads at once.
  [[nodiscard]] Status write_record(const std::string& environment, RunKey run,
                                    const RunRecord& record) const;
  /// A damaged file counts as a run that has not taken place. `damaged` gets a sentence for each.
  [[nodiscard]] RunRecords read_records(const std::string& environment,
                                        std::vector<std::string>* damaged = nullptr) const;

  /// Judges every environment that has enough runs.
  [[nodiscard]] Results read_results() const;
  /// Writes result.json and report.html.
  [[nodiscard]] Status write_results(const Results& results, const std::string& html) const;

 private:
  const Experiment& experiment_;
  std::filesystem::path store_;
  std::filesystem::path path_;
};

}  // namespace ordeal::experiments
