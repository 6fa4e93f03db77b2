#pragma once
// A cluster in containers of a Docker engine on this machine. For each node the agent's container owns
// network and processes, and the node's joins it without any capability: plain signals reach the node, and
// address and rules outlive it. Both see the run's folder where it is here.

#include "controller/env/cluster.h"
#include "controller/env/docker/containers.h"
#include "controller/env/docker/engine.h"
#include "controller/env/docker/leftovers.h"

#include <cstdint>
#include <map>
#include <memory>
#include <string>
#include <vector>

namespace ordeal::env::docker {

class DockerCluster : public Cluster {
 public:
  /// Requires: no other thread. Returns when every node and agent answers; else the error says which one does
  /// not, with the end of its log.
  [[nodiscard]] static Result<std::unique_ptr<Cluster>> start(ClusterOptions options);
  DockerCluster(const DockerCluster&) = delete;
  DockerCluster& operator=(const DockerCluster&) = delete;
  ~DockerCluster() override;

  [[nodiscard]] const std::vector<Endpoint>& endpoints() const override { return endpoints_; }
  [[nodiscard]] const std::string& token() const override { return token_; }
  [[nodiscard]] std::vector<Death> deaths() override;
  [[nodiscard]] std::map<NodeId, std::int64_t> restarts() override;
  [[nodiscard]] std::vector<std::string> logs() const override;
  std::vector<std::string> stop() override;

 private:
  /// A container with its part in the cluster.
  struct Part {
    std::string id;
    std::string name;  ///< "ordeal-node of n1"
    std::string log;
    bool agent = false;
  };
  struct Member {
    NodeSite site;
    std::vector<Part> parts;         ///< the agent first
    std::uint64_t replica_dead = 0;  ///< told by deaths() already: an incarnation
  };

  DockerCluster(ClusterOptions options, Engine engine);
  Status set_up();
  Status make_network();
  Status make_folders();
  Status start_agent(Member& member);
  Status start_node(Member& member);
  [[nodiscard]] ContainerSpec node_container(const NodeProcess& process, const NodeSite& site) const;
  Status start_part(Member& member, const ContainerSpec& spec, Part part);
  Status wait_until_started();
  struct Ended {
    const Member* member;
    const Part* part;
    int exit_code;
  };
  /// The containers that have ended since the last call.
  std::vector<Ended> take_ended();
  /// An error: a node or an agent has ended already.
  Status check_alive();

  [[nodiscard]] std::vector<Mount> shared_folders() const;
  [[nodiscard]] std::string log_end(const Part& part) const {
    return quote_output(engine_, part.id, part.log);
  }

  ClusterOptions options_;
  Engine engine_;
  std::string run_;    ///< the value of kRunLabel
  std::string image_;  ///< of agents
  std::string
      shim_;  ///< libordeal_shim.so on this machine, if the nodes' programs are started with it; else empty
  std::vector<Endpoint> endpoints_;
  std::string token_;
  std::vector<Member> members_;
  std::unique_ptr<EngineEvents> events_;
  Caretaker caretaker_;
  bool stopped_ = false;
  std::uint64_t memory_kills_ = 0;  ///< count_memory_kills at the start
};

}  // namespace ordeal::env::docker
