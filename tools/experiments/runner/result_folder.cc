#include "tools/experiments/runner/result_folder.h"

#include "controller/env/places.h"
#include "controller/store/store.h"
#include "os/files.h"
#include "tools/experiments/result_json.h"

#include <fmt/format.h>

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

}  // namespace

ResultFolder::ResultFolder(const fs::path& store, const Experiment& experiment)
    : experiment_(experiment),
      store_(store),
      path_(store / kExperimentsFolder / experiment.name / experiment.hash) {}

Status ResultFolder::create() const {
  if (Status made = report::make_store_folder(path_ / kRunsFolder); !made.ok()) return made;
  if (std::error_code ignored; fs::exists(path_ / kExperimentCopy, ignored)) return {};
  const Status written = os::replace_file(path_ / kOriginFile, experiment_.build + "\n" + experiment_.flags);
  return written.ok() ? os::replace_file(path_ / kExperimentCopy, experiment_.text) : written;
}

Status ResultFolder::write_record(const std::string& environment, RunKey run, const RunRecord& record) const {
  // A simulated run takes less time than a sync, and gives the same record again.
  return os::replace_file(path_ / kRunsFolder / record_name(environment, run), print_record(record),
                          environment == kSimulator ? os::Durable::kNo : os::Durable::kYes);
}

RunRecords ResultFolder::read_records(const std::string& environment,
                                      std::vector<std::string>* damaged) const {
  RunRecords records;
  for (const fs::path& file : os::list_folder(path_ / kRunsFolder)) {
    const std::optional<RunKey> run = run_named(file.filename(), environment);
    if (!run || run->plan >= experiment_.plans.size()) continue;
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
  for (const fs::path& other : os::list_folder(path_.parent_path())) {
    if (std::error_code error; other != path_ && fs::exists(other / kExperimentCopy, error))
      results.other_versions.push_back(other.filename());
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
