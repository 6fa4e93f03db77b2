// The commands that test nothing: `ordeal doctor`, `ordeal init` and `ordeal player`.

#include "common/byte_text.h"
#include "common/shell_word.h"
#include "common/user_text.h"
#include "controller/campaign/exit_code.h"
#include "controller/campaign/new_system.h"
#include "controller/campaign/play_run.h"
#include "controller/env/doctor.h"
#include "controller/env/places.h"
#include "controller/report/encode.h"
#include "controller/report/page.h"
#include "tools/cli/commands.h"
#include "tools/cli/kubernetes.h"
#include "tools/cli/numbers.h"
#include "tools/cli/results.h"
#include "tools/cli/ssh_options.h"

#include <fmt/format.h>

#include <fmt/ranges.h>
#include <algorithm>
#include <climits>
#include <filesystem>
#include <memory>
#include <vector>

namespace ordeal::cli {
namespace {

/// Where runs will write: the store, or what is there of its path.
std::string existing_folder(const std::string& store) {
  std::filesystem::path path = std::filesystem::absolute(store);
  while (!path.empty() && !std::filesystem::is_directory(path) && path != path.root_path())
    path = path.parent_path();
  return path;
}

struct PlayerOptions {
  std::string run = "store/latest";
  std::optional<double> from_seconds;
};

int player_command(const PlayerOptions& options) {
  constexpr double kSecondsMax = 1e9;  // fits a Duration, and is after the end of any run
  std::optional<Duration> from;
  if (options.from_seconds)
    from = Duration(static_cast<std::int64_t>(std::min(*options.from_seconds, kSecondsMax) * 1e9));
  const std::filesystem::path run(options.run);
  if (const Status written = campaign::play_stored_run(run, from); !written.ok())
    return exit_with("player", written, Stage::kRun);
  fmt::print("player: {}\n", printable((run / report::kPlayerFile).string()));
  return kExitValid;
}

int init_application(const std::string& folder, const std::string& from) {
  const Result<campaign::NewApplication> made = campaign::write_application(folder, from);
  if (!made.ok()) return exit_with("init", made.error(), Stage::kBeforeRun);
  const std::string word = shell_word(terminal_text(folder, PATH_MAX));
  fmt::print(
      "Wrote {}/system.yaml. Ordeal will send GET {} to {}. If that guess is wrong, change the file.\n", word,
      terminal_text(made->request), made->entry);
  if (!made->is_port_known)
    fmt::print(
        "Your files name no port at which {} may speak HTTP, so check `entry` and `port`. A component that "
        "speaks "
        "another protocol needs a `write` command.\n",
        made->entry);
  if (!made->other_entries.empty())
    fmt::print("Other components that may take requests: {}.\n", fmt::join(made->other_entries, ", "));
  if (!made->left_out.empty())
    fmt::print(
        "The test leaves out {}, because a private copy has no access to the machine or the cluster. To see "
        "the "
        "reasons, remove `leave_out` and try --dry-run.\n",
        terminal_text(fmt::format("{}", fmt::join(made->left_out, ", ")), PATH_MAX));
  if (!made->refusal.empty()) fmt::print("\n{}.\n", made->refusal);
  fmt::print(
      "\n    ordeal run --system {}{}\n", word,
      made->environment == "k8s" ? " --image IMAGE    # see `ordeal image --help`" : " --time-limit 30");
  return kExitValid;
}

/// 0 when everything that `ordeal run` needs is there, else 2.
int doctor_command(const std::string& store) {
  int code = kExitValid;
  std::vector<env::DoctorCheck> checks =
      env::examine_machine({.programs = "", .data_directory = existing_folder(store)});
  for (const env::Place& place : env::places()) {
    if (place.look_for != nullptr) checks.push_back(place.look_for());
  }
  for (const env::DoctorCheck& check : checks) {
    const bool required = check.need == env::Need::kRequired;
    const char* mark = check.ok ? "ok" : required ? "MISSING" : "no";
    fmt::print("{:<8} {:<28} {}\n", mark, check.name, check.found);
    if (!check.remedy.empty()) fmt::print("{:<8} {:<28} -> {}\n", "", "", check.remedy);
    if (!check.ok && required) code = kExitUnknown;
  }
  fmt::print("{}\n", code == kExitValid
                         ? "`ordeal run` can work here."
                         : "`ordeal run` cannot work here yet. Fix the lines that are marked MISSING.");
  return code;
}

/// Removes what killed runs have left outside of the store, and says what. 0, or 255 when something stays.
int clean_command() {
  int code = kExitValid;
  for (const env::Place& place : env::places()) {
    if (place.clean == nullptr) continue;
    const Result<std::vector<std::string>> removed = place.clean();
    if (!removed.ok()) {
      // A place that is not there holds nothing.
      const bool absent = removed.error().code == ErrorCode::kUnsupported;
      fmt::print("{}: {}\n", place.name, removed.error().message);
      if (!absent) code = kExitInternal;
      continue;
    }
    for (const std::string& what : *removed) fmt::print("{}: removed {}\n", place.name, what);
    if (removed->empty()) fmt::print("{}: nothing was left\n", place.name);
  }
  return code;
}

int init_command(const std::string& folder, const std::string& from, const std::string& like) {
  if (!from.empty()) return init_application(folder, from);
  if (const Status written = campaign::write_starter(folder, like); !written.ok())
    return exit_with("init", written, Stage::kNoRun);
  if (!like.empty()) {
    fmt::print(
        "Wrote {0}/system.yaml, which tests one server with the included client {1}.\n"
        "Run it as it is. Then change `node` to start your own servers.\n\n"
        "    ordeal run --system {0}\n",
        shell_word(terminal_text(folder, PATH_MAX)), like);
    return kExitValid;
  }
  fmt::print(
      "Wrote a small system to {0}. Its system.yaml says what to change.\n"
      "Test it with a built-in workload, and then with its own workload, checker and fault:\n\n"
      "    ordeal run --system {0} --time-limit 20\n"
      "    ordeal run --system {0} --time-limit 20 --workload seats --nemesis kill,read-only\n",
      shell_word(terminal_text(folder, PATH_MAX)));
  return kExitValid;
}

struct DoctorOptions {
  std::string store = "store";
  bool clean = false;
  env::k8s::Settings cluster;
  env::PlaceSettings hosts;
};

}  // namespace

void add_doctor_command(CLI::App& app, std::function<int()>& chosen) {
  CLI::App& command = *app.add_subcommand("doctor",
                                          "Check this machine, and say what to install. It looks for "
                                          "Docker's socket and a kubeconfig, but connects to neither.");
  const auto options = std::make_shared<DoctorOptions>();
  add_text(command, "--store", "FOLDER", options->store,
           "Measure the disk that holds this folder. Default: store.");
  CLI::Option* cleans =
      command.add_flag("--clean", options->clean,
                       "Skip the checks, and remove whatever killed runs left behind. "
                       "To clean up on Kubernetes, add --namespace. To clean up over SSH, add --hosts.");
  const std::vector<CLI::Option*> of_ssh = add_ssh_options(command, options->hosts);
  for (CLI::Option* option : of_ssh) option->needs(cleans);
  for (CLI::Option* option : add_namespace_options(command, options->cluster)) {
    option->needs(cleans);
    for (CLI::Option* other : of_ssh) option->excludes(other);
  }
  command.footer(
      "The Kubernetes and SSH flags need --clean.\n"
      "Exit codes: 0 ready or cleaned up, 2 something is missing, 254 bad arguments, 255 cleanup failed.");
  command.callback([options, &chosen] {
    chosen = [options] {
      if (has_ssh_options(options->hosts)) return clean_hosts_command(options->hosts);
      if (options->cluster != env::k8s::Settings()) return clean_namespace_command(options->cluster);
      return options->clean ? clean_command() : doctor_command(options->store);
    };
  });
}

void add_init_command(CLI::App& app, std::function<int()>& chosen) {
  CLI::App& command = *app.add_subcommand(
      "init", "Create a system: one for your application or database, or a small working template.");
  const auto folder = std::make_shared<std::string>();
  const auto from = std::make_shared<std::string>();
  const auto like = std::make_shared<std::string>();
  command.add_option("FOLDER", *folder, "Create the system in this folder, which must be new or empty.")
      ->required()
      ->check(not_empty());
  add_text(command, "--from", "PATH", *from,
           "Test the application that this compose file, Helm chart or folder of manifests describes.");
  add_text(command, "--like", "CLIENT", *like,
           "Test a database with an included client: etcd, mongodb, mysql (also for MariaDB), postgresql, "
           "redis or s3.");
  command.get_option("--like")->excludes("--from");
  command.footer("Exit codes: 0 created, 254 bad arguments or an unusable folder, 255 internal error.");
  command.callback([=, &chosen] { chosen = [=] { return init_command(*folder, *from, *like); }; });
}

void add_player_command(CLI::App& app, std::function<int()>& chosen) {
  CLI::App* command = app.add_subcommand("player", "Write the step-by-step player of a stored run again.");
  const auto options = std::make_shared<PlayerOptions>();
  add_value(*command, "run", "FOLDER", options->run,
            "Use this simulated run or Maelstrom run. Default: store/latest.");
  command
      ->add_option("--from", options->from_seconds,
                   "Begin at this time of the run. Default: before the violation, or else the first fault.")
      ->type_name("SECONDS")
      ->transform(seconds_from(0));
  command->callback([options, &chosen] { chosen = [options] { return player_command(*options); }; });
}

}  // namespace ordeal::cli
