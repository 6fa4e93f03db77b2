// The `ordeal` program: parses the command line and calls one command.

#include "controller/campaign/exit_code.h"
#include "controller/campaign/guest/init.h"
#include "controller/cli/check_command.h"
#include "controller/cli/command_line.h"
#include "controller/cli/commands.h"
#include "controller/cli/completion.h"
#include "controller/cli/experiment_command.h"
#include "controller/cli/kubernetes.h"
#include "controller/cli/learn_command.h"
#include "controller/cli/merge_command.h"
#include "controller/cli/numbers.h"
#include "controller/cli/results.h"
#include "controller/cli/run_command.h"
#include "controller/cli/sim_command.h"
#include "controller/cli/small_commands.h"
#include "controller/cli/ssh_options.h"
#include "controller/env/docker/own_container.h"
#include "controller/env/k8s/manifests.h"
#include "controller/shards/shard_pod.h"
#include "controller/systems/commands/command_client.h"
#include "controller/systems/holder_process.h"
#include "controller/systems/http/http_command.h"
#include "os/version.h"

#include <fmt/format.h>
#include <fmt/ranges.h>
#include <CLI/CLI.hpp>

#include <csignal>
#include <cstdio>
#include <filesystem>
#include <functional>
#include <string>

namespace ordeal::cli {
namespace {

/// Adds every command; the chosen one leaves what is to be done in `chosen`.
struct Commands {
  RunCommandOptions run;
  CheckCommandOptions check;
  ConvertCommandOptions convert;
  SimCommandOptions sim;
  ImageCommandOptions image;
  LearnCommandOptions learn;
  std::string store = "store";
  bool clean = false;
  env::k8s::Settings to_clean;
  env::PlaceSettings hosts_to_clean;
  std::string topic;
  std::string application;
  std::string new_folder;
  std::function<int()> chosen;

  void add_run(CLI::App& app, int argc, char** argv) {
    CLI::App* command =
        app.add_subcommand("run",
                           "Run a test on real processes. The default plan tests five built-in "
                           "nodes for 60 seconds, with partitions, kills and pauses.");
    add_run_options(*command, run);
    run.argv.assign(argv, argv + argc);
    add_plan_word(*command);
    command->callback([this, command] {
      take_plan_word(*command, run.plan);
      chosen = [this] { return run_command(run); };
    });
  }

  void add_check(CLI::App& app) {
    CLI::App* command = app.add_subcommand("check", "Check a recorded history against a consistency model.");
    add_check_options(*command, check);
    command->callback([this] { chosen = [this] { return check_command(check); }; });
  }

  void add_convert(CLI::App& app) {
    CLI::App* command = app.add_subcommand("convert", "Convert a history to another tool's format.");
    add_convert_options(*command, convert);
    command->footer("Exit codes: 0 converted, 254 bad arguments or input, 255 internal error.");
    command->callback([this] { chosen = [this] { return convert_command(convert); }; });
  }

  void add_sim(CLI::App& app) {
    CLI::App* command = app.add_subcommand("sim",
                                           "Run a test in the deterministic simulator, for one seed or a "
                                           "range. Without --plan, each seed generates a random plan.");
    add_sim_options(*command, sim);
    sim.argv = run.argv;
    add_plan_word(*command);
    command->callback([this, command] {
      take_plan_word(*command, sim.plan);
      chosen = [this] { return sim_command(sim); };
    });
  }

  void add_init(CLI::App& app) {
    CLI::App* command =
        app.add_subcommand("init", "Create a system: one for your application, or a small working template.");
    command->add_option("FOLDER", new_folder, "Create the system in this folder, which must be new or empty.")
        ->required()
        ->check(not_empty());
    add_text(*command, "--from", "PATH", application,
             "Test the application that this compose file, Helm chart or folder of manifests describes.");
    command->footer("Exit codes: 0 created, 254 bad arguments or an unusable folder, 255 internal error.");
    command->callback([this] { chosen = [this] { return init_command(new_folder, application); }; });
  }

