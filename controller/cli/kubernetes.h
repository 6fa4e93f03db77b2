#pragma once
// What the command line has for Kubernetes: flags of `ordeal run`, a run that is handed to a Job, and
// `ordeal image`.

#include "controller/cli/run_command.h"
#include "controller/env/k8s/secret_sources.h"
#include "controller/systems/secrets.h"

#include <optional>
#include <string>
#include <vector>

namespace ordeal::cli {

/// The flags that choose a cluster and a namespace in it.
std::vector<CLI::Option*> add_namespace_options(CLI::App& command, env::k8s::Settings& settings);
void add_kubernetes_options(CLI::App& command, env::k8s::Settings& settings);
/// kInvalidArgument: a flag would do nothing where this run takes place.
[[nodiscard]] Status check_kubernetes_options(const RunCommandOptions& options, bool on_kubernetes);

/// Where the controller has to run in the cluster, has it run there and gives its exit code; none: the run
/// is this process's. `attach`: as ClusterOptions::attach. `secrets`: of the system, as loaded with
/// `sources`.
[[nodiscard]] Result<std::optional<int>> hand_to_job(const RunCommandOptions& options, const Plan& plan,
                                                     const std::string& attach, const env::Secrets& secrets,
                                                     const std::vector<env::k8s::SecretSource>& sources);

/// `ordeal doctor --clean` with one of those flags. Without, it speaks to no cluster: the current one may be
/// any.
[[nodiscard]] int clean_namespace_command(const env::k8s::Settings& settings);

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
