#pragma once
// What a StatefulSet that a run has started (started.h) and one that it is attached to (attached.h) have in
// common: pods that are watched, whose logs are kept, and which may come back at other addresses.

#include "controller/env/addresses.h"
#include "controller/env/cluster.h"
#include "controller/env/container/caretaker.h"
#include "controller/env/faults/agent_injector.h"
#include "controller/env/faults/runtime.h"
#include "controller/env/k8s/api/log_stream.h"
#include "controller/env/k8s/api/services.h"
#include "controller/env/k8s/cluster/change.h"
#include "controller/env/k8s/cluster/service_entry.h"
#include "controller/env/k8s/cluster/succession.h"

#include <deque>
#include <optional>
#include <string>
#include <vector>

namespace ordeal::env::k8s {

class PodCluster : public Cluster, public NodeRuntime, public Release {
 public:
  [[nodiscard]] const std::vector<Endpoint>& endpoints() const override { return endpoints_; }
  [[nodiscard]] const std::string& token() const override { return token_; }
  [[nodiscard]] NodeRuntime* runtime() override { return this; }
  [[nodiscard]] std::vector<Death> deaths() override;
  [[nodiscard]] std::map<NodeId, std::int64_t> restarts() override {
    poll();
    return restarts_;
  }
  [[nodiscard]] std::vector<std::string> logs() const override;

  Async<Result<Endpoint>> locate(Transport& transport, Endpoint last) override;
  [[nodiscard]] std::vector<NodeId> take_lost() override;
  [[nodiscard]] std::optional<MonotonicTime> started_unasked(NodeId node) const override;
  [[nodiscard]] Duration return_limit() const override { return kPodStartLimit; }
  [[nodiscard]] ServiceLookup look_up_service(const Remote& service) override {
    return k8s::look_up_service(api_, service);
  }
  [[nodiscard]] std::optional<std::string> prober_address(NodeId node) override {
    return pod_of(member_of(node)).machine_address;
  }

  [[nodiscard]] bool is_replacing(NodeId node) const override {
    return members_.at(node.value() - 1).expected > 0;
  }
  [[nodiscard]] std::string api_server_host() const override { return kApiServerHost; }

  [[nodiscard]] Result<std::string> route(NodeId node) override;
  [[nodiscard]] Placement placement() const override;
  [[nodiscard]] std::map<std::string, std::string> whereabouts(NodeId node) const override;
  [[nodiscard]] Result<std::vector<std::string>> tool_environment() const override;
  void expect_replacements(bool expected) override;
  [[nodiscard]] bool has_all_nodes() const override;

  [[nodiscard]] std::vector<Node> release_nodes() const override;
  [[nodiscard]] const PodWatch& pod_watch() const override { return *watch_; }
  [[nodiscard]] const ServiceEntry* service_entry() const override { return entry_ ? &*entry_ : nullptr; }
  [[nodiscard]] ServiceLoad& service_load() override { return service_load_; }
  [[nodiscard]] std::uint32_t lossless_replicas() const override { return options_.system.lossless_replicas; }
  void expect_replacement(NodeId node, bool expected) override {
    member_of(node).expected += expected ? 1 : -1;
  }
  [[nodiscard]] Duration patience() const override { return patience_; }

  /// As Place::injector: that of the agents and the planned changes, with an Event for each fault. Requires:
  /// `cluster` is a PodCluster.
  [[nodiscard]] static FaultInjectorFactory injector(Cluster& cluster, NodeApi nodes);

 protected:
  /// For an agent that runs to answer for the first time.
  static constexpr Duration kAgentAnswerLimit = seconds(45);

  /// A further container of the node.
  struct Companion {
    Companion(Api& api, std::string called) : name(std::move(called)), log(api, true) {}

    std::string name;
    std::string known_end;  ///< as Member::known_end
    LogStream log;
  };
  struct Member {
    Member(Api& api, bool attached) : node_log(api, attached), agent_log(api) {}

    NodeId node;
    std::string pod;  ///< changes when the replacement of a pod has another name
    WorkloadName workload;
    std::string container;  ///< the node's
    std::string agent;      ///< name of its container
    std::string agent_id;   ///< of the container that the controller speaks to; empty: it is away
    std::string pod_uid;    ///< of the pod that this was in
    std::string known_end;  ///< id of the node's last container whose end is no news
    std::string node_id;    ///< of the node's last container that was seen to run
    MonotonicTime started;  ///< when that was first seen
    bool awaited = false;   ///< located, though Kubernetes does not say yet that its agent runs
    bool killed = false;    ///< by the plan, and not sought since
    bool strayed = false;   ///< it is sought though the plan did not end it, and the history does not say so
    MonotonicTime sought;   ///< last
    int expected = 0;       ///< planned changes that may replace its pod
    bool was_ready = false;
    bool has_entered = false;                ///< its Service has had its pod, so its requests go through that
    std::optional<MonotonicTime> restarted;  ///< its program, when the supervisor last did that
    int failed_starts = 0;                   ///< of its program, because a command could not be run
    LogStream node_log;
    LogStream agent_log;
    std::deque<Companion> companions;
  };

