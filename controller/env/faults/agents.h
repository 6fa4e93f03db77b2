#pragma once
// The environment port, carried out through the agents: each request becomes HTTP to the agents concerned,
// then probes until they show what was asked for, then one result. Leadership and membership are asked of the
// nodes themselves. Nothing here blocks; several requests may be under way. Renews the leases of everything
// in force, which also shows when an agent has died.
//
// A fault's bounds: not before its first request left; not after the probe, or the last agent's word that a
// probe then confirmed.

#include "common/environment.h"
#include "controller/env/cluster.h"
#include "controller/env/driver/fault_injector.h"
#include "controller/env/faults/runtime.h"
#include "controller/env/wire/agent_wire.h"
#include "controller/env/wire/async.h"
#include "controller/env/wire/node_wire.h"
#include "controller/env/wire/transport.h"
#include "controller/run/run_loop.h"

#include <functional>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

namespace ordeal::env {

class Agents final : public FaultInjector {
 public:
  /// `transport` must outlive this, and `runtime`, which may be null. Events come from `request`, `run_due`
  /// and the transport's wait.
  Agents(std::vector<Endpoint> endpoints, std::string token, NodeApi nodes, Transport& transport,
         Events events, NodeRuntime* runtime = nullptr);

  /// Lets a fault's `to` name a role. `services`: its further addresses.
  void add_role(const std::string& name, std::vector<NodeId> nodes, std::vector<std::string> services) {
    roles_[name] = {std::move(nodes), std::move(services)};
  }

  void request(EnvironmentRequest request) override;

  void run_due(MonotonicTime now) override { alarms_.run_due(now); }
  [[nodiscard]] std::optional<MonotonicTime> next_due() const override { return alarms_.next(); }

 private:
  // With what goes before, below the time that the run loop gives to one request (45 s): a heal is 9 + 15 +
  // 10 s.
  static constexpr Duration kLease = seconds(10);
  static constexpr Duration kInForceLimit = seconds(6);
  static constexpr Duration kGoneLimit = seconds(15);
  static constexpr Duration kServingLimit = seconds(10);
  static constexpr Duration kProbeAgain = milliseconds(100);
  static constexpr Duration kTurnAgain = milliseconds(5);  ///< when one flow waits for another
  static constexpr const char* kHealedMeanwhile = "all faults were healed before the check finished";

  enum class Stage { kApplying, kInForce, kRemoving };
  struct Known {
    FaultSpec spec;
    std::vector<NodeId> nodes;  ///< whose agents have a part in it
    Stage stage = Stage::kApplying;
    std::map<NodeId, std::uint64_t> incarnations;  ///< of those killed, before
    std::set<NodeId> lapsed;                       ///< where it let go by itself; told
    std::map<NodeId, std::string> bodies = {};     ///< what the agents were asked for
    MonotonicTime active_since = {};               ///< when its agents had injected it
    std::map<NodeId, CpuPeriods> periods = {};     ///< of a limit that the runtime sets, at its first probe
  };
  /// Whether a node is there. Without a runtime it always is.
  struct Presence {
    bool absent = false;    ///< its agent cannot be reached, or has not caught up yet
    bool lost = false;      ///< absent, and no fault asked for that
    bool replaced = false;  ///< lost to a planned change
    bool settling = false;  ///< the runtime is at work on it
    MonotonicTime left;
    MonotonicTime returned;
    MonotonicTime lost_until;               ///< its last return from an absence that no fault asked for
    std::string address;                    ///< when it was last present
    std::uint64_t moves_told = 0;           ///< `moves_` of the addresses that its agent has
    std::set<std::string> missed_removals;  ///< paths; an agent that was only silent still has those faults
    std::optional<double> share = 0;        ///< its limit of processor time; none: a change failed
  };
  /// What the faults that are not on their way out want of the runtime for one node.
  struct Wanted {
    Condition condition = Condition::kRunning;
    Duration grace;  ///< of a clean stop; zero: it is killed at once
    bool deletes_pod = false;
    double share = 0;
  };
  /// What a probe saw.
  struct Probed {
    std::vector<std::string> wrong;  ///< empty: as expected
    Value measured;
    bool unsupported = false;  ///< by the nodes' protocol, which did nothing

    /// Both add nothing if there is no problem.
    void add(std::string problem) {
      if (!problem.empty()) wrong.push_back(std::move(problem));
    }
    void add(const Status& status) {
      if (!status.ok()) wrong.push_back(status.error().message);
    }
    /// Of a request that ends now. It is verified if nothing is wrong.
    [[nodiscard]] EnvironmentResult to_result(MonotonicTime earliest) const;
  };