  void add_list(CLI::App& app) {
    CLI::App* command = app.add_subcommand("list", "List the available faults, models, workloads and more.");
    command->add_option("topic", topic, "List the entries of this topic. Default: list the topics.")
        ->check(one_of(list_topics()));
    command->footer(fmt::format("Topics: {}", fmt::join(list_topics(), ", ")));
    command->callback([this] {
      chosen = [this] {
        fmt::print("{}", topic.empty() ? topics_text() : list_text(topic));
        return kExitValid;
      };
    });
  }

  void add_doctor(CLI::App& app) {
    CLI::App* command = app.add_subcommand("doctor",
                                           "Check this machine, and say what to install. It looks for "
                                           "Docker's socket and a kubeconfig, but connects to neither.");
    add_text(*command, "--store", "FOLDER", store,
             "Measure the disk that holds this folder. Default: store.");
    CLI::Option* cleans =
        command->add_flag("--clean", clean,
                          "Skip the checks, and remove whatever killed runs left behind. "
                          "To clean up on Kubernetes, add --namespace. To clean up over SSH, add --hosts.");
    const std::vector<CLI::Option*> of_ssh = add_ssh_options(*command, hosts_to_clean);
    for (CLI::Option* option : of_ssh) option->needs(cleans);
    for (CLI::Option* option : add_namespace_options(*command, to_clean)) {
      option->needs(cleans);
      for (CLI::Option* other : of_ssh) option->excludes(other);
    }
    command->footer(
        "The Kubernetes and SSH flags need --clean.\n"
        "Exit codes: 0 ready or cleaned up, 2 something is missing, 254 bad arguments, 255 cleanup failed.");
    command->callback([this] {
      chosen = [this] {
        if (has_ssh_options(hosts_to_clean)) return clean_hosts_command(hosts_to_clean);
        if (to_clean != env::k8s::Settings()) return clean_namespace_command(to_clean);
        return clean ? clean_command() : doctor_command(store);
      };
    });
  }

  void add_image(CLI::App& app) {
    CLI::App* command = app.add_subcommand(
        "image", "Pack Ordeal's programs into a container image for Kubernetes. It does not need Docker.");
    add_image_options(*command, image);
    command->callback([this] { chosen = [this] { return image_command(image); }; });
  }

  void add_learn(CLI::App& app) {
    CLI::App* command =
        app.add_subcommand("learn", "Take a course in testing distributed systems, or grade one.");
    add_learn_options(*command, learn);
    learn.version = os::version();
    command->callback([this] { chosen = [this] { return learn_command(learn); }; });
  }
};

int run_program(int argc, char** argv) {
  // Only a run starts these, so the help does not list them.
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
  if (argc > 1 && std::string(argv[1]) == shards::kShardPodCommand) {
    ShardPrinter printer;
    const Result<int> code = shards::shard_pod_command({argv + 2, argv + argc}, printer);
    return code.ok() ? *code : exit_with(shards::kShardPodCommand, code.error(), Stage::kRun);
  }
  CLI::App app(
      "Test a distributed system by injecting faults and checking its history for consistency violations.",
      "ordeal");
  app.set_version_flag("--version", std::string("ordeal ") + os::version_and_commit())
      ->description("Print the version and the commit, and exit.");
  app.require_subcommand(1);
  app.footer(
      "Exit codes: 0 valid, 1 invalid, 2 unknown or vacuous, 254 bad arguments or input,\n"
      "255 internal error or something missing on this machine.");
  Commands commands;
  commands.add_run(app, argc, argv);
  add_search_command(app, commands.run.argv, commands.chosen);
  add_replay_command(app, commands.chosen);
  add_shrink_command(app, commands.run.argv, commands.chosen);
  add_export_command(app, commands.chosen);
  commands.add_sim(app);
  add_player_command(app, commands.chosen);
  commands.add_check(app);
  commands.add_convert(app);
  add_experiment_commands(app, commands.run.argv, commands.chosen);
  add_merge_command(app, commands.chosen);
  add_maelstrom_command(app, commands.run.argv, commands.chosen);
  commands.add_init(app);
  commands.add_list(app);
  commands.add_doctor(app);
  add_serve_command(app, commands.chosen);
  commands.add_image(app);
  commands.add_learn(app);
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
    parse_words(app, words_after_program(commands.run.argv));
  } catch (const CLI::ParseError& error) {
    return explain_parse_error(app, error);
  }
  return run_with_results(app.get_subcommands().front()->get_name(), results, commands.chosen);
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
