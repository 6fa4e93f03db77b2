// The `ordeal` program: parses the command line and calls one command.

#include "controller/cli/check_command.h"
#include "controller/cli/command_line.h"
#include "controller/cli/convert_command.h"
#include "controller/cli/doctor_command.h"
#include "controller/cli/exit_code.h"
#include "controller/cli/experiment_command.h"
#include "controller/cli/kubernetes.h"
#include "controller/cli/learn_command.h"
#include "controller/cli/list_command.h"
#include "controller/cli/maelstrom_command.h"
#include "controller/cli/numbers.h"
#include "controller/cli/results.h"
#include "controller/cli/run_command.h"
#include "controller/cli/sim_command.h"
#include "controller/serve/serve.h"
#include "controller/systems/holder_process.h"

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

int serve_command(const report::ServeOptions& options) {
  const Status status = report::serve(options, [&](const std::string& url) {
    fmt::print("serving the store at {} (end with Ctrl-C)\n", url);
    if (std::error_code ignored; !std::filesystem::exists(options.store, ignored))
      fmt::print("there is no {} yet: `ordeal run --store {}` makes it\n", options.store.string(),
                 options.store.string());
    std::fflush(stdout);
  });
  if (status.ok()) return kExitValid;
  print_error("serve", status.error().message);
  return status.error().code == ErrorCode::kInvalidArgument ? kExitArguments : kExitInternal;
}

int holder_command() {
  const Status status = env::run_holder(fileno(stdin));
  if (status.ok()) return kExitValid;
  print_error("holder", status.error().message);
  return status.error().code == ErrorCode::kInvalidArgument ? kExitArguments : kExitInternal;
}

/// Adds every command; the chosen one leaves what is to be done in `chosen`.
struct Commands {
  RunCommandOptions run;
  CheckCommandOptions check;
  ConvertCommandOptions convert;
  SimCommandOptions sim;
  ImageCommandOptions image;
  LearnCommandOptions learn;
  report::ServeOptions serve;
  std::string store = "store";
  bool clean = false;
  env::k8s::Settings to_clean;
  std::string topic;
  std::function<int()> chosen;

  void add_run(CLI::App& app, int argc, char** argv) {
    CLI::App* command =
        app.add_subcommand("run", "run a plan on a cluster of real processes; without flags the default");
    add_run_options(*command, run);
    run.argv.assign(argv, argv + argc);
    add_plan_word(*command);
    command->callback([this, command] {
      take_plan_word(*command, run.plan);
      chosen = [this] { return run_command(run); };
    });
  }

  void add_check(CLI::App& app) {
    CLI::App* command = app.add_subcommand("check", "judge a history that is already there");
    add_check_options(*command, check);
    command->callback([this] { chosen = [this] { return check_command(check); }; });
  }

  void add_convert(CLI::App& app) {
    CLI::App* command = app.add_subcommand("convert", "write a history in another tool's format");
    add_convert_options(*command, convert);
    command->callback([this] { chosen = [this] { return convert_command(convert); }; });
  }

  void add_sim(CLI::App& app) {
    CLI::App* command = app.add_subcommand(
        "sim",
        "the same in virtual time: one seed, or a hunt over many; without --plan each seed draws its own");
    add_sim_options(*command, sim);
    sim.argv = run.argv;
    add_plan_word(*command);
    command->callback([this, command] {
      take_plan_word(*command, sim.plan);
      chosen = [this] { return sim_command(sim); };
    });
  }

  void add_list(CLI::App& app) {
    CLI::App* command =
        app.add_subcommand("list", fmt::format("what there is: {}", fmt::join(list_topics(), ", ")));
    command->add_option("what", topic, "the topic")->required()->check(one_of(list_topics()));
    command->callback([this] {
      chosen = [this] {
        fmt::print("{}", list_text(topic));
        return kExitValid;
      };
    });
  }

  void add_doctor(CLI::App& app) {
    CLI::App* command =
        app.add_subcommand("doctor", "what this machine can do, and what to install for the rest");
    command->add_option("--store", store, "folder that will keep the runs; its disk is measured")
        ->check(not_empty());
    CLI::Option* cleans = command->add_flag(
        "--clean", clean,
        "remove what killed runs have left, and nothing else; on Kubernetes with --namespace");
    for (CLI::Option* option : add_namespace_options(*command, to_clean)) option->needs(cleans);
    command->callback([this] {
      chosen = [this] {
        if (to_clean != env::k8s::Settings()) return clean_namespace_command(to_clean);
        return clean ? clean_command() : doctor_command(store);
      };
    });
  }

  void add_image(CLI::App& app) {
    CLI::App* command =
        app.add_subcommand("image", "pack Ordeal's programs into an image for Kubernetes, without Docker");
    add_image_options(*command, image);
    command->callback([this] { chosen = [this] { return image_command(image); }; });
  }

  void add_learn(CLI::App& app) {
    CLI::App* command =
        app.add_subcommand("learn", "Take a course in testing distributed systems, or grade one.");
    add_learn_options(*command, learn);
    learn.version = ORDEAL_VERSION;
    command->callback([this] { chosen = [this] { return learn_command(learn); }; });
  }

  void add_serve(CLI::App& app) {
    CLI::App* command = app.add_subcommand("serve", "browse the store");
    serve.store = "store";
    command->add_option("--store", serve.store, "folder that keeps the runs")->check(not_empty());
    command->add_option("--address", serve.address, "address to listen on");
    command->add_option("--port", serve.port, "port to listen on; 0: any free one")
        ->check(whole_number(0, 65'535));
    command->add_flag("--allow-remote", serve.allow_remote, "permit an address that is not loopback");
    command->callback([this] { chosen = [this] { return serve_command(serve); }; });
  }
};

int run_program(int argc, char** argv) {
  // Only a run starts this, so the help does not list it.
  if (argc == 2 && std::string(argv[1]) == env::kHolderCommand) return holder_command();
  CLI::App app("Ordeal finds out whether a replicated system keeps its promises.", "ordeal");
  app.set_version_flag("--version", std::string("ordeal ") + ORDEAL_VERSION);
  app.require_subcommand(1);
  app.footer(
      "Exit codes: 0 valid, 1 invalid, 2 unknown or vacuous, 254 bad arguments or plan, 255 internal error.");
  Commands commands;
  commands.add_run(app, argc, argv);
  commands.add_sim(app);
  commands.add_check(app);
  commands.add_convert(app);
  add_experiment_commands(app, commands.run.argv, commands.chosen);
  add_maelstrom_command(app, commands.run.argv, commands.chosen);
  commands.add_list(app);
  commands.add_doctor(app);
  commands.add_serve(app);
  commands.add_image(app);
  commands.add_learn(app);
  ResultOptions results;
  finish_options(app, results);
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
        "ordeal: standard output took not all of it; is the disk full? The exit code would have been {}\n",
        code);
    return ordeal::cli::kExitInternal;
  } catch (const std::exception& error) {
    std::fprintf(stderr, "ordeal: internal error: %s\n", error.what());  // fmt::print may throw again
    return ordeal::cli::kExitInternal;
  }
}
