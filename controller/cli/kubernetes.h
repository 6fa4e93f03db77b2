#pragma once
// What the command line has for Kubernetes: flags of `ordeal run`, a run that is handed to a Job, and
// `ordeal image`.

#include "controller/cli/run_command.h"

#include <optional>
#include <string>
#include <vector>

namespace ordeal::cli {

void add_kubernetes_options(CLI::App& command, env::k8s::Settings& settings);
/// kInvalidArgument: a flag would do nothing where this run takes place.
[[nodiscard]] Status check_kubernetes_options(const RunCommandOptions& options, bool on_kubernetes);

/// Where the controller has to run in the cluster, has it run there and gives its exit code; none: the run
/// is this process's. `attach`: as ClusterOptions::attach.
[[nodiscard]] Result<std::optional<int>> hand_to_job(const RunCommandOptions& options, const Plan& plan,
                                                     const std::string& attach);

struct ImageCommandOptions {
  std::string tag = "ordeal:local";
  std::string output = "ordeal-image.tar";
  std::vector<std::string> with;
  std::string user;
  std::string copy_to;
};
void add_image_options(CLI::App& command, ImageCommandOptions& options);
[[nodiscard]] int image_command(const ImageCommandOptions& options);

}  // namespace ordeal::cli
