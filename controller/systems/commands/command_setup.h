#pragma once
// The controller's side of a system with `commands`: their working folder, the settings of their client
// program (controller/systems/commands), and their workload.

#include "controller/systems/external/foreign.h"
#include "controller/systems/system_under_test.h"

namespace ordeal::env {

[[nodiscard]] std::unique_ptr<Workload> make_command_workload(const Plan& plan, std::string mark_prefix);

/// kInvalidArgument: a command cannot run with this plan, or the run could not find the marks of its writes.
[[nodiscard]] Status check_commands(const SystemDescription& system, const Plan& plan);

/// The application, with the `prepare` commands that run while its copy starts. Null stays null.
[[nodiscard]] std::shared_ptr<const Application> with_preparation(
    std::shared_ptr<const Application> application, const SystemDescription& system,
    const SystemPlan& with_secrets, const SecretValues& variables);

struct CommandRun {
  const SystemDescription& system;
  const Plan& plan;
  SystemPlan with_secrets;
  const SecretValues& variables;
  const ForeignPlaces& places;  ///< its folder is in the work folder
  const Cluster& cluster;       ///< must outlive the connection
  const Application* application = nullptr;
};

/// Completes the commands of the client programs, and sets the connection's workload and `on_event`.
/// Requires: the system has `commands` or `check`.
[[nodiscard]] Status connect_commands(const CommandRun& run, ClientPrograms::Options& client,
                                      Connection& connection);

/// Turns a `setup` such as `docker compose run web migrate` into a step of `prepare`, and adds a note.
/// Requires: system.source, and a private copy.
void move_compose_step_into_copy(SystemDescription& system, Application& application);

}  // namespace ordeal::env
