#include "tools/cli/commands.h"

#include "common/byte_text.h"
#include "common/user_text.h"
#include "controller/campaign/interrupt.h"
#include "controller/campaign/shipped_files.h"
#include "controller/env/places.h"
#include "controller/systems/secrets.h"
#include "os/clocks.h"
#include "tools/cli/confirmation.h"
#include "tools/cli/kubernetes.h"
#include "tools/cli/numbers.h"
#include "tools/cli/parallel_options.h"
#include "tools/cli/progress_line.h"
#include "tools/cli/results.h"
#include "tools/cli/search_results.h"
#include "tools/cli/shard_printer.h"
#include "tools/cli/terminal.h"
#include "tools/shards/parallel_commands.h"

#include <fmt/format.h>

#include <memory>
#include <optional>

namespace ordeal::cli {
namespace {

/// By such a line, a pod hands each record over at once, because the pod may be lost.
constexpr std::string_view kRecordLine = "@ordeal-record ";

struct SearchFlags {
  campaign::PlanOptions plan;
  search::Options options;
  std::string environment;
  std::vector<std::string> without;
  std::vector<std::uint32_t> problems;
  env::PlaceSettings places;
  ParallelOptions parallel;
  double seconds = 3600;
  std::optional<std::uint64_t> until;  ///< in a pod: the end, in seconds since 1970
  std::uint64_t keep_mib = 2048;
  std::optional<Shard> shard;
};

Result<env::Place> find_search_place(SearchFlags& flags) {
  const bool is_guessed = flags.environment.empty();
  if (is_guessed) flags.environment = campaign::usual_environment(flags.plan);
  env::Place place = *env::find_place(flags.environment.empty() ? env::kDefaultPlace : flags.environment);
  // A search goes on after each run, so its controller stays here.
  if (place.configure != nullptr) place.configure(place, flags.places, "", /*here=*/true);
  if (Status fit = check_kubernetes_options(flags.places, place, std::nullopt); !fit.ok()) {
    // A system that cannot be read does not lead to its environment either.
    const Result<campaign::MadePlan> made = is_guessed ? campaign::make_plan(flags.plan) : fit.error();
    return made.ok() ? fit.error() : made.error();
  }
  print_location(place);
  return place;
}

Result<search::Outcome> search_here(const SearchFlags& flags, search::Setting setting,
                                    shards::ShardWriter* shard) {
  ProgressLine line(stdout, seconds(60), /*at_once=*/false);
  const Duration length = flags.options.length;
  search::Hooks hooks;
  hooks.note = [&](const std::string& text) { line.note(printable(text)); };
  hooks.progress = [&](const search::Summary& summary, Duration elapsed, std::size_t running,
                       std::uint64_t faults) {
    if (shard != nullptr && flags.until) shard->show(summary.runs, summary.runs + running, summary.problems);
    if (!line.is_due()) return;
    const auto left = static_cast<std::int64_t>((length - elapsed).seconds() / 60) + 1;
    line.show(fmt::format("{}, {}, {}  {}", elapsed < length ? fmt::format("{} min left", left) : "ending",
                          plural(running, "job"), plural(faults, "fault"),
                          summary.runs == 0 ? "" : summary.text()));
  };
  const auto tested = setting.runs.front().system;
  if (flags.until) {
    hooks.recorded = [&](const search::Record& record) {
      std::string text = search::print_record(record);
      std::ranges::replace(text, '\n', ' ');
      // One that has a credential must stay out of the pod's log. It arrives with the shard's store.
      if (tested->secrets().mask_file(text, env::Syntax::kSettings) == text)
        line.note(std::string(kRecordLine) + text);
    };
  }
  return search::run_search(std::move(setting), flags.options, hooks);
}

int search_in_pods(const SearchFlags& flags, const search::Setting& setting) {
  const std::string& system = setting.scope.bases.front().system.folder;
  Result<search::Folder> folder = search::Folder::open(flags.options.store / search::folder_of(setting, 0, 1),
                                                       system, setting.runs.front().system->secrets());
  if (!folder.ok()) return exit_with("search", folder.error(), Stage::kBeforeRun);
  search::Ledger ledger(setting.heading, *std::move(folder), setting.scope, {}, flags.options.bytes_max,
                        print_line);
  Status status = ledger.open();
  if (!status.ok()) return exit_with("search", status, Stage::kBeforeRun);
  const std::uint64_t runs_before = ledger.summary().runs;
  MergeOptions merge{.stores = {}, .store = flags.options.store};
  merge.own = [&](const shards::ShardSet& set) {
    return exit_with("search", import_search_shards(set, ledger), Stage::kRun);
  };
  const int code = run_in_pods(
      "search", flags.parallel, flags.places, merge, [&](shards::ParallelWork& work, shards::Observer&) {
        work.location_shown = true;
        work.length = flags.options.length;
        work.on_line = [&](const std::string& line) {
          // Ignored: the shard's store has the record too, unless its pod is lost.
          if (auto record = line.starts_with(kRecordLine)
                                ? search::parse_record(line.substr(kRecordLine.size()), system)
                                : Error();
              record.ok())
            static_cast<void>(ledger.import({*std::move(record)}, nullptr).ok());
        };
        work.pod.orders.command =
            given_flags(*flags.parallel.command,
                        {"--system", "--env", "--store", "--for", "--json", "--junit", "--summary"});
        return shards::add_search(work, setting.runs);
      });
  if (code != kExitValid && ledger.summary().runs == runs_before) return code;
  const int found = report_search(ledger.outcome());
  return found == kExitInvalid ? found : worst_exit(found, code);
}

int search_command(SearchFlags flags) {
  search::Options& options = flags.options;
  const auto refuse = [](const Error& error) { return exit_with("search", error, Stage::kBeforeRun); };
  if (Status fit = check_parallel_flags(flags.parallel); !fit.ok()) return refuse(fit.error());
  const Result<env::Place> place = find_search_place(flags);
  Result<search::Setting> setting = place.ok() ? search::find_setting(flags.plan, *place) : place.error();
  if (!setting.ok()) return refuse(setting.error());
  // A pod that comes too late still makes one run.
  if (flags.until)
    flags.seconds =
        std::max(1.0, static_cast<double>(*flags.until) - static_cast<double>(os::now().wall.ns()) / 1e9);
  options.length = milliseconds(static_cast<std::int64_t>(std::min(flags.seconds, 1e8) * 1000));
  options.bytes_max = std::min(flags.keep_mib, UINT64_MAX >> 20U) << 20U;
  options.shard = flags.shard ? flags.shard->index - 1 : 0;
  options.shards = flags.shard ? flags.shard->count : 1;
  options.seed = flags.plan.seed;
  options.ends_on_time = !flags.until;
  for (const search::Method method :
       {search::Method::kAimed, search::Method::kSequence, search::Method::kFailover, search::Method::kDense,
        search::Method::kLate}) {
    if (std::ranges::count(flags.without, search::to_text(method)) > 0) options.without.insert(method);
  }
  if (options.without.size() == 5)
    return refuse(invalid_argument("--without names every method. Remove one of these flags"));
  options.problems.insert_range(flags.problems);
  if (options.rechecks && (flags.parallel.pods > 0 || flags.shard))
    return refuse(
        invalid_argument("--recheck runs on one machine. Remove --parallel and --shard, and use --jobs"));
  if (flags.parallel.pods > 0) return search_in_pods(flags, *setting);
  if (Status reached = place->check_reach ? place->check_reach() : Status(); !reached.ok())
    return refuse(reached.error());
  // This machine's processors say nothing about those of a cluster.
  if (options.jobs == 0 && !place->runs_local_programs) options.jobs = 1;
  campaign::end_at_next_chance();
  if (!flags.shard) {
    const Result<search::Outcome> outcome = search_here(flags, *std::move(setting), nullptr);
    return outcome.ok() ? report_search(*outcome) : refuse(outcome.error());
  }
  ShardPrinter printer;
  shards::Observer nobody;
  auto shard = shards::ShardWriter::begin(options.store, search_shard_record(*setting, *flags.shard), 0,
                                          flags.until ? printer : nobody);
  if (!shard.ok()) return refuse(shard.error());
  const Result<search::Outcome> outcome = search_here(flags, *std::move(setting), &*shard);
  const bool is_whole = outcome.ok() && outcome->status.ok();
  const int code = outcome.ok() ? report_search(*outcome) : refuse(outcome.error());
  return finish_shard(*shard, is_whole ? shards::ShardState::kFinished : shards::ShardState::kFailed, code);
}

}  // namespace

void add_search_command(CLI::App& app, const std::vector<std::string>& argv, std::function<int()>& chosen) {
  CLI::App& command =
      *app.add_subcommand("search",
                          "Look for bugs without a plan: inject faults at the nodes' own file "
                          "calls and sends, combine faults, and shrink what fails.");
  const auto flags = std::make_shared<SearchFlags>();
  flags->options.argv = argv;
  campaign::PlanOptions& plan = flags->plan;
  add_value(command, "--system", "SYSTEM", plan.system,
            "Search this system: a folder with a system.yaml, or an included system such as etcd.")
      ->transform(found_by(campaign::find_system));
  add_value(command, "--protocol", "NAME", plan.protocol,
            fmt::format("Search this built-in protocol. Default: {}.", Plan().protocol))
      ->excludes("--system");
  add_value(command, "--for", "TIME", flags->seconds,
            "Search for this long, such as 15m or 8h. It may take 30 s more. Default: 1h.")
      ->transform(seconds_from(0, true));
  command.add_flag("--recheck", flags->options.rechecks,
                   "Try to reproduce the problems of the latest search with today's build, and report each "
                   "as fixed, still there or undecided.");
  add_number(command, "--problem", {1, UINT32_MAX}, flags->problems,
             "Recheck only problem N. May be repeated.")
      ->needs("--recheck");
  add_number(command, "--jobs", {1, 64}, flags->options.jobs,
             "Make N runs at a time. Default: as many as the machine has room for, and 1 on Kubernetes.");
  add_value(command, "--set", "KEY=VALUE", plan.settings, "Set an option of the system. May be repeated.");
  add_value(command, "--workload", "NAME", plan.workload,
            "Run only this workload. Default: all of system.yaml in turn.");
  add_number(command, "--nodes", {0, UINT32_MAX}, plan.nodes,
             "Start N nodes. Default: 5, or the system's own number.");
  add_number(command, "--concurrency", {0, UINT32_MAX}, plan.concurrency,
             "Run N clients. Default: at most two for each node, and six in some runs.");
  add_number(command, "--rate", {0, UINT32_MAX}, plan.rate,
             "Send N operations per second. Default: 150, and 40 in some runs.");
  add_value(command, "--plant", "ID", plan.plants,
            "Switch on a planted bug of a built-in protocol. May be repeated.");
  add_value(command, "--without", "METHOD", flags->without,
            "Leave out a method: aimed, sequence, failover, dense or late. May be repeated.")
      ->check(one_of({"aimed", "sequence", "failover", "dense", "late"}));
  add_number(command, "--seed", {0}, plan.seed, "Seed the search's random choices. Default: a random seed.");
  add_value(command, "--env", "ENV", flags->environment,
            "Run the nodes in local, docker or k8s. Default: local, or the one that can start the system's "
            "application.")
      ->check(one_of({"local", "docker", "k8s"}));
  add_shard_option(command, flags->shard,
                   "Try only part I of N of the points. Afterwards, combine the stores with `ordeal merge`.");
  command.add_option("--until", flags->until)->group("");
  add_text(command, "--store", "FOLDER", flags->options.store,
           "Keep the search in this folder. The same command continues it. Default: store.");
  add_value(command, "--keep", "SIZE", flags->keep_mib,
            "Keep failed runs up to this size in all. Default: 2GiB.")
      ->transform(mebibytes());
  add_parallel_option(command, flags->parallel, "the search");
  add_kubernetes_options(command, flags->places);
  command.footer(
      "Exit codes: 0 no new problem, 1 a problem, 2 too little was tested or a recheck is undecided,\n"
      "254 bad arguments, 255 internal error or something missing on this machine.\nSee "
      "docs/guides/search.md.");
  command.callback([flags, &chosen] { chosen = [flags] { return search_command(*flags); }; });
}

}  // namespace ordeal::cli
