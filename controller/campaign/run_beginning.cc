#include "controller/campaign/run_beginning.h"

#include "controller/campaign/plan_file.h"
#include "controller/campaign/private_run.h"
#include "controller/env/doctor.h"
#include "controller/env/places.h"
#include "controller/plan/protocol_rules.h"
#include "controller/plan/stand_ins.h"
#include "controller/plan/system_kind.h"
#include "controller/store/dead_runs.h"
#include "controller/store/machine.h"
#include "os/clocks.h"

#include <algorithm>

namespace ordeal::campaign {
namespace {

std::vector<std::string> repeat_command(const CampaignOptions& options, std::filesystem::path run) {
  if (is_further_copy(options)) run = run.parent_path().parent_path();
  // The folder of a search may be copied or renamed, so its commands start there.
  if (options.argv.size() > 1 && options.argv[1] == "search")
    run = run.lexically_relative(run.parent_path().parent_path().parent_path());
  std::vector<std::string> command = {"ordeal", "run",
                                      "--plan", run / report::file_names::kPlanExecuted,
                                      "--seed", std::to_string(options.seed())};
  if (system_kind(options.plan).runs_on_pipes) {
    command[1] = "test";
    command.insert(command.begin() + 1, "maelstrom");
    return command;
  }
  const std::string place(options.place->name);
  if (options.attach.starts_with(place + '/'))
    command.insert(command.end(), {"--attach", options.attach});
  else if (!options.attach.empty())
    command.insert(command.end(), {"--attach", place + options.place->separator + options.attach});
  else if (place != env::kDefaultPlace)
    command.insert(command.end(), {"--env", place});
  command.insert(command.end(), options.place->flags.begin(), options.place->flags.end());
  return command;
}

}  // namespace

bool is_further_copy(const CampaignOptions& options) {
  return options.board != nullptr && !options.folder.empty();
}

std::vector<report::ComponentInfo> components_of(const Plan& plan, const Checkup& seen) {
  std::vector<report::ComponentInfo> components;
  if (plan.system.node_names.empty()) return components;
  const std::vector<NodeId> entries = entry_nodes(plan);
  for (const auto& [role, nodes] : seen.running) {
    components.push_back({role, nodes, std::ranges::find_first_of(nodes, entries) != nodes.end()});
    for (const auto& [from, to] : seen.connections) {
      if (from == role && to == far_component(to)) components.back().connects_to.push_back(to);
    }
    for (const NodeId node : nodes)
      components.back().restarts += seen.restarts.contains(node) ? seen.restarts.at(node) : 0;
  }
  return components;
}

report::RunInfo describe_run(const CampaignOptions& options, const std::filesystem::path& run) {
  report::RunInfo info;
  info.name = options.plan.name;
  info.seed = options.seed();
  info.started = os::now().wall;
  info.command = masked_command(options.argv, options.plan, options.system->secrets());
  info.repeat = repeat_command(options, run);
  info.environment = options.place->name;
  info.protocol = options.system->name(options.plan);
  info.workload = options.plan.workload.name;
  info.nodes = options.plan.nodes;
  info.node_names = options.plan.system.node_names;
  info.system_folder = options.plan.system.folder;
  info.plants = options.plan.plants;
  info.known = options.plan.system.known;
  // So that the rounds have their names while the run goes on. Its end adds what it has seen.
  info.components = components_of(options.plan, {roles_in_use(options.plan), {}, {}, {}, {}});
  info.versions = report::build_versions();
  if (runs_local_programs(options) && !options.place->is_guest) {
    const std::string version = options.system->version(options.plan);
    if (!version.empty()) info.versions[info.protocol] = version;
  }
  info.machine = report::describe_machine();
  if (system_kind(options.plan).runs_on_pipes) return info;  // Few such nodes use the disk.
  if (options.is_brief || options.place->is_guest) return info;
  if (const Result<double> rate = env::measure_sync_rate(run); rate.ok())
    info.machine.fdatasync_per_second = *rate;
  return info;
}

Status write_beginning(const CampaignOptions& options, const report::RunDirectory& run,
                       const report::RunInfo& info) {
  Plan plan = options.plan;
  // From where the plan is. The paths of an application's files start in the original folder.
  if (system_kind(plan).has_folder && options.system->application() == nullptr)
    plan.system.folder = env::kSystemCopy;
  const std::string executed = print_plan(plan);
  const env::Secrets& secrets = options.system->secrets();
  Status status = write_settings(run.path() / report::file_names::kPlanGiven,
                                 options.plan_given.empty() ? executed : options.plan_given, secrets);
  if (status.ok()) status = write_settings(run.path() / report::file_names::kPlanExecuted, executed, secrets);
  return status.ok() ? run.write_run_info(info) : status;
}

Result<report::RunDirectory> create_run(const CampaignOptions& options, Observer& observer) {
  if (!options.folder.empty()) {
    if (Status made = report::make_store_folder(options.folder); !made.ok()) return made.error();
    return report::RunDirectory(options.folder, options.folder.filename());
  }
  const std::vector<report::SweptRun> swept = report::sweep_dead_runs(options.store, os::now().wall);
  if (!swept.empty()) observer.note(NoteKind::kSetup, report::to_text(swept));
  return report::Store(options.store).create(options.plan.name, os::now().wall);
}

}  // namespace ordeal::campaign
