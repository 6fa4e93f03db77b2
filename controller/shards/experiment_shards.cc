#include "controller/shards/experiment_shards.h"

#include "common/byte_text.h"
#include "controller/env/places.h"
#include "controller/experiments/runner/result_folder.h"
#include "controller/store/document.h"

#include <fmt/format.h>

#include <algorithm>
#include <list>

namespace ordeal::cli {
namespace {

/// Copies the records of the shard's own rounds. Its store may have others, of earlier commands.
Status import_experiment_runs(const FoundShard& shard, const experiments::Experiment& experiment,
                              const std::string& environment, const experiments::ResultFolder& merged,
                              const experiments::RunRecords& there) {
  const Shard part = shard.record.shard;
  std::vector<std::string> notes;
  for (auto& [run, record] :
       experiments::ResultFolder(shard.store, experiment).read_records(environment, &notes)) {
    if (run.seed % experiments::kSpareSeedStep % part.count != part.index % part.count) continue;
    // A simulated run is the same everywhere, and the one that is there may have its report.
    if (environment == experiments::kSimulator && there.contains(run)) continue;
    if (!record.directory.empty()) {
      const Result<std::string> id = import_run(shard.store, record.directory, merged.store());
      if (!id.ok() && id.error().code != ErrorCode::kNotFound) return id.error();
      // The verdict needs only the record's measures.
      if (!id.ok()) notes.push_back(id.error().message + ", so the report has no link to it");
      record.directory = id.ok() ? *id : "";
    }
    if (Status written = merged.write_record(environment, run, record); !written.ok()) return written;
  }
  for (const std::string& note : notes) fmt::print(stderr, "note: {}\n", printable(note));
  return {};
}

Status import_experiment(const ShardSet& set, const experiments::Experiment& experiment,
                         const ExperimentOptions& options) {
  std::vector<std::string> environments = {options.environment};
  if (options.environment.empty())
    environments = {experiments::kSimulator, std::string(env::places().front().name)};
  const experiments::ResultFolder merged(options.store, experiment);
  for (const std::string& environment : environments) {
    if (experiment.rounds_in(environment) == 0) continue;
    if (Status created = merged.create(); !created.ok()) return created;
    const experiments::RunRecords there = merged.read_records(environment);
    for (const FoundShard& shard : set.shards) {
      if (Status imported = import_experiment_runs(shard, experiment, environment, merged, there);
          !imported.ok())
        return imported;
    }
  }
  return {};
}

Result<ExperimentOptions> merged_experiment_options(const ShardSet& set, const MergeOptions& merge) {
  const Value::Map& details = set.first().details;
  ExperimentOptions options;
  options.command = set.first().command;
  options.environment = report::text_member(details, "environment");
  options.runs = static_cast<std::uint32_t>(
      std::min(report::count_member(details, "runs"), experiments::kSimulatedRunsMax));
  options.store = merge.store;
  options.argv = merge.argv.empty() ? report::texts_member(details, "argv") : merge.argv;
  options.judge = options.merged = true;
  options.shards_missing = !set.gaps.empty();
  const bool real = !options.environment.empty() && options.environment != experiments::kSimulator;
  if ((real && env::find_place(options.environment) == nullptr) ||
      report::maps_member(details, "experiments").empty())
    return invalid_argument(
        fmt::format("{} is damaged. Run the shard again", set.shards.front().file.string()));
  return options;
}

}  // namespace

Result<ShardWriter> begin_experiment_shard(const std::vector<ChosenExperiment>& chosen,
                                           const ExperimentOptions& options, std::uint64_t runs) {
  ShardRecord record{.command = options.command,
                     .shard = *options.shard,
                     .work = {{"--env", options.environment}, {"--runs", std::to_string(options.runs)}}};
  Value::List all;
  for (const ChosenExperiment& one : chosen) {
    Result<Value::Map> packed = pack_experiment(one.file, *one.experiment);
    if (!packed.ok()) return packed.error();
    // Now, and not in a merge after all the work.
    if (const auto unpacked = unpack_experiment(*packed); !unpacked.ok()) return unpacked.error();
    (*packed)["command"] = one.command;
    all.emplace_back(*std::move(packed));
    // The hash leaves out the texts, and the verdict that a claim expects.
    record.work["the experiment " + one.experiment->name] =
        work_digest(one.experiment->hash + one.experiment->text);
  }
  record.details = {{"experiments", std::move(all)},
                    {"environment", options.environment},
                    {"runs", report::count_value(options.runs)},
                    {"argv", report::texts_value(unsharded_words(options.argv))}};
  return ShardWriter::begin(options.store, std::move(record), runs);
}

int merge_experiment_shards(const ShardSet& set, const MergeOptions& options) {
  const Result<ExperimentOptions> how = merged_experiment_options(set, options);
  if (!how.ok()) return experiment_failed(how.error());
  std::list<experiments::Experiment> all;  // `chosen` points into it.
  std::vector<ChosenExperiment> chosen;
  for (const Value::Map& packed : report::maps_member(set.first().details, "experiments")) {
    Result<experiments::Experiment> experiment = unpack_experiment(packed);
    if (!experiment.ok()) return experiment_failed(experiment.error());
    all.push_back(*std::move(experiment));
    if (const Status imported = import_experiment(set, all.back(), *how); !imported.ok())
      return experiment_failed(imported.error());
    const auto command = options.commands.find(all.back().name);
    chosen.push_back({&all.back(), command == options.commands.end() ? report::text_member(packed, "command")
                                                                     : command->second});
  }
  return run_experiments(chosen, *how);
}

}  // namespace ordeal::cli
