#include "tools/shards/experiment_shards.h"

#include "controller/env/places.h"
#include "controller/store/document.h"
#include "tools/experiments/runner/result_folder.h"

#include <algorithm>

namespace ordeal::shards {
namespace {

/// Copies the records of the shard's own rounds. Its store may have others, of earlier commands.
Status import_experiment_runs(const FoundShard& shard, const experiments::Experiment& experiment,
                              const std::string& environment, const experiments::ResultFolder& merged,
                              const experiments::RunRecords& there, Observer& observer) {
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
  for (const std::string& note : notes) observer.warn("note: " + note);
  return {};
}

Status import_experiment(const ShardSet& set, const experiments::Experiment& experiment,
                         const std::string& asked, const std::string& store, Observer& observer) {
  std::vector<std::string> environments = {asked};
  if (asked.empty()) environments = {experiments::kSimulator, std::string(env::kDefaultPlace)};
  const experiments::ResultFolder merged(store, experiment);
  for (const std::string& environment : environments) {
    if (experiment.rounds_in(environment) == 0) continue;
    if (Status created = merged.create(); !created.ok()) return created;
    const experiments::RunRecords there = merged.read_records(environment);
    for (const FoundShard& shard : set.shards) {
      if (Status imported = import_experiment_runs(shard, experiment, environment, merged, there, observer);
          !imported.ok())
        return imported;
    }
  }
  return {};
}

}  // namespace

Result<ShardWriter> begin_experiment_shard(const std::vector<experiments::ChosenExperiment>& chosen,
                                           const ExperimentCommand& command, const std::string& store,
                                           Shard shard, std::uint64_t runs, Observer& observer) {
  ShardRecord record{.command = command.name,
                     .shard = shard,
                     .work = {{"--env", command.environment}, {"--runs", std::to_string(command.runs)}}};
  Value::List all;
  for (const experiments::ChosenExperiment& one : chosen) {
    Value::Map packed = pack_experiment(one.file, *one.experiment);
    // Now, and not in a merge after all the work.
    if (const auto unpacked = experiments::unpack_experiment(packed); !unpacked.ok()) return unpacked.error();
    packed["command"] = one.command;
    all.emplace_back(std::move(packed));
    // The hash leaves out the texts, and the verdict that a claim expects.
    record.work["the experiment " + one.experiment->name] =
        work_digest(one.experiment->hash + one.experiment->text);
  }
  record.details = {{"experiments", std::move(all)},
                    {"environment", command.environment},
                    {"runs", JsonFields::value_of(command.runs)},
                    {"argv", JsonFields::value_of(unsharded_words(command.argv))}};
  return ShardWriter::begin(store, std::move(record), runs, observer);
}

Result<MergedExperiments> import_experiments(const ShardSet& set, const std::string& store,
                                             Observer& observer) {
  const Value::Map& details = set.first().details;
  const auto environment = JsonFields::member<std::string>(details, "environment");
  const std::uint64_t runs =
      std::min(JsonFields::member<std::uint64_t>(details, "runs"), experiments::kSimulatedRunsMax);
  MergedExperiments merged{{set.first().command, environment, static_cast<std::uint32_t>(runs),
                            JsonFields::member<std::vector<std::string>>(details, "argv")}};
  const bool real = !environment.empty() && environment != experiments::kSimulator;
  if ((real && env::find_place(environment) == nullptr) ||
      JsonFields::member<std::vector<Value::Map>>(details, "experiments").empty())
    return set.damaged();
  for (const Value::Map& packed : JsonFields::member<std::vector<Value::Map>>(details, "experiments")) {
    Result<experiments::Experiment> experiment = experiments::unpack_experiment(packed);
    if (!experiment.ok()) return experiment.error();
    experiment->build = set.first().build;
    merged.chosen.push_back({&merged.all.emplace_back(*std::move(experiment)),
                             JsonFields::member<std::string>(packed, "command")});
    if (const Status imported = import_experiment(set, merged.all.back(), environment, store, observer);
        !imported.ok())
      return imported.error();
  }
  return merged;
}

}  // namespace ordeal::shards
