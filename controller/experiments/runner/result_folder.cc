#include "controller/experiments/runner/result_folder.h"

#include "controller/env/places.h"
#include "controller/experiments/result_json.h"
#include "controller/store/store.h"
#include "os/files.h"

#include <fmt/format.h>

#include <algorithm>
#include <charconv>

namespace ordeal::experiments {
namespace {

namespace fs = std::filesystem;

constexpr const char* kRunsFolder = "runs";
constexpr const char* kExperimentCopy = "experiment.yaml";

std::string record_name(const std::string& environment, RunKey run) {
  return fmt::format("{}-{}-{}.json", environment, run.plan + 1, run.seed);
}

/// The inverse of record_name.
std::optional<RunKey> run_named(const std::string& name, const std::string& environment) {
  if (!name.starts_with(environment + "-")) return std::nullopt;
  const char* end = name.data() + name.size();
  RunKey run;
  const char* dash = std::from_chars(name.data() + environment.size() + 1, end, run.plan).ptr;
  if (dash == end || run.plan == 0) return std::nullopt;
  --run.plan;
  std::from_chars(dash + 1, end, run.seed);
  return record_name(environment, run) == name ? std::optional(run) : std::nullopt;
}

/// In order. A folder that is not there has none.
std::vector<std::string> names_in(const fs::path& folder) {
  std::vector<std::string> names;
  std::error_code error;
  for (fs::directory_iterator at(folder, error), end; !error && at != end; at.increment(error))
    names.push_back(at->path().filename());
  std::sort(names.begin(), names.end());
  return names;
}

}  // namespace

ResultFolder::ResultFolder(const fs::path& store, const Experiment& experiment)
    : experiment_(experiment),
      store_(store),
      path_(store / kExperimentsFolder / experiment.name / experiment.hash) {}

Status ResultFolder::create() const {
  std::error_code error;
  fs::create_directories(path_ / kRunsFolder, error);
  if (error) return os::path_error("make the directory", path_ / kRunsFolder, error.value());
  if (fs::exists(path_ / kExperimentCopy, error)) return {};
  return os::replace_file(path_ / kExperimentCopy, experiment_.text);
}

Status ResultFolder::write_record(const std::string& environment, RunKey run, const RunRecord& record) const {
  // A simulated run takes less time than a sync, and gives the same record again.
  return os::replace_file(path_ / kRunsFolder / record_name(environment, run), print_record(record),
                          environment == kSimulator ? os::Durable::kNo : os::Durable::kYes);
}

RunRecords ResultFolder::read_records(const std::string& environment,
                                      std::vector<std::string>* damaged) const {
  RunRecords records;
  for (const std::string& name : names_in(path_ / kRunsFolder)) {
    const std::optional<RunKey> run = run_named(name, environment);
    if (!run || run->plan >= experiment_.plans.size()) continue;
    const fs::path file = path_ / kRunsFolder / name;
    const Result<std::string> text = os::read_file(file);
    Result<RunRecord> record = text.ok() ? parse_record(*text, experiment_.plans[run->plan]) : text.error();
    if (record.ok()) {
      records.emplace(*run, *std::move(record));
    } else if (damaged != nullptr) {
      damaged->push_back(fmt::format("ignoring {}: {}", file.string(), record.error().message));
    }
  }
  return records;
}

Results ResultFolder::read_results() const {
  std::vector<std::string> environments = {kSimulator};
  for (const env::Place& place : env::places()) environments.emplace_back(place.name);
  Results results;
  for (const std::string& environment : environments) {
    if (auto judgement = judge(experiment_, environment, read_records(environment)))
      results.environments.push_back(*std::move(judgement));
  }
  for (const std::string& hash : names_in(path_.parent_path())) {
    std::error_code error;
    if (hash != experiment_.hash && fs::exists(path_.parent_path() / hash / kExperimentCopy, error))
      results.other_versions.push_back(hash);
  }
  return results;
}

Status ResultFolder::write_results(const Results& results, const std::string& html) const {
  const Status written =
      os::replace_file(path_ / "result.json", print_results(experiment_, results), os::Durable::kNo);
  return written.ok() ? os::replace_file(path_ / report::file_names::kReport, html, os::Durable::kNo)
                      : written;
}

}  // namespace ordeal::experiments
