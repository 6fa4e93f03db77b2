#pragma once
// Containers that run already and are to be tested: those of a compose project, found by the labels that
// every version of compose gives them.

#include "common/ids.h"
#include "controller/env/docker/containers.h"
#include "controller/plan/components.h"

#include <map>
#include <string>
#include <string_view>
#include <vector>

namespace ordeal::env::docker {

struct Targets {
  /// In natural order of service and then replica, so db2 comes before db10. The first is n1.
  std::vector<ContainerState> nodes;
  /// The names of containers that are left out because their service has finished, as a migration does.
  std::vector<std::string> finished;
};

/// `what`: "PROJECT", or "PROJECT:SERVICE,SERVICE" where other services are no nodes. kNotFound: no such
/// project or service. kInvalidArgument: a node does not run, or has no network of its own. kUnsupported: one
/// is under test by another run.
[[nodiscard]] Result<Targets> find_targets(const Engine& engine, std::string_view what);

/// The node that each container name, service name, host name and network alias stands for. A name that
/// several nodes share is left out. `nodes`: n1 first.
[[nodiscard]] std::map<std::string, NodeId> names_of_targets(const std::vector<ContainerState>& nodes);

/// Each service is a component.
[[nodiscard]] std::vector<Replica> replicas_of_targets(const std::vector<ContainerState>& nodes);

/// Why a container cannot be a node; empty: it can.
[[nodiscard]] std::string problem_of_target(const ContainerState& container);

}  // namespace ordeal::env::docker
