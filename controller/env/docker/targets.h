#pragma once
// Containers that run already and are to be tested: those of a compose project, found by the labels that
// every version of compose gives them.

#include "controller/env/docker/containers.h"

#include <string>
#include <string_view>
#include <vector>

namespace ordeal::env::docker {

/// `what`: "PROJECT", or "PROJECT:SERVICE,SERVICE" where other services are no nodes. In order of service and
/// number: the first is n1. kNotFound: no such project or service; kUnsupported: one does not run, has no
/// network of its own, or is under test by another run.
[[nodiscard]] Result<std::vector<ContainerState>> find_targets(const Engine& engine, std::string_view what);

/// Why a container cannot be a node; empty: it can.
[[nodiscard]] std::string problem_of_target(const ContainerState& container);

}  // namespace ordeal::env::docker
