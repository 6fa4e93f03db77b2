#include "tools/cli/command_line.h"

#include "controller/campaign/shipped_files.h"
#include "controller/plan/protocol_rules.h"
#include "tools/cli/numbers.h"

#include <fmt/format.h>

namespace ordeal::cli {
namespace {

void add_load_options(CLI::App& command, PlanOptions& options) {
  add_number(command, "--concurrency", {0, UINT32_MAX}, options.concurrency,
             "Run N clients. The number of keys grows to fit them, unless the plan sets workload.keys. "
             "Default: 20.");
  add_number(command, "--rate", {0, UINT32_MAX}, options.rate,
             "Send N operations per second across all clients. 0 means no limit. Default: 500.");
  command.add_flag("--open-loop", options.open_loop,
                   "Start operations as Poisson arrivals at --rate, without waiting for earlier ones. "
                   "Latency counts from the intended start.");
  add_value(command, "--time-limit", "TIME", options.time_limit,
            "Run the load for this long, such as 90s or 5m. A bare number means seconds. Default: 60s.");
}

}  // namespace

void add_plan_options(CLI::App& command, PlanOptions& options) {
  add_value(command, "--plan", "PLAN", options.plan_file,
            "Use this plan file, or an included plan such as partition or plants/R5. See `ordeal list "
            "plans`. Other flags override the plan.")
      ->transform(found_by(campaign::find_plan));
  add_value(command, "--name", "NAME", options.name,
            "Name the run and its folder in the store. Default: the plan's name.");
  add_value(command, "--protocol", "NAME", options.protocol,
            fmt::format("Test this built-in protocol: {}. Default: {}.", protocol_names(), Plan().protocol));
  add_value(command, "--system", "SYSTEM", options.system,
            "Test an external system. Give a folder with a system.yaml, or an "
            "included system such as etcd. See `ordeal list systems`.")
      ->transform(found_by(campaign::find_system));
  add_value(command, "--set", "KEY=VALUE", options.settings,
            "Set an option of the external system, such as reads=serializable. May be repeated.");
  add_number(command, "--nodes", {0, UINT32_MAX}, options.nodes,
             "Start N nodes, from 1 to 25. Default: 5, or the external system's own number.");
  add_load_options(command, options);
  command.add_flag("--stop-at-violation", options.stop_at_violation, "End the load at the first violation.");
  add_number(command, "--seed", {0}, options.seed,
             "Seed all random choices. Default: a random seed, which is printed.");
  add_value(command, "--workload", "NAME", options.workload,
            "Run this workload. See `ordeal list workloads`. Default: register, or that of the protocol or "
            "the system.");
  add_value(command, "--model", "NAME", options.model,
            "Check the run with this model. See `ordeal list models`. Default: the one that the system or "
            "the workload names.");
  add_value(command, "--fencing", "MODE", options.fencing,
            "Choose the fencing tokens of the lock workload: none, naive or majority. Default: majority.");
  add_value(command, "--nemesis", "KINDS", options.nemesis,
            "Replace the plan's faults with random faults of these comma-separated kinds, or with "
            "none. See `ordeal list faults`. Default: partition,kill,pause.");
  add_value(command, "--plant", "ID", options.plants,
            "Switch on a planted bug, such as R5. See `ordeal list bugs`. May be repeated. The value "
            "none switches off the plan's bugs.");
}

}  // namespace ordeal::cli
