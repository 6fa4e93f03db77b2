#pragma once
// The flags for Kubernetes, and the commands that exist only for it.

#include "controller/env/k8s/settings.h"
#include "controller/env/place.h"

#include <CLI/CLI.hpp>

#include <optional>
#include <string>
#include <vector>

namespace ordeal::cli {

/// The flags that choose a cluster and a namespace in it.
std::vector<CLI::Option*> add_namespace_options(CLI::App& command, env::k8s::Settings& settings);
void add_kubernetes_options(CLI::App& command, env::PlaceSettings& all);
/// kInvalidArgument: a flag would do nothing in this place. `attaches`: none if the command has no --attach.
[[nodiscard]] Status check_kubernetes_options(env::PlaceSettings all, const env::Place& place,
                                              std::optional<bool> attaches);

/// `ordeal doctor --clean` with one of those flags. Without, it speaks to no cluster: the current one may be
/// any.
[[nodiscard]] int clean_namespace_command(const env::k8s::Settings& settings);

/// --requests, --limits, --toleration, --node-selector, --pull-secret, --pod-label and --pod-annotation.
/// add_kubernetes_options calls this.
std::vector<CLI::Option*> add_pod_options(CLI::App& command, env::k8s::PodSettings& settings);
/// --secret.
void add_secret_option(CLI::App& command, env::PlaceSettings& all);

/// The container beside a controller in a Job. It outlives the controller, hands the store to `ordeal run`
/// through its log, and serves the metrics. Runs until SIGTERM, and returns the exit code.
[[nodiscard]] int job_store_command();

}  // namespace ordeal::cli
