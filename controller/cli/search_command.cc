#include "controller/cli/commands.h"

#include "common/byte_text.h"
#include "controller/campaign/interrupt.h"
#include "controller/campaign/shipped_files.h"
#include "controller/cli/numbers.h"
#include "controller/cli/progress_line.h"
#include "controller/cli/results.h"
#include "controller/cli/shard_printer.h"
#include "controller/env/places.h"
#include "controller/search/search.h"
#include "controller/store/document.h"

#include <fmt/format.h>

#include <memory>
#include <optional>

namespace ordeal::cli {
namespace {

struct SearchFlags {
  search::Options options;
  std::string environment = std::string(env::kDefaultPlace);
  double seconds = 3600;
  std::uint64_t keep_mib = 2048;
  std::optional<Shard> shard;
};

void report_search(const search::Outcome& outcome) {
  const search::Summary& summary = outcome.summary;
  const auto count = JsonFields::value_of<std::uint64_t>;
  for (std::size_t i = 0; i < outcome.problems.size(); ++i) {
    const search::Found& problem = outcome.problems[i];
    const std::string text =
        printable(fmt::format("{}. {}{}\n   {}\n   {}\n   {}\n", i + 1, problem.known ? "Known: " : "",
                              problem.sentence, problem.says, problem.repeat_text, problem.command));
    fmt::print("{}", text);
    record_result({problem.name, problem.known ? kExitValid : kExitInvalid,
                   problem.known ? "known" : "invalid", problem.sentence, text, std::nullopt, outcome.page,
                   Value::Map{{"command", problem.command},
                              {"failed", count(problem.repeats.failed)},
                              {"runs", count(problem.repeats.runs)}}});
  }
  for (const std::string& note : outcome.notes) fmt::print("not checked: {}\n", printable(note));
  fmt::print("{}\n", summary.conclusion());
  fmt::print("page: {}\n", printable(outcome.page.string()));
  record_result({outcome.system, summary.exit_code(), report::verdict_of_exit(summary.exit_code()),
                 summary.conclusion(), "", std::nullopt, outcome.page,
                 Value::Map{{"runs", count(summary.runs)},
                            {"decided", count(summary.decided)},
                            {"points", count(summary.points)},
                            {"points_tried", count(summary.points_tried)},
                            {"problems", count(summary.problems)},
                            {"known", count(summary.known)},
                            {"unchecked", JsonFields::value_of(outcome.notes)}}});
}

int search_command(SearchFlags flags) {
  search::Options& options = flags.options;
  options.place = env::find_place(flags.environment);
  options.length = milliseconds(static_cast<std::int64_t>(std::min(flags.seconds, 1e8) * 1000));
  options.bytes_max = std::min(flags.keep_mib, UINT64_MAX >> 20U) << 20U;
  options.shard = flags.shard ? flags.shard->index - 1 : 0;
  options.shards = flags.shard ? flags.shard->count : 1;
  campaign::end_at_next_chance();
  const Result<search::Outcome> outcome = [&] {
    ProgressLine line(stdout, seconds(60), /*at_once=*/false);
    const auto progress = [&](const search::Summary& summary, Duration elapsed) {
      if (!line.is_due()) return;
      const auto left = static_cast<std::int64_t>((options.length - elapsed).seconds() / 60) + 1;
      line.show(fmt::format("{}  {}", elapsed < options.length ? fmt::format("{} min left", left) : "ending",
                            summary.text()));
    };
    return search::run_search(options,
                              {[&](const std::string& text) { line.note(printable(text)); }, progress});
  }();
  if (!outcome.ok()) return exit_with("search", outcome.error(), Stage::kBeforeRun);
  report_search(*outcome);
  const int code = outcome->summary.exit_code();
  const int of_error = exit_with("search", outcome->status, Stage::kRun);
  return code == kExitInvalid || outcome->status.ok() ? code : of_error;
}

}  // namespace

void add_search_command(CLI::App& app, const std::vector<std::string>& argv, std::function<int()>& chosen) {
  CLI::App& command = *app.add_subcommand("search",
                                          "Look for bugs without a plan: crash the nodes at their own file "
                                          "calls, try random faults, and shrink what fails.");
  const auto flags = std::make_shared<SearchFlags>();
  flags->options.argv = argv;
  campaign::PlanOptions& plan = flags->options.plan;
  add_value(command, "--system", "SYSTEM", plan.system,
            "Search this system: a folder with a system.yaml, or an included system such as etcd.")
      ->transform(found_by(campaign::find_system));
  add_value(command, "--protocol", "NAME", plan.protocol,
            fmt::format("Search this built-in protocol. Default: {}.", Plan().protocol))
      ->excludes("--system");
  add_value(command, "--for", "TIME", flags->seconds,
            "Start new runs for this long, such as 15m or 8h. Default: 1h.")
      ->transform(seconds_from(0, true));
  add_number(command, "--jobs", {1, 64}, flags->options.jobs, "Make N runs at a time. Default: 1.");
  add_value(command, "--set", "KEY=VALUE", plan.settings, "Set an option of the system. May be repeated.");
  add_value(command, "--workload", "NAME", plan.workload,
            "Run only this workload. Default: all of system.yaml in turn.");
  add_number(command, "--nodes", {0, UINT32_MAX}, plan.nodes,
             "Start N nodes. Default: 5, or the system's own number.");
  add_number(command, "--concurrency", {0, UINT32_MAX}, plan.concurrency,
             "Run N clients. Default: at most two for each node.");
  add_number(command, "--rate", {0, UINT32_MAX}, plan.rate, "Send N operations per second. Default: 200.");
  add_value(command, "--plant", "ID", plan.plants,
            "Switch on a planted bug of a built-in protocol. May be repeated.");
  add_number(command, "--seed", {0}, plan.seed, "Seed the search's random choices. Default: a random seed.");
  add_value(command, "--env", "ENV", flags->environment, "Run the nodes in local or docker. Default: local.")
      ->check(one_of({"local", "docker"}));
  add_shard_option(command, flags->shard,
                   "Try only part I of N of the crash points. Each shard has its own page.");
  add_text(command, "--store", "FOLDER", flags->options.store,
           "Keep the search in this folder. The same command continues it. Default: store.");
  add_value(command, "--keep", "SIZE", flags->keep_mib,
            "Keep failed runs up to this size in all. Default: 2GiB.")
      ->transform(mebibytes());
  command.footer(
      "Exit codes: 0 no new problem, 1 a problem, 2 too little was tested, 254 bad arguments,\n"
      "255 internal error or something missing on this machine. See docs/guides/search.md.");
  command.callback([flags, &chosen] { chosen = [flags] { return search_command(*flags); }; });
}

}  // namespace ordeal::cli
