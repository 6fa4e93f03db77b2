#pragma once
// The flags for the pods that Ordeal makes on Kubernetes, for every command that makes some.

#include "controller/env/k8s/settings.h"

#include <CLI/CLI.hpp>

#include <vector>

namespace ordeal::cli {

/// --requests, --limits, --toleration, --node-selector, --pull-secret, --pod-label and --pod-annotation.
/// add_kubernetes_options calls this.
std::vector<CLI::Option*> add_pod_options(CLI::App& command, env::k8s::PodSettings& settings);
/// --secret.
void add_secret_option(CLI::App& command, env::k8s::Settings& settings);

}  // namespace ordeal::cli
