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
  std::string text = route.sentence + "\n";
  for (std::size_t i = 0; i < route.steps.size(); ++i)
    text += fmt::format("     {}) {}\n", i + 1, route.steps[i]);
  text += fmt::format("   {}\n", route.says);
  for (const std::string& line : route.log_lines) text += fmt::format("   {}\n", line);
  return fmt::format("{}   {}\n   {}\n", text, route.repeat_text, route.command);
}

std::string problem_text(const search::FoundProblem& problem) {
  const search::Found& main = problem.routes.front();
  std::string text = fmt::format("{}. {}{}", problem.number, main.known ? "Known: " : "", route_text(main));
  std::size_t guesses = 0;
  for (const search::Found& route : std::span(problem.routes).subspan(1)) {
    guesses += route.confirmed ? 0 : 1;
    if (route.confirmed) text += fmt::format("   Also: {}\n     {}\n", route.sentence, route.command);
  }
  if (guesses > 0)
    text += fmt::format("   The page lists {} of this kind.\n", plural(guesses, "further failure"));
  return printable(text);
}

Value::Map route_value(const search::Found& route) {
  const auto count = JsonFields::value_of<std::uint64_t>;
  return {{"command", route.command},          {"failed", count(route.repeats.failed)},
          {"runs", count(route.repeats.runs)}, {"confirmed", route.confirmed},
          {"sentence", route.sentence},        {"log_lines", JsonFields::value_of(route.log_lines)},
          {"repeated", route.has_repeated},    {"faults", JsonFields::value_of(route.steps)}};
}

/// An unconfirmed failure gets one line, unless the search has found nothing surer.
void report_problems(const search::Outcome& outcome) {
  std::set<std::string> names;
  std::set<std::string> full_names;
  const bool has_surer = std::ranges::any_of(outcome.problems, [](const search::FoundProblem& each) {
    return each.routes.front().confirmed && !each.routes.front().known;
  });
  bool is_folded = false;
  for (const search::FoundProblem& problem : outcome.problems) {
    const search::Found& main = problem.routes.front();
    const std::string text = problem_text(problem);
    const bool folds = !main.confirmed && has_surer;
    if (folds && !std::exchange(is_folded, true))
      fmt::print("Not confirmed. The page has their plans and runs.\n");
    fmt::print("{}", folds ? text.substr(0, text.find('\n') + 1) : text);
    Value::List others;
    for (const search::Found& route : std::span(problem.routes).subspan(1))
      others.emplace_back(route_value(route));
    Value::Map details = route_value(main);
    details.emplace("number", std::int64_t{problem.number});
    details.emplace("other_plans", std::move(others));
    details.emplace("known_as", main.known_entries.front());
    // Programs track a result by its name, so that stays short unless another problem has it.
    std::string name = names.insert(main.wide_name).second ? main.wide_name : main.name;
    if (!full_names.insert(name).second) name = fmt::format("{} ({})", name, main.sentence);
    record_result({name, main.known ? kExitValid : kExitInvalid, main.known ? "known" : "invalid",
                   main.sentence, text, std::nullopt, outcome.page, std::move(details)});
  }
}

Value::List report_rechecks(const search::Outcome& outcome) {
  Value::List all;
  for (const auto& [number, result, title, why, was_confirmed] : outcome.rechecked) {
    if (!outcome.summary.rechecked.empty())
      fmt::print("{}", printable(fmt::format("{}: {}. {}\n   {}\n", to_text(result), number, title, why)));
    all.emplace_back(Value::Map{{"number", std::int64_t{number}},
                                {"result", std::string(to_text(result))},
                                {"sentence", title},
                                {"why", why},
                                {"confirmed", was_confirmed}});
  }
  return all;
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
  report_problems(outcome);
  Value::List rechecked = report_rechecks(outcome);
  for (const std::string& trial : outcome.unclear) fmt::print("unclear: {}\n", printable(trial));
  for (const std::string& note : outcome.heading.notes) fmt::print("not checked: {}\n", printable(note));
  fmt::print("{}\n", summary.conclusion());
  fmt::print("page: {}\n", printable(outcome.page.string()));
  if (!summary.rechecked.empty()) fmt::print("next: to search on, repeat the command without --recheck\n");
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
                            {"confirmed", count(summary.confirmed)},
                            {"rechecked", std::move(rechecked)},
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
                      {"known_symptoms", JsonFields::value_of(setting.scope.known)}}};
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
  search::Scope scope{{}, {}, JsonFields::member<std::vector<KnownSymptom>>(details, "known_symptoms")};
  search::Ledger ledger(
      {JsonFields::member<std::string>(details, "system"), JsonFields::member<Texts>(details, "notes"),
       JsonFields::member<std::string>(details, "flags")},
      *std::move(folder), std::move(scope), {}, search::Options().bytes_max, [](const std::string&) {});
  Status status = ledger.open();
  if (status.ok()) status = import_search_shards(set, ledger);
  return status.ok() ? report_search(ledger.outcome()) : exit_with("merge", status, Stage::kNoRun);
}

}  // namespace ordeal::cli
