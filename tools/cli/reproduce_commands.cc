// `ordeal shrink` and `ordeal export`.

#include "common/shell_word.h"
#include "common/user_text.h"
#include "controller/campaign/interrupt.h"
#include "controller/campaign/make_plan.h"
#include "controller/campaign/shipped_files.h"
#include "controller/env/places.h"
#include "controller/plan/system_kind.h"
#include "controller/report/encode.h"
#include "controller/store/store.h"
#include "tools/cli/commands.h"
#include "tools/cli/confirmation.h"
#include "tools/cli/kubernetes.h"
#include "tools/cli/numbers.h"
#include "tools/cli/results.h"
#include "tools/cli/ssh_options.h"
#include "tools/cli/terminal.h"
#include "tools/reproduce/export.h"

#include <fmt/format.h>
#include <fmt/ranges.h>
#include <unistd.h>

#include <memory>

namespace ordeal::cli {
namespace {

namespace fs = std::filesystem;

struct ShrinkFlags {
  std::string run;
  campaign::PlanOptions plan;
  env::PlaceSettings places;
  double seconds = 1800;
  std::uint32_t runs = 5;
  bool yes = false;
  std::vector<std::string> argv;
};

/// A run may come from somebody else, so its machines and clusters count only if the user names them again.
Result<env::Place> place_of(const reproduce::FailedRun& run, ShrinkFlags& flags) {
  if (run.is_attached())
    return invalid_argument(
        "this run was attached, and shrinking needs a fresh cluster for each of its runs. Repeat the failure "
        "without --attach, or export it as it is");
  const env::Place* known = env::find_place(run.info.environment);
  if (known == nullptr || system_kind(run.plan).runs_on_pipes)
    return invalid_argument(
        "this run was not on real nodes. To shrink a simulated one, repeat its `ordeal sim` command with "
        "`--shrink FILE`");
  const std::vector<std::string>& repeat = run.info.repeat;
  const auto environment = std::ranges::find(repeat, run.info.environment);
  const std::vector<std::string> its_flags(environment + (environment == repeat.end() ? 0 : 1), repeat.end());
  const auto is_given = [&](const std::string& word) {
    return std::ranges::any_of(its_flags, [&](const std::string& flag) {
      return flag.starts_with("--") && word.starts_with(flag.substr(0, flag.find('=')));
    });
  };
  if (!its_flags.empty() && std::ranges::none_of(flags.argv, is_given))
    return invalid_argument(fmt::format("say where the nodes are to run. The run had: {}",
                                        terminal_text(report::command_words(its_flags), 1000)));
  env::Place place = *known;
  if (place.configure != nullptr) place.configure(place, flags.places, "", /*here=*/true);
  Status status = check_kubernetes_options(flags.places, place, std::nullopt);
  if (status.ok()) status = check_ssh_options(flags.places, place);
  if (status.ok() && place.check_reach) status = place.check_reach();
  return status.ok() ? Result<env::Place>(place) : status.error();
}

Result<campaign::CampaignOptions> load_run(const reproduce::FailedRun& run, const env::Place& place,
                                           ShrinkFlags& flags) {
  flags.plan.plan_file = run.directory / report::file_names::kPlanExecuted;
  // --system replaces the plan's options too.
  for (const auto& [name, value] : run.plan.system.options)
    flags.plan.settings.insert(flags.plan.settings.begin(), fmt::format("{}={}", name, value));
  const Result<campaign::MadePlan> made = campaign::make_plan(flags.plan);
  if (!made.ok()) return made.error();
  campaign::CampaignOptions loaded;
  loaded.plan = made->plan;
  loaded.system = made->system;
  loaded.place = &place;
  loaded.argv = flags.argv;
  print_location(place);
  // Before load_system, which runs the commands of `needs`.
  if (system_kind(loaded.plan).has_folder)
    print_line("note: this runs the programs in " + loaded.plan.system.folder);
  const Result<std::vector<std::string>> hosts =
      place.nodes_of ? place.nodes_of("") : std::vector<std::string>();
  if (!hosts.ok()) return hosts.error();
  if (!hosts->empty() && hosts->size() != loaded.plan.nodes)
    return invalid_argument(
        fmt::format("the run had {}. Give --hosts as many machines", plural(loaded.plan.nodes, "node")));
  Plan asked = loaded.plan;
  asked.time_limit = milliseconds(static_cast<std::int64_t>(flags.seconds * 1000));
  Status status =
      hosts->empty() || flags.yes ? Status() : confirm_attach(place, asked, {"", "", *hosts}, STDIN_FILENO);
  if (status.ok()) status = campaign::load_system(loaded);
  return status.ok() ? Result<campaign::CampaignOptions>(loaded) : status.error();
}

int shrink_command(ShrinkFlags flags) {
  flags.seconds = std::min(flags.seconds, 1e8);
  const Result<reproduce::FailedRun> run = reproduce::read_failed_run(flags.run);
  const Result<env::Place> place = run.ok() ? place_of(*run, flags) : run.error();
  const Result<campaign::CampaignOptions> loaded = place.ok() ? load_run(*run, *place, flags) : place.error();
  if (!loaded.ok()) return exit_with("shrink", loaded.error(), Stage::kBeforeRun);
  fmt::print("{}", fit_output(printable(run->verdict.headline.text) + "\n", 0));
  print_line(
      fmt::format("shrinking {}. Ctrl-C keeps the best plan so far", plural(run->faults.size(), "fault")));
  campaign::end_at_next_chance();
  const auto result = reproduce::shrink_run(
      *run, *loaded, {milliseconds(static_cast<std::int64_t>(flags.seconds * 1000)), flags.runs, print_line});
  if (!result.ok()) return exit_with("shrink", result.error(), Stage::kBeforeRun);
  const std::string export_it = "ordeal export " + shell_word(run->directory.string());
  if (!*result) {
    fmt::print("\nNo plan has repeated the failure.\n{}",
               next_line("if it was stopped, the same command continues. To report the run as it is: " +
                         printable(export_it)));
    return kExitUnknown;
  }
  const reproduce::ShrinkResult& shrunk = **result;
  std::string steps;
  for (std::size_t i = 0; i < shrunk.steps.size(); ++i)
    steps += fmt::format("  {}) {}\n", i + 1, shrunk.steps[i]);
  fmt::print("\n{}",
             fit_output(printable(fmt::format(
                            "{}\n{}The plan has {}{}, and {}.\n", shrunk.sentence, steps,
                            plural(shrunk.faults, "fault"),
                            shrunk.repeat == 1 ? "" : fmt::format(", injected up to {} times", shrunk.repeat),
                            shrunk.rate_text())),
                        0));
  print_line("plan: " +
             (run->directory / reproduce::kShrunkFolder / report::file_names::kPlanGiven).string());
  if (place->is_guest)
    print_line("replay: ordeal replay " + shell_word(shrunk.example_in(run->directory).string()));
  print_line("next: " + (shrunk.is_finished
                             ? export_it
                             : "it was stopped early, and the same command continues. Or run " + export_it));
  return kExitValid;
}

int export_command(const std::string& path, std::string output, const std::vector<std::string>& kinds,
                   const std::string& system, bool verify) {
  reproduce::ExportOptions options{{}, verify, print_line};
  for (std::size_t i = 0; i < reproduce::kPrivateNames.size(); ++i) {
    if (std::ranges::count(kinds, reproduce::kPrivateNames.at(i)) > 0)
      options.with.insert(static_cast<reproduce::Private>(i));
  }
  if (verify) campaign::end_at_next_chance();
  Result<reproduce::FailedRun> run = reproduce::read_failed_run(path);
  if (run.ok() && !system.empty()) run->info.system_folder = fs::absolute(system).lexically_normal();
  if (run.ok() && output.empty()) output = report::directory_name(run->info.protocol) + "-bug";
  const Result<reproduce::Contents> contents =
      run.ok() ? reproduce::export_run(*std::move(run), output, options) : run.error();
  if (!contents.ok()) return exit_with("export", contents.error(), Stage::kNoRun);
  for (const std::string& file : contents->included) print_line("included: " + file);
  for (const std::string& what : contents->left_out) print_line("left out: " + what);
  for (const std::string& what : contents->missing) print_line("the receiver must supply: " + what);
  for (const std::string& note : contents->notes) print_line("note: " + note);
  if (verify) print_line("result: " + contents->verification.text);
  print_line("text: " + (fs::path(output) / reproduce::kIssueFile).string());
  fmt::print(
      "{}",
      next_line("nothing was sent. Read the folder before you send it, because masks can miss a secret"));
  return !verify || contents->verification.is_shown ? kExitValid : kExitUnknown;
}

}  // namespace

void add_shrink_command(CLI::App& app, const std::vector<std::string>& argv, std::function<int()>& chosen) {
  CLI::App& command = *app.add_subcommand("shrink",
                                          "Find the fewest faults that repeat the failure of a run on real "
                                          "nodes. It runs the programs in the run's folder.");
  const auto flags = std::make_shared<ShrinkFlags>();
  flags->argv = argv;
  command.add_option("RUN", flags->run, "Shrink the invalid run in this folder, such as store/latest.")
      ->required()
      ->check(not_empty());
  add_value(command, "--for", "TIME", flags->seconds,
            "Start new runs for at most this long. The same command continues. Default: 30m.")
      ->transform(seconds_from(0, true));
  add_number(command, "--runs", {2, 1000}, flags->runs,
             "Measure the failure rate in N runs, and the control in half as many. Default: 5.");
  add_value(command, "--system", "SYSTEM", flags->plan.system,
            "Use this folder in place of the run's copy, which lacks ignored files and secrets.")
      ->transform(found_by(campaign::find_system));
  add_value(command, "--set", "KEY=VALUE", flags->plan.settings,
            "Set an option of the system, such as a secret. May be repeated.")
      ->allow_extra_args(false);
  command.add_flag("-y,--yes", flags->yes, "Do not ask for confirmation with --hosts.");
  add_kubernetes_options(command, flags->places);
  add_ssh_options(command, flags->places);
  command.footer(
      "Exit codes: 0 a plan repeats the failure, 2 none does, 254 bad arguments,\n255 internal error or "
      "something missing on this machine. See docs/guides/report-a-bug.md.");
  command.callback([flags, &chosen] { chosen = [flags] { return shrink_command(*flags); }; });
}

void add_export_command(CLI::App& app, std::function<int()>& chosen) {
  CLI::App& command =
      *app.add_subcommand("export", "Write a bug report for an invalid run into a folder. Nothing is sent.");
  const auto flags =
      std::make_shared<std::tuple<std::string, std::string, std::vector<std::string>, std::string, bool>>();
  auto& [run, output, with, system, verify] = *flags;
  command.add_option("RUN", run, "Export the invalid run in this folder, such as store/latest.")
      ->required()
      ->check(not_empty());
  add_text(command, "-o,--output", "FOLDER", output,
           "Write to this folder, which must be new or empty. Default: SYSTEM-bug.");
  add_value(command, "--with", "KIND", with,
            "Also include this private kind: env, application, data, commands, files, logs, replies or rows. "
            "May be repeated.")
      ->check(one_of({reproduce::kPrivateNames.begin(), reproduce::kPrivateNames.end()}))
      ->allow_extra_args(false);
  add_value(command, "--system", "SYSTEM", system,
            "Look for the system's private files in this folder. Default: the one that the run used.")
      ->transform(found_by(campaign::find_system));
  command.add_flag("--verify", verify,
                   "Run the report's script with and without its faults, and put the result at the top of "
                   "the text. This runs the programs in the run's folder.");
  command.footer(
      "Exit codes: 0 exported, 2 exported but --verify did not confirm the bug,\n254 bad arguments or input, "
      "255 internal error. See "
      "docs/guides/report-a-bug.md.");
  command.callback([flags, &chosen] { chosen = [flags] { return std::apply(export_command, *flags); }; });
}

}  // namespace ordeal::cli
