#include "tools/shards/run_shards.h"

#include "checkers/formats/jsonl_table.h"
#include "common/json_fields.h"
#include "common/quantity.h"
#include "controller/campaign/exit_code.h"
#include "controller/campaign/make_plan.h"
#include "controller/campaign/stored_run.h"
#include "controller/plan/system_kind.h"
#include "os/files.h"

#include <fmt/format.h>

#include <algorithm>

namespace ordeal::shards {
namespace {

constexpr std::uint64_t kShardedRunsMax = 1'000'000;

Result<campaign::RunResult> read_merged_run(const std::filesystem::path& directory) {
  Result<report::RunInfo> info = campaign::read_run_info(directory);
  if (!info.ok()) return info.error();
  Result<report::VerdictRecord> verdict = campaign::read_verdict(directory);
  if (!verdict.ok()) return verdict.error();
  const Result<std::string> text = os::read_file(directory / report::file_names::kHistory, os::kNoSizeLimit);
  Result<ParsedTable> history = text.ok() ? parse_jsonl_table(*text) : text.error();
  if (!history.ok()) return history.error();
  campaign::RunResult result;
  result.info = *std::move(info);
  result.verdict = *std::move(verdict);
  result.history = std::move(history->table);
  result.directory = directory;
  return result;
}

}  // namespace

static void json_fields(JsonFields& json, LoggedRun& logged) {
  if (const auto text = json.converted("seed", std::to_string(logged.seed))) {
    const Result<std::uint64_t> seed = parse_whole_number(*text);
    if (seed.ok()) logged.seed = *seed;
    if (!seed.ok()) json.refuse("it has no seed");
  }
  if (const auto code = json.converted("exit_code", static_cast<std::uint8_t>(logged.exit_code)))
    logged.exit_code = *code;
  json.field("run", logged.run);
  json.field("error", logged.error);
  if (const auto length = json.converted("milliseconds", logged.length.ms()))
    logged.length = milliseconds(std::clamp<std::int64_t>(*length, 0, INT32_MAX));
}

Result<ShardWriter> begin_run_shard(const campaign::CampaignOptions& run, Shard shard,
                                    std::uint32_t test_count, const std::string& attach, Observer& observer) {
  // A system is known by its files, because its folder may have another path on each machine.
  Plan plan = run.plan;
  const Result<std::string> system =
      campaign::system_identity({plan, "", run.system}, campaign::runs_local_programs(run));
  if (!system.ok()) return system.error();
  if (system_kind(plan).has_folder) plan.system.folder = "/";
  plan.seed.reset();
  ShardRecord record{.command = "run",
                     .shard = shard,
                     .work = {{"the plan", work_digest(print_plan(plan))},
                              {"the system", work_digest(*system)},
                              {"--seed", std::to_string(run.seed())},
                              {"--test-count", std::to_string(test_count)},
                              {"--check-seconds", fmt::format("{}", run.check_seconds)},
                              {"--env", std::string(run.place->name)},
                              {"--attach", attach}}};
  return ShardWriter::begin(run.store, std::move(record), share_of_shard(shard, test_count - 1), observer);
}

void log_run(ShardWriter& shard, const LoggedRun& logged) {
  shard.log(JsonFields::write(logged));
  const ShardProgress before = shard.progress();
  shard.show(before.done + 1, before.total, before.failed + (logged.exit_code == kExitInvalid ? 1 : 0));
}

Result<ShardedRuns> sharded_runs(const ShardSet& set) {
  std::map<std::string, std::string> work = set.first().work;
  const Result<std::uint64_t> first = parse_whole_number(work["--seed"]);
  const Result<std::uint64_t> count = parse_whole_number(work["--test-count"]);
  if (!first.ok() || !count.ok() || *count == 0 || *count > kShardedRunsMax) return set.damaged();
  return ShardedRuns{*first, *count};
}

Status replay_runs(
    const ShardSet& set, ShardedRuns runs, const std::string& store,
    const std::function<void(const LoggedRun&, const std::optional<Result<campaign::RunResult>>&)>& on_run) {
  return replay_shard_logs(
      set, [&](const FoundShard& shard, std::uint64_t offset, const Value& value) -> Result<bool> {
        const auto read =
            JsonFields::read<LoggedRun>(value.as_map() != nullptr ? *value.as_map() : Value::Map());
        if (offset >= runs.count || !read.ok() || read->seed != runs.first + offset)
          return Error{ErrorCode::kCorruption, "its seed does not belong there"};
        const LoggedRun& logged = *read;
        std::optional<Result<campaign::RunResult>> result;
        if (!logged.run.empty()) {
          const Result<std::string> id = import_run(shard.store, logged.run, store);
          result = id.ok() ? read_merged_run(std::filesystem::path(store) / *id) : id.error();
        }
        on_run(logged, result);
        return true;
      });
}

}  // namespace ordeal::shards
