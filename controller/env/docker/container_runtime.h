#pragma once
// Kills, pauses, starts and limits containers that are not ours through the engine, and keeps an agent in the
// network of each.

#include "controller/env/docker/containers.h"
#include "controller/env/faults/runtime.h"

#include <set>
#include <string>
#include <vector>

namespace ordeal::env::docker {

/// `endpoint` with the addresses that the container has.
[[nodiscard]] Endpoint with_addresses(Endpoint endpoint, const ContainerState& container);

class ContainerRuntime : public NodeRuntime {
 public:
  explicit ContainerRuntime(Engine engine) : engine_(std::move(engine)) {}

  /// The next node, n1 first: its container as it is before the run, and the id and the name of its agent's.
  void add(ContainerState target, std::string agent, std::string agent_name);
  /// The engine says that the node's container has ended. False: we did not ask for that, so it is lost.
  [[nodiscard]] bool explains_end(NodeId node);

  [[nodiscard]] bool carries_out(const FaultSpec& spec) const override;
  /// Starts only containers that it has ended itself: the others are left to their restart policy.
  Async<Status> bring(Transport& transport, NodeId node, Condition condition) override;
  Async<Status> shut_down(Transport& transport, NodeId node, Duration grace) override;
  Async<Result<ProcessState>> look(Transport& transport, NodeId node) override;
  [[nodiscard]] bool starts_paused() const override { return true; }
  /// Also starts the agent there.
  Async<Result<Endpoint>> locate(Transport& transport, Endpoint last) override;
  [[nodiscard]] std::vector<NodeId> take_lost() override { return std::exchange(lost_, {}); }
  Async<Status> limit_cpu(Transport& transport, NodeId node, double share) override;
  Async<Result<CpuPeriods>> count_periods(Transport& transport, NodeId node) override;

 private:
  struct Member {
    ContainerState target;  ///< before the run
    std::string agent;
    std::string agent_name;            ///< without marks
    std::string joined;                ///< the start of the target whose network the agent is in
    bool ended = false;                ///< by us, and not started since
    std::uint32_t ends_due = 0;        ///< that we asked for, and the engine has not told of yet
    std::set<std::string> marks = {};  ///< that the agent's name has now (leftovers.h)
  };

  Async<Status> end(Transport& transport, NodeId node, std::string verb, Duration grace = {});
  Async<Status> set_marks(Transport& transport, NodeId node, std::set<std::string> marks);
  Async<Status> add_mark(Transport& transport, NodeId node, std::string mark);
  Async<Status> set_paused(Transport& transport, NodeId node, bool is_paused);
  Async<Result<ContainerState>> state_of(Transport& transport, NodeId node);
  Async<Status> tell(Transport& transport, std::string container, std::string verb, std::string body);
  [[nodiscard]] HttpRequest to_engine(std::string method, const std::string& container,
                                      const std::string& verb) const;
  [[nodiscard]] Member& member_of(NodeId node) { return members_.at(node.value() - 1); }

  Engine engine_;
  std::vector<Member> members_;
  std::vector<NodeId> lost_;
};

/// As Engine::ask, without blocking.
Async<Result<std::string>> ask_engine(Transport& transport, HttpRequest request);

}  // namespace ordeal::env::docker
