// `ordeal tour`: the built-in protocols under the same rounds, one after the other, and their comparison.

#include "common/byte_text.h"
#include "common/user_text.h"
#include "controller/campaign/interrupt.h"
#include "controller/campaign/make_plan.h"
#include "controller/env/namespaces.h"
#include "controller/env/places.h"
#include "controller/report/round_table.h"
#include "controller/store/store.h"
#include "tools/cli/compare_command.h"
#include "tools/cli/confirmation.h"
#include "tools/cli/kubernetes.h"
#include "tools/cli/numbers.h"
#include "tools/cli/progress_line.h"
#include "tools/cli/results.h"
#include "tools/cli/terminal.h"
#include "tools/compare/page.h"
#include "tools/compare/tour.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <memory>
#include <optional>
#include <utility>

namespace ordeal::cli {
namespace {

constexpr const char* kSimulatedTour = "sim";

struct TourCommandOptions {
  compare::TourOptions tour;
  std::optional<std::uint64_t> seed;
  std::string environment;  ///< empty: local, or the simulator if the machine allows no namespaces
  env::PlaceSettings places;
  campaign::CampaignOptions common;
};

/// A live line on a terminal. A log gets only the lines of the rounds, which follow each run.
class TourProgress final : public campaign::Observer {
 public:
  void progress(const RunProgress& progress) override {
    if (!line_.is_due()) return;
    show(fmt::format("{} {:.0f}s  {} ok  {}", to_text(progress.phase), progress.elapsed.seconds(),
                     progress.ok, fmt::join(progress.faults_in_force, ", ")));
  }
  void note(campaign::NoteKind kind, const std::string& text) override {
    if (kind == campaign::NoteKind::kCleanup) line_.note("note: " + text);
  }
  void show(const std::string& text) {
    if (rewrites_lines(stderr)) line_.show("  " + text);
  }

