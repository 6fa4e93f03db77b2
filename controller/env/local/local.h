#pragma once
// A cluster on this machine: a bridge, one network namespace per node, in each the system's processes and the
// agent; the same for each client that wants a place. Lives in the private namespaces of the run
// (namespaces.h), so that nothing outlives it.

#include "controller/env/addresses.h"
#include "controller/env/cluster.h"
#include "os/fd.h"
#include "os/loop_disk.h"
#include "os/process.h"

#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <vector>

namespace ordeal::env {

class LocalCluster : public Cluster {
 public:
  /// Requires: this process is in a network namespace of its own and has no other thread. Returns when every
  /// node and agent answers; else the error says which one does not, with the end of its log.
  [[nodiscard]] static Result<std::unique_ptr<LocalCluster>> start(ClusterOptions options);
  /// Stops what still runs.
  ~LocalCluster() override;

  [[nodiscard]] const std::vector<Endpoint>& endpoints() const override { return endpoints_; }
  [[nodiscard]] const std::string& token() const override { return token_; }
  [[nodiscard]] std::vector<PlacedClient> clients() const override;
  [[nodiscard]] std::vector<std::string> notes() const override { return notes_; }
  [[nodiscard]] int network_namespace(NodeId node) const override {
    return members_.at(node.value() - 1).network_namespace.get();
  }
  [[nodiscard]] std::string mounts_of(NodeId node) const override;
  [[nodiscard]] bool holds_data() const override { return options_.defers_removal; }
  std::vector<std::string> save_data(const std::string& folder, std::uint64_t bytes_max) override;
  [[nodiscard]] std::vector<std::string> remove_data() override;
  [[nodiscard]] std::vector<Death> deaths() override;
  [[nodiscard]] std::map<NodeId, std::int64_t> restarts() override;
  [[nodiscard]] std::vector<std::string> logs() const override { return logs_; }
  std::vector<std::string> stop() override;

 private:
  /// A child with its part in the cluster.
  struct Child {
    os::Process process;
    bool agent = false;
    bool told = false;  ///< by deaths() already
  };
  struct Member {
    NodeSite site;
    os::Fd network_namespace;
    std::vector<os::BindMount> mounts;     ///< of the system's processes
    std::optional<os::HeldLoopDisk> disk;  ///< for its data, if it may lose power
    os::Fd channel;                        ///< to a client
    std::vector<Child> children;           ///< the agent last
    std::uint64_t replica_dead = 0;        ///< told by deaths() already: an incarnation
  };

  explicit LocalCluster(ClusterOptions options);
  Status set_up();
  Status make_data();
  Status make_network();
  /// On failure the node's power losses are emulated.
  Status make_disk(Member& member) const;
  Status make_private_tmp(Member& member);
  Status start_node(Member& member);
  Status start_client(Member& member);
  Status start_agent(Member& member);
  Status start_child(Member& member, NodeProcess wanted, bool agent, int input = -1);
  Status wait_until_started();
  Status find_dead();

  ClusterOptions options_;
  std::vector<Endpoint> endpoints_;
  std::string token_;
  std::string shim_;  ///< libordeal_shim.so, with which the system's programs are started; empty: without
  std::vector<Member> members_;
  std::vector<std::string> logs_;
  std::vector<std::string> notes_;
  bool packets_by_tc_ = false;
  bool stopped_ = false;
  std::uint64_t memory_kills_ = 0;  ///< count_memory_kills at the start
};

}  // namespace ordeal::env
