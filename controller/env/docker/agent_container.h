#pragma once
// The container of an agent: what it may do, and what it is told.

#include "controller/env/cluster.h"
#include "controller/env/docker/containers.h"
#include "controller/env/fault_support.h"

#include <string>

namespace ordeal::env::docker {

/// Of the container of the agent beside this node.
[[nodiscard]] std::string agent_name(const std::string& run, NodeId node);

struct AgentContainer {
  std::string run;
  std::string image;
  std::string token;             ///< file; its folder is shared. Empty: the caller adds token_variable()
  std::string log;               ///< file that gets what it writes
  bool shim = false;             ///< the node's programs are started with libordeal_shim.so
  Duration longer_silence = {};  ///< the controller may be busy this much longer than usual
};
/// Of the node at this site; it is in no network yet.
[[nodiscard]] ContainerSpec agent_container(const AgentContainer& agent, const NodeSite& site);

/// For the agent's environment.
[[nodiscard]] inline std::string token_variable(const std::string& token) {
  return "ORDEAL_AGENT_TOKEN=" + token;
}

/// What agents can do in containers here, by asking one that is thrown away.
[[nodiscard]] Result<FaultSupport> ask_agent_container(const std::string& programs);

}  // namespace ordeal::env::docker
