#include "controller/campaign/campaign.h"

#include "controller/campaign/child_run.h"
#include "controller/campaign/copy_runs.h"
#include "controller/campaign/guest/guest_run.h"
#include "controller/campaign/sim_run.h"
#include "controller/env/application/application.h"
#include "controller/env/pipes/pipes.h"
#include "controller/plan/system_kind.h"
#include "controller/sim/settings.h"
#include "controller/systems/catalog.h"
#include "os/process.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <utility>

namespace ordeal::campaign {
namespace {

Status check_faults(const CampaignOptions& options) {
  const env::Place& place = *options.place;
  const Result<env::FaultSupport> support = ask_faults(options);
  if (!support.ok()) return support.error();
  if (const auto problem = support->find_problem(options.plan))
    return invalid_argument(fmt::format("{} {}", problem->path, problem->message));
  const bool is_copy = options.system->application() != nullptr;
  return place.check_plan && !is_copy ? place.check_plan(options.plan) : Status();
}

/// Refuses what would put a secret where it cannot be masked.
Status guard_secrets(CampaignOptions& options) {
  const env::Secrets& secrets = options.system->secrets();
  for (const std::string& option : secrets.options()) {
    if (!options.plan_given.empty() && plan_says(options.plan_given, "system." + option))
      return invalid_argument(
          fmt::format("the plan sets the secret option '{}', but plans are stored with their runs. Remove it "
                      "from the plan, "
                      "and use the variable or the file that system.yaml names.",
                      option));
    if (options.place->keeps_output && options.attach.empty())
      return invalid_argument(
          fmt::format("the option '{}' is secret, but the environment {} keeps what the nodes print, where "
                      "Ordeal cannot mask it. Use --attach, or another --env.",
                      option, options.place->name));
  }
  options.plan_given = secrets.declared().mask_whole(options.plan_given);
  return {};
}

}  // namespace

bool runs_local_programs(const CampaignOptions& options) {
  const env::Place& place = *options.place;
  return options.attach.empty() && place.runs_local_programs &&
         !(place.uses_images && options.system->has_image());
}

Status load_system(CampaignOptions& options) {
  ORDEAL_CHECK(options.place != nullptr);
  if (const bool needs_pipes = system_kind(options.plan).runs_on_pipes;
      needs_pipes != (options.place->name == env::pipes::kPlaceName)) {
    return invalid_argument(
        needs_pipes ? "the plan tests Maelstrom nodes. Run it with `ordeal maelstrom test --plan`"
                    : "the environment pipes runs only Maelstrom nodes. See `ordeal maelstrom test --help`");
  }
  // Here, where the path means what it means to the caller: in namespaces of its own a program in a chroot
  // sees its path from the machine's root.
  if (options.programs.empty()) options.programs = os::program_folder();
  if (!options.system) {
    // Here its plan in system.yaml would be ignored.
    if (system_kind(options.plan).has_folder)
      return Error{ErrorCode::kInternal, "the plan of an external system did not come from make_plan"};
    auto system = env::load_system_under_test(options.plan);
    if (!system.ok()) return system.error();
    options.system = *std::move(system);
  }
  if (!options.attach.empty() && !options.system->can_attach())
    return invalid_argument(
        "--attach needs --system FOLDER, which provides the client program for the running nodes. For a web "
        "service, use --system http");
  if (const env::Application* application = options.system->application();
      application != nullptr && options.attach.empty() && application->environment != options.place->name)
    return invalid_argument(fmt::format("{} is an application, which only --env {} can start",
                                        options.system->name(options.plan), application->environment));
  if (options.system->needs_shared_folder() && options.place->name != env::kDefaultPlace &&
      !options.place->is_guest)
    return invalid_argument("system.yaml uses {{shared}}, which only local nodes have. Use --env local");
  if (Status fits = options.place->is_guest ? check_guest(options) : Status(); !fits.ok()) return fits;
  if (Status guarded = guard_secrets(options); !guarded.ok()) return guarded;
  if (runs_local_programs(options)) {
    const std::vector<std::string> missing = options.system->missing_needs(options.plan);
    if (!missing.empty()) return Error{ErrorCode::kUnsupported, fmt::format("{}", fmt::join(missing, "\n"))};
  }
  const Status nodes = runs_local_programs(options) ? options.system->check_nodes(options.plan) : Status();
  // There the clients may run on another machine.
  const Status clients = options.place->hand_over && options.system->application() == nullptr
                             ? Status()
                             : options.system->check_clients(options.plan);
  if (nodes.ok() || clients.ok()) return nodes.ok() ? clients : nodes;
  return invalid_argument(nodes.error().message + "\n" + clients.error().message);
}

Result<env::FaultSupport> ask_faults(const CampaignOptions& options) {
  if (const env::Application* application = options.system->application();
      application != nullptr && options.attach.empty()) {
    Result<env::FaultSupport> support = options.place->examine_application(*application, options.programs);
    if (support.ok()) support->runs_commands = true;
    return support;
  }
  Result<env::FaultSupport> support = options.place->ask_faults(options.programs);
  if (support.ok()) support->confines_controller = support->runs_commands = options.place->runs_commands;
  if (support.ok() && options.plan.system.members) support->kinds["members"].available = true;
  if (support.ok() && runs_local_programs(options))
    support->limit_to_programs(options.system->programs(options.plan));
  return support;
}

Status prepare_campaign(CampaignOptions& options) {
  if (Status fits = check_plan(options.plan); !fits.ok()) return fits;
  if (options.place == nullptr) {
    const Result<sim::Settings> settings = sim::Settings::read(options.plan);
    return settings.ok() ? Status() : Status(settings.error());
  }
  if (!options.place->start)
    return invalid_argument(fmt::format("the environment {} has not been configured", options.place->name));
  if (Status loaded = load_system(options); !loaded.ok()) return loaded;
  return check_faults(options);
}

Result<RunResult> run_campaign(CampaignOptions options, Observer& observer) {
  options.plan.seed = options.seed();
  if (options.place == nullptr) return run_simulated(options, observer);
  if (options.store.empty()) return invalid_argument("a real run needs a store for its history and logs");
  if (!options.system) {
    if (Status prepared = prepare_campaign(options); !prepared.ok()) return prepared.error();
  }
  if (options.place->is_guest) return run_in_guest(options, observer);
  return may_use_copies(options) ? run_on_copies(options, observer) : run_in_child(options, observer);
}

Result<RunResult> run_campaign(CampaignOptions options) {
  Observer nobody;
  return run_campaign(std::move(options), nobody);
}

}  // namespace ordeal::campaign
