#include "controller/shards/run_shards.h"

#include "checkers/formats/jsonl_table.h"
#include "common/quantity.h"
#include "controller/campaign/exit_code.h"
#include "controller/campaign/stored_run.h"
#include "controller/cli/results.h"
#include "controller/cli/run_printer.h"
#include "controller/experiments/runner/experiment_files.h"
#include "controller/plan/system_kind.h"
#include "controller/store/document.h"
#include "os/files.h"

#include <fmt/format.h>

#include <algorithm>
#include <optional>

namespace ordeal::cli {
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

/// Copies the run into the store, and prints and records it as its shard did.
TableRow replay_run(const FoundShard& shard, const Value::Map& line, std::uint64_t seed,
                    const std::string& store) {
  TableRow row;
  row.seed = seed;
  row.exit_code = static_cast<int>(std::min<std::uint64_t>(report::count_member(line, "exit_code"), 255));
  if (const std::string run = report::text_member(line, "run"); !run.empty()) {
    const Result<std::string> id = import_run(shard.store, run, store);
    const Result<campaign::RunResult> result =
        id.ok() ? read_merged_run(std::filesystem::path(store) / *id) : id.error();
    if (result.ok()) {
      const std::uint64_t length_ms =
          std::min<std::uint64_t>(report::count_member(line, "milliseconds"), INT32_MAX);
      record_result(result_of(result->info, result->verdict, result->directory),
                    milliseconds(static_cast<std::int64_t>(length_ms)));
      print_run_result(*result);
      row.exit_code = worst_exit(row.exit_code, result->verdict.exit_code);
      row.verdict = report::to_text(result->verdict.verdict);
      row.headline = result->verdict.headline.text;
      row.report = result->directory / report::file_names::kReport;
    } else {
      print_error("merge", fmt::format("cannot use the run with seed {}: {}", seed, result.error().message));
    }
  }
  if (const std::string error = report::text_member(line, "error"); !error.empty()) print_error("run", error);
  if (row.verdict.empty()) row.exit_code = worst_exit(row.exit_code, kExitUnknown);
  return row;
}

}  // namespace

Result<ShardWriter> begin_run_shard(const RunCommandOptions& options, const campaign::CampaignOptions& run) {
  // A system is known by its files, because its folder may have another path on each machine.
  Plan plan = run.plan;
  Result<std::string> system = std::string();
  if (system_kind(plan).has_folder) {
    system = describe_system(plan.system.folder);
    if (!system.ok()) return system.error();
    plan.system.folder = "/";
  }
  plan.seed.reset();
  ShardRecord record{.command = "run",
                     .shard = *options.shard,
                     .work = {{"the plan", work_digest(print_plan(plan))},
                              {"the system", work_digest(run.system->secrets().mask_whole(*system))},
                              {"--seed", std::to_string(*run.plan.seed)},
                              {"--test-count", std::to_string(options.test_count)},
                              {"--check-seconds", fmt::format("{}", options.check_seconds)},
                              {"--env", std::string(run.place->name)},
                              {"--attach", options.attach}}};
  return ShardWriter::begin(options.store, std::move(record),
                            share_of_shard(*options.shard, options.test_count - 1));
}

void log_run(ShardWriter& shard, const TableRow& row, const std::string& error, Duration length) {
  shard.log(Value::Map{{"seed", std::to_string(row.seed)},
                       {"exit_code", row.exit_code},
                       {"run", run_of_report(row.report)},
                       {"error", error},
                       {"milliseconds", length.ms()}});
  const ShardProgress before = shard.progress();
  shard.show(before.done + 1, before.total, before.failed + (row.exit_code == kExitInvalid ? 1 : 0));
}

int merge_run_shards(const ShardSet& set, const MergeOptions& options) {
  std::map<std::string, std::string> work = set.first().work;
  const Result<std::uint64_t> first = parse_whole_number(work["--seed"]);
  const Result<std::uint64_t> count = parse_whole_number(work["--test-count"]);
  if (!first.ok() || !count.ok() || *count == 0 || *count > kShardedRunsMax) {
    print_error("merge", fmt::format("{} is damaged. Run the shard again", set.shards.front().file.string()));
    return kExitArguments;
  }
  std::vector<TableRow> rows;
  for (std::uint64_t offset = 0; offset < *count; ++offset)
    rows.push_back({*first + offset, kExitUnknown, "missing", "", ""});
  const Status replayed = replay_shard_logs(
      set, [&](const FoundShard& shard, std::uint64_t offset, const Value& line) -> Result<bool> {
        if (offset >= *count || line.as_map() == nullptr ||
            report::text_member(*line.as_map(), "seed") != std::to_string(*first + offset))
          return Error{ErrorCode::kCorruption, "its seed does not belong there"};
        if (*count > 1) fmt::print("run {} of {}\n", offset + 1, *count);
        rows[offset] = replay_run(shard, *line.as_map(), *first + offset, options.store);
        return true;
      });
  if (!replayed.ok()) print_error("merge", replayed.error().message);
  int worst = replayed.ok() ? kExitValid : kExitUnknown;
  for (const TableRow& row : rows) worst = worst_exit(worst, row.exit_code);
  fmt::print("{}", run_table(std::move(rows)));
  return worst;
}

}  // namespace ordeal::cli
