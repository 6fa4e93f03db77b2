#include "tools/cli/search_results.h"

#include "common/byte_text.h"
#include "common/user_text.h"
#include "controller/store/document.h"
#include "tools/cli/results.h"

#include <fmt/format.h>
#include <set>

namespace ordeal::cli {
namespace {

std::string route_text(const search::Found& route) {
  std::string text = fmt::format("{}\n   {}\n", route.sentence, route.says);
  for (const std::string& line : route.log_lines) text += fmt::format("   {}\n", line);
  return fmt::format("{}   {}\n   {}\n", text, route.repeat_text, route.command);
}

Value::Map route_value(const search::Found& route) {
  const auto count = JsonFields::value_of<std::uint64_t>;
  return {{"command", route.command},          {"failed", count(route.repeats.failed)},
          {"runs", count(route.repeats.runs)}, {"confirmed", route.confirmed},
          {"sentence", route.sentence},        {"log_lines", JsonFields::value_of(route.log_lines)},
          {"repeated", route.has_repeated}};
}

/// A shard's record is input, and must not lead out of its store.
Result<std::filesystem::path> folder_in(const shards::ShardSet& set, const shards::ShardRecord& record,
                                        const char* name) {
  const std::filesystem::path path = JsonFields::member<std::string>(record.details, name);
  const bool is_plain = std::distance(path.begin(), path.end()) == 3 && *path.begin() == "search" &&
                        std::ranges::count(path, "..") == 0;
  return is_plain ? Result<std::filesystem::path>(path) : set.damaged();
}

}  // namespace

int report_search(const search::Outcome& outcome) {
  const search::Summary& summary = outcome.summary;
  const auto count = JsonFields::value_of<std::uint64_t>;
  std::set<std::string> names;
  std::set<std::string> full_names;
  for (std::size_t i = 0; i < outcome.problems.size(); ++i) {
    const search::Found& problem = outcome.problems[i].front();
    std::string text = fmt::format("{}. {}{}", i + 1, problem.known ? "Known: " : "", route_text(problem));
    Value::List others;
    std::size_t guesses = 0;
    for (const search::Found& route : std::span(outcome.problems[i]).subspan(1)) {
      others.emplace_back(route_value(route));
      guesses += route.has_repeated ? 0 : 1;
      if (route.has_repeated)
        text +=
            fmt::format("   Also: {}\n     {}\n     {}\n", route.sentence, route.repeat_text, route.command);
    }
    if (guesses > 0)
      text += fmt::format("   The page lists {} of this kind that no plan has repeated.\n",
                          plural(guesses, "further failure"));
    text = printable(text);
    fmt::print("{}", text);
    Value::Map details = route_value(problem);
    details.emplace("other_plans", std::move(others));
    details.emplace("known_as", problem.name);
    // Programs track a result by its name, so that stays short unless another problem has it.
    std::string name = names.insert(problem.wide_name).second ? problem.wide_name : problem.name;
    if (!full_names.insert(name).second) name = fmt::format("{} ({})", name, problem.sentence);
    record_result({name, problem.known ? kExitValid : kExitInvalid, problem.known ? "known" : "invalid",
                   problem.sentence, text, std::nullopt, outcome.page, std::move(details)});
  }
  for (const std::string& trial : outcome.unclear) fmt::print("unclear: {}\n", printable(trial));
  for (const std::string& note : outcome.heading.notes) fmt::print("not checked: {}\n", printable(note));
  fmt::print("{}\n", summary.conclusion());
  fmt::print("page: {}\n", printable(outcome.page.string()));
  record_result({outcome.heading.system, summary.exit_code(), report::verdict_of_exit(summary.exit_code()),
                 summary.conclusion(), "", std::nullopt, outcome.page,
                 Value::Map{{"runs", count(summary.runs)},
                            {"decided", count(summary.decided)},
                            {"trials", count(summary.trials)},
                            {"aimed_trials", count(summary.aimed_trials)},
                            {"run_ms", summary.of_runs.ms()},
                            {"trial_ms", summary.of_trials.ms()},
                            {"shrinking_ms", summary.of_shrinking.ms()},
                            {"points", count(summary.points)},
                            {"points_tried", count(summary.points_tried)},
                            {"problems", count(summary.problems)},
                            {"known", count(summary.known)},
                            {"unclear", JsonFields::value_of(outcome.unclear)},
                            {"unchecked", JsonFields::value_of(outcome.heading.notes)}}});
  const int of_error = exit_with("search", outcome.status, Stage::kRun);
  return summary.exit_code() == kExitInvalid || outcome.status.ok() ? summary.exit_code() : of_error;
}

shards::ShardRecord search_shard_record(const search::Setting& setting, shards::Shard shard) {
  return {.command = "search",
          .shard = shard,
          .work = {{"the system, its load or --env", shards::work_digest(setting.identity)}},
          .details = {{"folder", search::folder_of(setting, shard.index - 1, shard.count).string()},
                      {"whole", search::folder_of(setting, 0, 1).string()},
                      {"system", setting.heading.system},
                      {"notes", JsonFields::value_of(setting.heading.notes)},
                      {"flags", setting.heading.flags},
                      {"known", JsonFields::value_of(setting.scope.known)},
                      {"known_symptoms", JsonFields::value_of(setting.scope.known_symptoms)}}};
}

Status import_search_shards(const shards::ShardSet& set, search::Ledger& ledger) {
  for (const shards::FoundShard& shard : set.shards) {
    const Result<std::filesystem::path> path = folder_in(set, shard.record, "folder");
    if (!path.ok()) return path.error();
    const search::Folder folder = ledger.folder().other(shard.store / *path);
    Result<std::vector<search::Record>> records = folder.read_records();
    if (!records.ok()) return records.error();
    if (records->empty() && shard.record.state == shards::ShardState::kFinished)
      return invalid_argument(
          fmt::format("{} has no runs. Copy the whole store of each shard", folder.path().string()));
    if (Status imported = ledger.import(*std::move(records), &folder); !imported.ok()) return imported;
  }
  return {};
}

int merge_search_shards(const shards::ShardSet& set, const std::string& store) {
  using Texts = std::vector<std::string>;
  const Value::Map& details = set.first().details;
  const Result<std::filesystem::path> path = folder_in(set, set.first(), "whole");
  Result<search::Folder> folder =
      path.ok() ? search::Folder::open(store / *path, std::nullopt) : path.error();
  if (!folder.ok()) return exit_with("merge", folder.error(), Stage::kNoRun);
  search::Scope scope{{}, {}, JsonFields::member<Texts>(details, "known")};
  scope.known_symptoms = JsonFields::member<std::vector<KnownSymptom>>(details, "known_symptoms");
  search::Ledger ledger(
      {JsonFields::member<std::string>(details, "system"), JsonFields::member<Texts>(details, "notes"),
       JsonFields::member<std::string>(details, "flags")},
      *std::move(folder), std::move(scope), {}, search::Options().bytes_max, [](const std::string&) {});
  Status status = ledger.open();
  if (status.ok()) status = import_search_shards(set, ledger);
  return status.ok() ? report_search(ledger.outcome()) : exit_with("merge", status, Stage::kNoRun);
}

}  // namespace ordeal::cli
