#pragma once
// A cluster that somebody else runs in containers, with an agent of ours in the network of each. Nothing of
// it is changed: what strikes processes is asked of the engine, and all is taken back at the end.

#include "controller/env/cluster.h"
#include "controller/env/docker/container_runtime.h"
#include "controller/env/docker/copy/service.h"
#include "controller/env/docker/engine.h"
#include "controller/env/docker/leftovers.h"
#include "controller/env/docker/targets.h"
#include "controller/env/fault_support.h"

#include <memory>
#include <string>
#include <vector>

namespace ordeal::env::docker {

/// What can be done to containers that run already.
[[nodiscard]] Result<FaultSupport> ask_attached_faults(const std::string& programs);
/// "shop-etcd1-1 at 172.18.0.2", n1 first; errors as find_targets.
[[nodiscard]] Result<std::vector<std::string>> name_targets(const std::string& what);

/// For Place::replicas_of.
[[nodiscard]] Result<std::vector<Replica>> list_replicas(const std::string& what);

class AttachedCluster : public Cluster {
 public:
  /// Requires: options.attach names what runs, as find_targets takes it; no other thread.
  [[nodiscard]] static Result<std::unique_ptr<Cluster>> start(ClusterOptions options);
  AttachedCluster(const AttachedCluster&) = delete;
  AttachedCluster& operator=(const AttachedCluster&) = delete;
  ~AttachedCluster() override;

  [[nodiscard]] const std::vector<Endpoint>& endpoints() const override { return endpoints_; }
  [[nodiscard]] const std::string& token() const override { return token_; }
  [[nodiscard]] std::map<std::string, NodeId> names() const override { return names_of_targets(targets_); }
  [[nodiscard]] std::vector<std::string> notes() const override;
  [[nodiscard]] std::map<NodeId, std::int64_t> restarts() override { return restarts_; }
  Async<Nothing> check_health(Transport& transport, Checkup& checkup) override;
  [[nodiscard]] NodeRuntime* runtime() override { return &runtime_; }
  [[nodiscard]] std::vector<Death> deaths() override;
  [[nodiscard]] std::vector<std::string> logs() const override { return logs_; }
  std::vector<std::string> stop() override;

 private:
  AttachedCluster(ClusterOptions options, Engine engine, Targets targets);
  Status set_up();
  /// The id of its container.
  Result<std::string> start_agent(std::size_t index);
  [[nodiscard]] std::string log_of(std::size_t index, std::string_view what) const;

  ClusterOptions options_;
  Engine engine_;
  std::string run_;
  std::string image_;
  std::vector<ContainerState> targets_;  ///< as they were before the run
  std::vector<std::string> finished_;    ///< Targets::finished
  /// By index, the targets whose health check passed before the run.
  std::map<std::size_t, Service> checked_;
  std::vector<std::string> not_healthy_;  ///< the other targets that have a health check
  ContainerRuntime runtime_;
  std::vector<Endpoint> endpoints_;
  std::string token_;
  std::vector<std::string> logs_;
  std::map<NodeId, std::int64_t> restarts_;
  std::int64_t started_ = 0;  ///< seconds since 1970: earlier logs are not the run's
  std::unique_ptr<EngineEvents> events_;
  Caretaker caretaker_;
  bool stopped_ = false;
};

}  // namespace ordeal::env::docker