 private:
  ProgressLine line_{stderr, Duration(), /*at_once=*/true};
};

/// Returns the folder of the run.
Result<std::filesystem::path> run_backend(const campaign::CampaignOptions& run) {
  TourProgress progress;
  std::filesystem::path folder;
  std::vector<std::string> remote_lines;
  env::HandOver handed;
  handed.on_line = [&](const std::string& line) { progress.show(remote_lines.emplace_back(line)); };
  const auto on_run = [&](const std::filesystem::path& arrived) { folder = arrived; };
  const Result<env::RemoteRuns> remote =
      run.place != nullptr ? campaign::hand_over(run, 1, std::move(handed), on_run) : env::RemoteRuns();
  if (!remote.ok()) return remote.error();
  if (*remote) {
    const Result<int> code = (*remote)();
    if (code.ok() && *code <= kExitUnknown && !folder.empty()) return folder;
    for (const std::string& line : remote_lines) print_line(line);
    return code.ok() ? Error{ErrorCode::kInternal, "the remote controller failed. See its output above"}
                     : code.error();
  }
  const Result<campaign::RunResult> result =
      run.place != nullptr ? campaign::run_campaign(run, progress) : campaign::run_campaign(run);
  if (!result.ok()) return result.error();
  if (!result->agreement.ok()) return result->agreement.error();
  return result->directory;
}

void print_remark(const std::string& text) {
  fmt::print("{}", fit_output("  " + printable(text) + "\n"));
}

void print_backend(const compare::MeasuredRun& run) {
  for (const report::RoundResult& round : run.rounds)
    print_line(fmt::format("  round {}  {:<26} {:>4} served  {}", round.number, round.name,
                           report::round_cell(round, "served"), report::round_cell(round, "result")));
  if (!run.stored.headline.text.empty()) print_remark(run.stored.headline.text);
  for (const VacuousReason& reason : run.stored.vacuous) print_remark("vacuous: " + reason.text);
  for (const compare::Property& property : run.properties) {
    if (property.verdict == Verdict::kUnknown)
      print_remark(fmt::format("unknown: {}: {}", property.checker, property.why));
  }
  if (run.by_promise != run.stored.verdict)
    print_remark("This backend never guaranteed otherwise, so that does not count against it.");
  if (run.by_promise != run.stored.verdict && run.by_promise == report::RunVerdict::kUnknown)
    print_remark("unknown: the run lacks a fault, a heal or a check that its other guarantees need");
  print_line(fmt::format("  report: {}", (run.folder / report::file_names::kReport).string()));
}

Result<compare::MeasuredRun> visit_backend(const compare::Backend& backend) {
  const Plan& plan = backend.run.plan;
  fmt::print("\n");
  print_line(fmt::format("{}: {} nodes, workload {}{}{}", backend.label, plan.nodes, plan.workload.name,
                         plan.plants.empty() ? "" : ", planted bugs ", fmt::join(plan.plants, " ")));
  const Result<std::filesystem::path> folder = run_backend(backend.run);
  if (!folder.ok()) return folder.error();
  Result<compare::MeasuredRun> run = compare::measure_run(*folder);
  if (!run.ok()) return Error{ErrorCode::kInternal, run.error().message};
  run->label = backend.label;
  print_backend(*run);
  CommandResult result = result_of(run->info, run->stored, run->folder);
  result.verdict = to_text(run->by_promise);
  result.exit_code = report::exit_code(run->by_promise);
  // JUnit would show a failure for a round that broke no guarantee.
  if (run->by_promise != run->stored.verdict) result.rounds.clear();
  record_result(std::move(result));
  return run;
}

std::string_view step_after_tour(int exit_code) {
  if (exit_code == kExitValid)
    return "open the report in a browser. To see a caught bug, run: ordeal tour crdt --plant C7 --env sim";
  if (exit_code == kExitInvalid)
    return "a backend broke its guarantee. Open its own report, which is named above";
  return "not every backend has a verdict. See above why, and run the tour again";
}

int play_tour(const compare::Tour& tour) {
  campaign::end_at_next_chance();
  std::vector<compare::MeasuredRun> runs;
  int worst = kExitValid;
  for (const compare::Backend& backend : tour.backends) {
    if (campaign::interrupted()) {
      print_error("tour", fmt::format("interrupted after {} of {} runs", runs.size(), tour.backends.size()));
      worst = worst_exit(worst, kExitUnknown);
      break;
    }
    Result<compare::MeasuredRun> run = visit_backend(backend);
    worst = worst_exit(
        worst, run.ok() ? report::exit_code(run->by_promise) : exit_with("tour", run.error(), Stage::kRun));
    if (!run.ok()) break;  // A set-up that fails would fail for every backend.
    runs.push_back(*std::move(run));
  }
  if (runs.empty()) return worst;
  const std::filesystem::path page = runs.back().folder / compare::kComparisonFile;
  const Status shown = show_comparison(compare::compare_runs(std::move(runs), tour.unavailable), page);
  worst = worst_exit(worst, exit_with("tour", shown, Stage::kRun));
  fmt::print("{}{}", verdict_line(report::verdict_of_exit(worst)), next_line(step_after_tour(worst)));
  return worst;
}

std::string usual_tour_environment() {
  const Status possible = env::try_private_namespaces();
  if (possible.ok()) return std::string(env::kDefaultPlace);
  print_line("This machine allows no namespaces, so the tour runs in the simulator.");
  print_remark(possible.error().message);
  return kSimulatedTour;
}

int tour_command(TourCommandOptions options) {
  const auto refuse = [](const Error& error) { return exit_with("tour", error, Stage::kBeforeRun); };
  if (options.environment.empty()) options.environment = usual_tour_environment();
  const bool is_simulated = options.environment == kSimulatedTour;
  env::Place place = *env::find_place(is_simulated ? env::kDefaultPlace : options.environment);
  if (place.configure != nullptr) place.configure(place, options.places, "", /*here=*/false);
  if (const Status fit = check_kubernetes_options(options.places, place, std::nullopt); !fit.ok())
    return refuse(fit.error());
  if (const Status fit = report::check_store_folder(options.common.store); !fit.ok())
    return refuse(fit.error());
  options.common.place = is_simulated ? nullptr : &place;
  options.tour.seed = options.seed ? *options.seed : campaign::draw_seed();
  const Result<compare::Tour> tour = compare::prepare_tour(options.tour, options.common);
  if (!tour.ok()) return refuse(tour.error());
  print_line(fmt::format("seed {}  tour of {}  environment {}, {}", options.tour.seed,
                         plural(tour->backends.size(), "run"), options.environment,
                         is_simulated ? "in virtual time" : "real processes on RocksDB"));
  print_location(place);
  print_warnings(place);
  for (const compare::UnavailableRound& round : tour->unavailable)
    print_line(fmt::format("not available: {}: {}", round.name, round.why));
  return play_tour(*tour);
}

}  // namespace

void add_tour_command(CLI::App& app, const std::vector<std::string>& argv, std::function<int()>& chosen) {
  CLI::App& command = *app.add_subcommand("tour",
                                          "Compare four built-in protocols under the same five faults. With "
                                          "--env local, it takes about two minutes.");
  const auto options = std::make_shared<TourCommandOptions>();
  options->common.argv = argv;
  add_value(command, "protocols", "NAME", options->tour.protocols,
            "Run only these protocols. Default: each that has a plan named tour/NAME in `ordeal list plans`.")
      ->delimiter(',');
  add_value(command, "--env", "NAME", options->environment,
            "Run the nodes in this environment: local, docker, k8s or sim. Default: local, or sim if this "
            "machine allows no namespaces.")
      ->check(one_of({"local", "docker", "k8s", kSimulatedTour}));
  add_number(command, "--seed", {0}, options->seed,
             "Seed all random choices. Default: a random seed, which is printed.");
  add_value(command, "--plant", "ID", options->tour.plants,
            "Switch on a protocol's planted bug, such as C7. See `ordeal list bugs`. May be repeated.")
      ->allow_extra_args(false);
  add_text(command, "--store", "FOLDER", options->common.store,
           "Save the runs and their comparison in this folder. Default: store.");
  add_kubernetes_options(command, options->places);
  command.footer("Each protocol is judged by its own guarantee. See docs/guides/tour.md.\n" +
                 command.get_footer());
  command.callback([options, &chosen] { chosen = [options] { return tour_command(*options); }; });
}

}  // namespace ordeal::cli
