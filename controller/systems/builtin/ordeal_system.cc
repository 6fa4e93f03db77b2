#include "controller/systems/builtin/ordeal_system.h"

#include "os/process.h"

#include <fmt/format.h>

namespace ordeal::env {
namespace {

constexpr const char* kStoreFolder = "store";

std::string peer_flag(const Endpoint& peer) {
  return fmt::format("{}={}:{}/{}:{}", node_name(peer.node), peer.host(), peer.peer_port, peer.host(),
                     peer.api_port);
}

NodeProcess replica_process(const OrdealNodes& nodes, const NodeSite& site) {
  const Endpoint& self = site.self;
  NodeProcess process;
  process.name = "node";
  process.command = {nodes.programs + "/ordeal-node",
                     "--supervised",
                     "--pid-file",
                     site.pid_file,
                     "--id",
                     node_name(self.node),
                     "--cluster",
                     nodes.cluster,
                     "--data",
                     site.data + "/" + kStoreFolder,
                     "--listen",
                     fmt::format("{}:{}", self.host(), self.api_port),
                     "--peer-listen",
                     fmt::format("{}:{}", self.host(), self.peer_port),
                     "--protocol",
                     nodes.protocol};
  auto& command = process.command;
  for (const Endpoint& peer : site.all) command.insert(command.end(), {"--peer", peer_flag(peer)});
  for (const auto& [name, value] : nodes.flags) command.insert(command.end(), {"--" + name, value});
  for (const std::string& plant : nodes.plants) command.insert(command.end(), {"--plant", plant});
  if (nodes.seed) command.insert(command.end(), {"--seed", std::to_string(*nodes.seed)});
  return process;
}

}  // namespace

System ordeal_system(OrdealNodes nodes) {
  if (nodes.programs.empty()) nodes.programs = os::program_folder();
  System system;
  system.name = "ordeal";
  system.data_folder = kStoreFolder;
  system.health_path = "/healthz";
  system.bad_settings_exit_code = 254;
  system.processes = [nodes = std::move(nodes)](const NodeSite& site) {
    return std::vector<NodeProcess>{replica_process(nodes, site)};
  };
  return system;
}

}  // namespace ordeal::env