  PodCluster(ClusterOptions options, Access access);

  /// Draws the token and begins to watch these pods, n1 first. `containers`: the node's in each, or one name
  /// for all. `more`: those that every node has besides.
  [[nodiscard]] Status watch(const std::string& selector, const std::vector<std::string>& pods,
                             const std::vector<std::string>& containers,
                             const std::vector<std::string>& more = {});
  /// From now on the load follows the Services of the nodes. Planned changes also get a load through them.
  [[nodiscard]] Status follow_services(const Settings& settings);
  /// kInvalidArgument: the plan targets a zone or a machine that has no pod.
  [[nodiscard]] Status learn_zones();
  /// Until all agents run, know each other, and have said that they can do what the plan has.
  [[nodiscard]] Status meet_agents(const std::string& image);
  /// Repeats a request to each agent until it says 200.
  [[nodiscard]] Status tell_agents(const std::string& method, const std::string& path,
                                   const std::string& body = {});
  /// Takes in what the API server has sent about the pods, and follows replacements. Does not wait.
  void poll_pods();
  /// The same, and keeps the logs and notes which containers have ended.
  void poll();
  /// Until the logs of containers that have ended are complete, for a short while at most.
  void drain_logs();
  [[nodiscard]] std::string log_of(const Member& member, std::string_view what) const;
  [[nodiscard]] std::string log_end(const Member& member, std::string_view what);
  [[nodiscard]] Member& member_of(NodeId node) { return members_.at(node.value() - 1); }
  [[nodiscard]] Pod pod_of(const Member& member) const { return watch_->pod(member.pod); }
  /// kUnavailable: one of the node's containers does not run.
  [[nodiscard]] Status check_running(const Member& member) const;
  /// The agent's command line. It learns addresses later.
  [[nodiscard]] std::vector<std::string> command_of_agent(NodeSite site, const std::string& token_file,
                                                          bool shim) const;

  /// Does the next thing that gets the member an agent, without waiting. kUnavailable: not yet.
  [[nodiscard]] virtual Status provide_agent(Member& member) = 0;
  virtual void on_node_line(Member& /*member*/, const std::string& /*line*/) {}
  /// After each look at the pods.
  virtual void on_pods() {}
  /// Whether what the kubelet does to a container is a result of the run. It is for an application.
  [[nodiscard]] bool judges_kubelet() const { return !options_.node_names.empty(); }
  /// Whether the kubelet starts the container's program again when it exits, and not Ordeal's supervisor.
  [[nodiscard]] bool is_kubelets(const Container& container) const {
    return !options_.attach.empty() || (is_copy() && !container.is_supervised);
  }
  void note_memory_end(const Member& member, const Pod& pod, const std::string& container);

  ClusterOptions options_;
  Api api_;
  const std::string run_;
  std::string token_;
  std::optional<PodWatch> watch_;
  std::deque<Member> members_;
  std::vector<Endpoint> endpoints_;
  std::vector<Death> deaths_;  ///< not told yet
  std::map<NodeId, std::int64_t> restarts_;
  ServiceLoad service_load_{run_};
  docker::Caretaker caretaker_;

 private:
  [[nodiscard]] Status find_agent(Member& member);
  [[nodiscard]] Status check_agents(const std::string& image) const;
  void greet_agents() const;
  void note_search(Member& member);
  void note_end(Member& member, const Pod& pod, const std::string& container, std::string& known_end);
  /// True: a probe or the memory limit has ended the container, and that is told.
  bool note_kubelet_end(const Member& member, const Pod& pod, const std::string& container);
  void note_other_ends(const Member& member, const Pod& pod);

  Duration patience_ = kPodStartLimit;
  std::vector<NodeId> entries_;  ///< the nodes that get requests; empty: all
  std::optional<ServiceEntry> entry_;
  std::map<std::string, std::string> zones_;  ///< by machine, if the machines may be read
  std::set<std::string> other_ends_;  ///< ids of containers that are not a node's, whose end is no news
  Succession succession_{std::map<std::string, Pod>()};
};

/// Pods whose programs run under Ordeal's supervisor. The agents end and start those, and Kubernetes brings
/// pods back by itself.
class SupervisedPods : public PodCluster {
 public:
  [[nodiscard]] bool carries_out(const FaultSpec& /*spec*/) const override { return false; }
  Async<Status> bring(Transport& /*transport*/, NodeId /*node*/, Condition /*condition*/) override {
    co_return Status();
  }
  Async<Result<ProcessState>> look(Transport& /*transport*/, NodeId /*node*/) override {
    co_return Error{ErrorCode::kUnsupported, "only the agent can see the node's process"};
  }

 protected:
  using PodCluster::PodCluster;

 private:
  /// The supervisor's pid file is out of reach, but its log says the same.
  void on_node_line(Member& member, const std::string& line) override;
};

[[nodiscard]] HttpRequest to_pod_agent(const std::string& address, const std::string& token,
                                       const std::string& method, const std::string& path,
                                       const std::string& body = {}, std::uint16_t port = kAgentPort);

}  // namespace ordeal::env::k8s
