#include "controller/campaign/exit_code.h"
#include "controller/store/store.h"
#include "tools/cli/commands.h"
#include "tools/cli/numbers.h"
#include "tools/cli/results.h"
#include "tools/cli/sim_program.h"
#include "tools/serve/serve.h"
#include "tools/ticks/debugger.h"

#include <fmt/format.h>

#include <cstdio>
#include <memory>

namespace ordeal::cli {
namespace {

struct ServeCommandOptions {
  report::ServeOptions server{.store = "store"};
  report::ServeLimits limits;
  std::string bin;
  std::string schedule;
};

Result<std::shared_ptr<UsersProgram>> open_for_debugging(const ServeCommandOptions& options) {
  const std::filesystem::path latest =
      options.server.store / report::file_names::kLatest / report::file_names::kSchedule;
  return open_program(options.bin, [&](const ticks::OwnParts& own) -> Result<ticks::Schedule> {
    if (std::error_code ignored; options.schedule.empty() && !std::filesystem::exists(latest, ignored))
      return ticks::Schedule{{.invariants = "", .own = own}, 1, std::vector<ticks::Step>()};
    return ticks::load_schedule(options.schedule.empty() ? latest.string() : options.schedule, own);
  });
}

int serve_command(ServeCommandOptions options) {
  std::shared_ptr<UsersProgram> program;
  std::optional<ticks::Debugger> debugger;
  if (!options.bin.empty() && !report::is_loopback(options.server.address)) {
    fmt::print("branching is off, because {} is not a loopback address\n", options.server.address);
  } else if (!options.bin.empty()) {
    const Result<std::shared_ptr<UsersProgram>> opened = open_for_debugging(options);
    if (!opened.ok()) return exit_with("serve", opened.error(), Stage::kNoRun);
    program = *opened;
    options.server.debugger = [&own = debugger.emplace(program->program, program->schedule)](
                                  const report::BrowseRequest& request) { return own.handle(request); };
  }
  const std::string store = options.server.store;
  const auto announce = [&](const std::string& url) {
    fmt::print("serving the store at {} (stop with Ctrl-C)\n", url);
    if (std::error_code ignored; debugger) {
      fmt::print("debugger: {}{}#violation\n", url, debugger->path());
    } else if (!std::filesystem::exists(store, ignored)) {
      fmt::print("{0} does not exist yet. `ordeal run --store {0}` creates it.\n", store);
    }
    std::fflush(stdout);
  };
  return exit_with("serve", report::serve(options.server, announce, options.limits), Stage::kRun);
}

}  // namespace

void add_serve_command(CLI::App& app, std::function<int()>& chosen) {
  CLI::App* command = app.add_subcommand("serve", "Browse stored runs and their reports in a web browser.");
  command->footer("Exit codes: 0 stopped, 254 bad arguments, 255 cannot listen.");
  const auto options = std::make_shared<ServeCommandOptions>();
  report::ServeOptions& server = options->server;
  add_text(*command, "--store", "FOLDER", server.store, "Serve the runs in this folder. Default: store.");
  add_value(*command, "--address", "ADDRESS", server.address,
            "Listen on this IP address. Default: 127.0.0.1.");
  add_number(*command, "--port", {0, 65'535}, server.port,
             "Listen on port N, or on any free port if N is 0. Default: 8080.");
  command->add_flag("--allow-remote", server.allow_remote,
                    "Allow an address other than loopback. Anyone who reaches it can read the whole store.");
  command->add_flag("--private-store", options->limits.store_only_on_loopback,
                    "Serve only /metrics to other machines. The store stays available on loopback.");
  command
      ->add_option("--metrics-wait", server.metrics_wait_seconds,
                   "After SIGTERM, wait at most this long for a scrape of the last verdict, if /metrics "
                   "was scraped before. Default: 0.")
      ->transform(seconds_from(0));
  CLI::Option* bin = add_text(
      *command, "--bin", "PROGRAM", options->bin,
      "Also serve a debugger for your own node, as `ordeal sim --bin` runs it. Needs a loopback address.");
  add_text(*command, "--plan", "FILE", options->schedule,
           "Debug this schedule. Default: that of the store's latest run, or else one without steps.")
      ->needs(bin);
  command->callback([options, &chosen] { chosen = [options] { return serve_command(*options); }; });
}

}  // namespace ordeal::cli