  Async<Nothing> serve(EnvironmentRequest request);
  Async<EnvironmentResult> apply(ApplyFault verb);
  Async<EnvironmentResult> remove(FaultId fault);
  Async<EnvironmentResult> probe(FaultId fault);
  /// As `apply` and `remove`, together with the cuts towards the hosts of a partition (agents_remote.cc).
  Async<EnvironmentResult> apply_with_hosts(ApplyFault verb);
  Async<EnvironmentResult> remove_with_hosts(FaultId fault);
  Async<EnvironmentResult> heal_all();
  Async<Nothing> keep_lease(Endpoint endpoint);
  /// The faults on this node that an agent's answer should show in force.
  [[nodiscard]] std::vector<FaultId> in_force_on(NodeId node) const;
  void tell_lapsed(NodeId node, const std::vector<FaultId>& faults, const HttpAnswer& answer);

  /// Sends the PUTs of a fault, by node; the first refusal, if any.
  Async<Status> put(FaultId fault, std::map<NodeId, std::string> bodies);
  Async<Status> take_back(FaultId fault);
  Async<Status> erase(std::string path, std::vector<NodeId> nodes);
  /// For idempotent requests: repeats those that met a connection of an agent that has been replaced.
  Async<std::vector<HttpAnswer>> ask_agents(std::vector<HttpRequest> requests);
  Async<Nothing> note_incarnations(FaultId fault);

  Async<Probed> probe_in_force(FaultId fault);
  Async<Probed> probe_gone(FaultId fault);
  /// After a kill whose nodes the runtime has started again.
  Async<Probed> probe_replaced(FaultId fault);
  /// Until the partitions known cut exactly what they should, or the time is over.
  Async<Probed> probe_reach(std::optional<FaultId> in_question, bool expected_in_force);
  /// Until the links of the fault are as all packet faults known make them, or the time is over.
  Async<Probed> probe_links(FaultId fault, bool expected_in_force);
  /// `count`: datagrams in each family; 0: as many as it takes to see the fault.
  Async<Probed> look_at_links(std::map<Cut, PacketFault> expected, std::uint32_t count = 0,
                              std::optional<FaultId> healed = std::nullopt);
  /// Measures with `sample` datagrams a link and judges nothing: trying again until it fits would bias the
  /// figures.
  Async<Value> sample_links(std::map<Cut, PacketFault> expected, std::uint32_t sample);
  /// What the agents have counted over the whole life of the fault; nil where they count nothing.
  Async<Value> read_totals(FaultId fault);
  /// The nodes' connections to each other by the addresses that link faults match. Nil if no agent says. One
  /// that was closed before `since` does not count.
  Async<Value> count_peer_connections(MonotonicTime since);
  /// Until the agents say that the nodes' programs have met the fault, or the time is over.
  Async<Probed> probe_states(FaultId fault, Duration limit = kInForceLimit);
  Async<Probed> probe_processes(FaultId fault, bool expected_in_force, Duration grace = {});
  Async<Probed> probe_serving(MonotonicTime deadline);

  // Where a runtime ends, holds and starts the nodes (agents_runtime.cc).
  [[nodiscard]] bool has_agents() const { return runtime_ == nullptr || runtime_->has_agents(); }
  [[nodiscard]] bool is_for_runtime(const FaultSpec& spec) const;
  [[nodiscard]] Wanted wanted_of(NodeId node) const;
  Async<Status> settle_conditions(std::vector<NodeId> nodes);
  Async<Nothing> settle_in_turn(NodeId node, std::map<NodeId, Status>& results);
  Async<Status> settle(NodeId node);
  Async<Probed> probe_cpu(FaultId fault, Duration limit);
  Async<std::vector<Result<ProcessState>>> look_at_processes(FaultId fault, std::vector<NodeId> nodes);

  /// Remembers the nodes that the known faults may have taken down, before the final heal forgets those
  /// faults.
  void note_left_down();
  /// Until those nodes run, or the time is over.
  Async<Probed> probe_left_down(MonotonicTime deadline);

  // Nodes that leave and come back (agents_return.cc).
  [[nodiscard]] bool was_away(NodeId node, MonotonicTime since) const;
  [[nodiscard]] std::vector<Endpoint> present_endpoints() const;
  void lose(NodeId node, MonotonicTime last_seen);
  /// Those of `nodes` that were lost at some moment after `since`. A loss shows only after some seconds, so
  /// this waits while one of their agents does not answer.
  Async<std::set<NodeId>> find_lost(std::vector<NodeId> nodes, MonotonicTime since);
  Async<Nothing> watch_runtime();
  Async<Nothing> look_after(NodeId node);
  Async<Status> tell_agent(NodeId node, std::string method, std::string path, std::string body);
  Async<Status> tell_addresses(NodeId node);
  void follow_move(const Endpoint& found);
  Async<Status> bring_back(NodeId node);
  /// Both move `earliest` on to the last moment at which the node was seen not to be there.
  Async<Status> start_again(NodeId node, MonotonicTime deadline, MonotonicTime& earliest);
  Async<Result<Endpoint>> find_again(NodeId node, MonotonicTime deadline, MonotonicTime& earliest);
  Async<Status> catch_up(NodeId node, MonotonicTime deadline);
  Async<Status> give_faults(NodeId node, bool network_only, std::set<FaultId>& given);
  void note_return(NodeId node, Duration unguarded);
  void add_returns(Value& measured);

