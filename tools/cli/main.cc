// The `ordeal` program: parses the command line and calls one command.

#include "controller/campaign/exit_code.h"
#include "controller/campaign/guest/init.h"
#include "controller/env/docker/own_container.h"
#include "controller/env/k8s/api/pod_exec.h"
#include "controller/env/k8s/objects/build_check.h"
#include "controller/env/k8s/objects/manifests.h"
#include "controller/systems/commands/command_client.h"
#include "controller/systems/holder_process.h"
#include "controller/systems/http/http_command.h"
#include "os/version.h"
#include "tools/cli/command_line.h"
#include "tools/cli/commands.h"
#include "tools/cli/compare_command.h"
#include "tools/cli/completion.h"
#include "tools/cli/experiment_command.h"
#include "tools/cli/kubernetes.h"
#include "tools/cli/learn_command.h"
#include "tools/cli/merge_command.h"
#include "tools/cli/results.h"
#include "tools/cli/shard_printer.h"
#include "tools/shards/shard_pod.h"

#include <fmt/format.h>
#include <CLI/CLI.hpp>

#include <csignal>
#include <cstdio>
#include <functional>
#include <memory>
#include <optional>
#include <string>

namespace ordeal::cli {
namespace {

void add_learn_command(CLI::App& app, std::function<int()>& chosen) {
  CLI::App& command =
      *app.add_subcommand("learn", "Take a course in testing distributed systems, or grade one.");
  const auto options = std::make_shared<LearnCommandOptions>();
  add_learn_options(command, *options);
  options->version = os::version();
  command.callback([options, &chosen] { chosen = [options] { return learn_command(*options); }; });
}

/// Only a run starts these commands, so the help does not list them. Gives no exit code for any other
/// command.
std::optional<int> run_hidden_command(int argc, char** argv) {
  if (argc == 2 && std::string(argv[1]) == env::kHolderCommand)
    return exit_with("holder", env::run_holder(fileno(stdin)), Stage::kRun);
  if (argc >= 2 && std::string(argv[1]) == http_system::kCommand)
    return exit_with(http_system::kCommand, http_system::run_program({argv + 2, argv + argc}), Stage::kNoRun);
  if (argc == 3 && std::string(argv[1]) == commands::kClientCommand)
    return exit_with(commands::kClientCommand, commands::run_client(argv[2]), Stage::kNoRun);
  if (argc == 4 && std::string(argv[1]) == env::docker::kReapCommand)
    return exit_with(env::docker::kReapCommand, env::docker::reap_run(argv[2], argv[3]), Stage::kRun);
  if (argc == 2 && std::string(argv[1]) == campaign::kGuestCommand)
    return exit_with(campaign::kGuestCommand, campaign::be_guest_init(), Stage::kRun);
  if (argc == 2 && std::string(argv[1]) == env::k8s::kJobStoreCommand) return job_store_command();
  if (argc == 3 && std::string(argv[1]) == env::k8s::kBuildCommand)
    return std::string(argv[2]) == os::version_and_commit() ? kExitValid : kExitArguments;
  if (argc > 1 && std::string(argv[1]) == env::k8s::kPodExecCommand) {
    const Result<int> code = env::k8s::run_pod_exec({argv + 2, argv + argc});
    return code.ok() ? *code : exit_with(env::k8s::kPodExecCommand, code.error(), Stage::kNoRun);
  }
  if (argc > 1 && std::string(argv[1]) == shards::kShardPodCommand) {
    ShardPrinter printer;
    const Result<int> code = shards::shard_pod_command({argv + 2, argv + argc}, printer);
    return code.ok() ? *code : exit_with(shards::kShardPodCommand, code.error(), Stage::kRun);
  }
  return std::nullopt;
}

int run_program(int argc, char** argv) {
  if (const std::optional<int> code = run_hidden_command(argc, argv)) return *code;
  CLI::App app(
      "Test a distributed system by injecting faults and checking its history for consistency violations.",
      "ordeal");
  app.set_version_flag("--version", std::string("ordeal ") + os::version_and_commit())
      ->description("Print the version and the commit, and exit.");
  app.require_subcommand(1);
  app.footer(
      "Exit codes: 0 valid, 1 invalid, 2 unknown or vacuous, 254 bad arguments or input,\n"
      "255 internal error or something missing on this machine.");
  const std::vector<std::string> words(argv, argv + argc);
  std::function<int()> chosen;
  add_run_command(app, words, chosen);
  add_tour_command(app, words, chosen);
  add_compare_command(app, chosen);
  add_search_command(app, words, chosen);
  add_races_command(app, words, chosen);
  add_replay_command(app, chosen);
  add_shrink_command(app, words, chosen);
  add_export_command(app, chosen);
  add_sim_command(app, words, chosen);
  add_player_command(app, chosen);
  add_check_command(app, chosen);
  add_convert_command(app, chosen);
  add_experiment_commands(app, words, chosen);
  add_merge_command(app, chosen);
  add_maelstrom_command(app, words, chosen);
  add_init_command(app, chosen);
  add_list_command(app, chosen);
  add_doctor_command(app, chosen);
  add_serve_command(app, chosen);
  add_image_command(app, chosen);
  add_learn_command(app, chosen);
  // The commands have inherited the exit codes by now. The rest is only for `ordeal --help`.
  app.footer(app.get_footer() +
             "\n\nRun `ordeal help COMMAND` for a command's flags. To begin, read docs/getting-started.md.");
  ResultOptions results;
  finish_options(app, results);
  if (argc > 1 && std::string(argv[1]) == kCompleteCommand) {
    fmt::print("{}", completions(app, {argv + 2, argv + argc}));
    return kExitValid;
  }
  try {
    parse_words(app, words_after_program(words));
  } catch (const CLI::ParseError& error) {
    return explain_parse_error(app, error);
  }
  return run_with_results(app.get_subcommands().front()->get_name(), results, chosen);
}

}  // namespace
}  // namespace ordeal::cli

int main(int argc, char** argv) {
  // Some shells and supervisors start programs with SIGCHLD ignored: then no child can be waited for.
  std::signal(SIGCHLD, SIG_DFL);
  try {
    const int code = ordeal::cli::run_program(argc, argv);
    if (std::fflush(stdout) == 0 && std::ferror(stdout) == 0) return code;
    fmt::print(
        stderr,
        "ordeal: could not write to standard output. Is the disk full? The exit code would have been {}.\n",
        code);
    return ordeal::kExitInternal;
  } catch (const std::exception& error) {
    std::fprintf(stderr, "ordeal: internal error: %s\n", error.what());  // fmt::print may throw again
    return ordeal::kExitInternal;
  }
}
