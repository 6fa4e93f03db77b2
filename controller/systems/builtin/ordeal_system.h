#pragma once
// Our own nodes as a System: the replicated store of node/host, one supervised replica per node.

#include "controller/env/cluster.h"

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <vector>

namespace ordeal::env {

struct OrdealNodes {
  std::string protocol = "raft";
  std::string cluster = "ordeal";                 ///< its name
  std::map<std::string, std::string> flags = {};  ///< name without dashes -> value
  std::vector<std::string> plants = {};
  std::string programs = {};               ///< folder of ordeal-node; empty: that of the running program
  std::optional<std::uint64_t> seed = {};  ///< none: each node picks its own
};

[[nodiscard]] System ordeal_system(OrdealNodes nodes);

}  // namespace ordeal::env