  // Faults towards a dependency or the clients (agents_remote.cc).
  using Addresses = std::set<std::string>;  ///< each with its port, if it has one
  /// The bodies for its agents. Every error is kUnsupported, because nothing has been done.
  Async<Result<std::map<NodeId, std::string>>> prepare_remote(FaultId id, RemoteFault fault);
  /// As seen from `nodes`.
  Async<Result<Addresses>> find_remote(Remote remote, std::vector<NodeId> nodes);
  Async<Result<Addresses>> find_host(Remote host, std::vector<NodeId> nodes);
  Async<Result<Addresses>> find_service(Remote service, std::vector<NodeId> nodes);
  Async<Result<Addresses>> find_clients(std::vector<NodeId> nodes);
  /// Our own requests to the node then suffer as those of the clients do.
  [[nodiscard]] bool is_hidden_from_clients(NodeId node) const;

  // Faults that are asked of the cluster itself.
  Async<EnvironmentResult> ask_cluster(FaultId fault, FaultSpec spec);
  Async<Probed> hand_over(FaultId fault, NodeId target);
  /// Until the members are as the faults known want them, whoever has to be asked for it. `fault`: this is
  /// for it, and over when it is.
  Async<Probed> settle_members(std::optional<FaultId> fault, MonotonicTime deadline);
  /// Looks once.
  Async<Probed> probe_cluster(FaultSpec spec);
  /// Of those nodes that answer.
  Async<std::vector<NodeStatus>> ask_statuses();
  Async<Status> ask_node(NodeId node, std::string path, std::string body);
  [[nodiscard]] Membership wanted_members() const;

  [[nodiscard]] ReachExpectation expectation(std::optional<FaultId> in_question,
                                             bool expected_in_force) const;
  /// The packet faults that links should show now.
  [[nodiscard]] std::vector<PacketFault> packet_faults(FaultId in_question, bool expected_in_force) const;
  /// What the links of the fault that no partition cuts should be like.
  [[nodiscard]] std::map<Cut, PacketFault> expected_links(FaultId fault, bool expected_in_force) const;
  [[nodiscard]] std::string process_problem(NodeId node, const Known& known, const ProcessState& state,
                                            bool expected_in_force) const;
  [[nodiscard]] bool struck_by_another(NodeId node, FaultId but) const;
  [[nodiscard]] const Endpoint& endpoint(NodeId node) const;
  [[nodiscard]] std::vector<NodeId> all_nodes() const;
  [[nodiscard]] HttpRequest to_agent(NodeId node, std::string method, std::string_view path,
                                     std::string body) const;
  [[nodiscard]] std::vector<HttpRequest> to_agents(const std::vector<NodeId>& nodes, const char* method,
                                                   std::string_view path, const std::string& body = "") const;
  [[nodiscard]] std::vector<HttpRequest> to_nodes(const std::vector<NodeId>& nodes, const char* method,
                                                  std::string_view path, const std::string& body = "") const;

  std::vector<Endpoint> endpoints_;
  std::string token_;
  const NodeApi node_api_;
  Transport& transport_;
  Events events_;
  /// The nodes and the further addresses of each.
  std::map<std::string, std::pair<std::vector<NodeId>, std::vector<std::string>>> roles_;
  NodeRuntime* const runtime_;           ///< null: agents do it
  std::map<NodeId, Presence> presence_;  ///< of every node
  std::set<NodeId> starting_;            ///< that the runtime is to start, the first one first
  std::uint64_t moves_ = 0;              ///< changes of `endpoints_` so far
  Value::List returns_;                  ///< that no result has told of yet
  std::map<FaultId, Known> faults_;
  std::set<NodeId> left_down_;   ///< see note_left_down()
  std::set<NodeId> damaged_;     ///< for good, so they may refuse to start
  bool members_struck_ = false;  ///< by any fault so far: the last heal looks after them
  std::uint64_t last_nonce_;     ///< only grows
  Alarms alarms_;
  Flows flows_;  ///< last, so that flows go before what they use
};

}  // namespace ordeal::env
