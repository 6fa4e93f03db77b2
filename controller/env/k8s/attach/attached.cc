#include "controller/env/k8s/attach/attached.h"

#include "controller/env/container/caretaker.h"
#include "controller/env/container/run_owner.h"
#include "controller/env/k8s/attach/attach_label.h"
#include "controller/env/k8s/attach/extra_agents.h"
#include "controller/env/k8s/attach/target.h"
#include "controller/env/k8s/cluster/moment.h"
#include "controller/env/k8s/cluster/pod_cluster.h"
#include "controller/env/k8s/objects/manifests.h"
#include "controller/plan/listed_faults.h"
#include "os/clocks.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <cstdio>
#include <set>

namespace ordeal::env::k8s {
namespace {

// The run gives a fault 45 s in all.
constexpr Duration kEndLimit = seconds(30);
constexpr Duration kExtraAgentsLimit = seconds(12);
constexpr Duration kDeletionLimit = seconds(42);
constexpr std::int64_t kGraceSecondsMax = 30;

constexpr Duration kProcessLease = seconds(10);
constexpr Duration kProcessLeaseAgain = seconds(2);

/// Asks this run's agents to heal and to end, which Kubernetes cannot make them do. One that is starting is
/// waited for. One that starts later hears from nobody, and ends.
Status send_agents_away(PodWatch& watch, const std::string& run, const std::string& token) {
  return watch.wait_until(kEndLimit, [&] {
    Status status;
    std::vector<HttpRequest> requests;
    for (const auto& [name, pod] : watch.pods()) {
      for (const auto& [called, container] : pod.containers) {
        if (!called.starts_with(run) || !(container.running || container.starting())) continue;
        if (container.running)
          requests.push_back(to_pod_agent(pod.ipv4, token, "POST", "/quit", "", port_of_agent(called)));
        status = not_yet(fmt::format("the agent in {} is still running. It exits within 2 minutes", name));
      }
    }
    static_cast<void>(fetch_now(std::move(requests)));  // Ignored: the watch shows whether they have ended.
    return status;
  });
}

class AttachedSet final : public PodCluster {
 public:
  AttachedSet(Settings settings, ClusterOptions options, Access access)
      : PodCluster(std::move(options), std::move(access)),
        settings_(std::move(settings)),
        has_agents_(options_.plan == nullptr || needs_agents(*options_.plan)),
        changes_(options_.plan != nullptr && has_changes(*options_.plan)) {}
  // NOLINTNEXTLINE(bugprone-exception-escape): a Result is read only as what it holds
  ~AttachedSet() override {
    // After a start that failed, too, the user has to hear what stays in the pods.
    for (const std::string& left : stop()) std::fprintf(stderr, "note: %s\n", left.c_str());
  }

  Status set_up() {
    auto target = find_target(api_, options_.attach);
    if (!target.ok()) return target.error();
    target_ = *std::move(target);
    // Again, because the label may have been set since the first run of a series.
    if (const auto label = check_attach_label(api_, target_.pods); !label.ok()) return label.error();
    heed_quota(api_, target_);
    if (Status admitted = has_agents_ ? heed_policy(api_, target_, image_) : Status(); !admitted.ok())
      return admitted;
    if (target_.pods.size() != options_.nodes)
      return not_yet(target_.name + " was scaled while the run was starting. Try again");
    traces_ = has_agents_ && target_.why_no_process.empty() &&
              (options_.plan == nullptr || strikes_processes(*options_.plan));
    duplicates_ = target_.may_duplicate && (options_.plan == nullptr || duplicates_packets(*options_.plan));
    opens_memory_ =
        traces_ && target_.may_open_memory && options_.plan != nullptr && opens_memory(*options_.plan);
    if (Status watched = watch(target_.selector, target_.pods, target_.containers, target_.more_containers);
        !watched.ok())
      return watched;
    attached_ = true;
    caretaker_ = docker::Caretaker([this] {
      Api own(api_.access());
      PodWatch pods(own, target_.selector);
      static_cast<void>(undo_changes(own));  // Ignored, as is the next: there is nobody left to tell.
      static_cast<void>(send_agents_away(pods, run_, token_).ok());
    });
    Status ready = changes_ ? follow_services(settings_) : Status();
    if (ready.ok() && has_agents_) ready = claim();
    if (ready.ok()) ready = meet_agents(settings_.image);
    return ready.ok() && has_extra_agents() ? meet_extra_agents() : ready;
  }

  std::vector<std::string> stop() override {
    if (!std::exchange(attached_, false)) return {};
    std::vector<std::string> left = undo_changes(api_);
    if (Status gone = send_agents_away(*watch_, run_, token_); !gone.ok())
      left.push_back(gone.error().message);
    caretaker_.dismiss();
    drain_logs();
    std::vector<std::string> marked;
    for (const auto& [name, pod] : watch_->pods()) {
      const auto first = pod.containers.lower_bound(run_);
      if (first != pod.containers.end() && first->first.starts_with(run_)) marked.push_back(name);
    }
    if (!replaced_.empty())
      left.push_back(fmt::format("pods replaced after a kill: {}", fmt::join(replaced_, ", ")));
    if (!marked.empty())
      left.push_back(fmt::format(
          "the containers {}-* stay listed in {} until the pods are replaced (`kubectl rollout restart`)",
          run_, fmt::join(marked, ", ")));
    return left;
  }

  [[nodiscard]] bool carries_out(const FaultSpec& spec) const override {
    return NodeRuntime::carries_out(spec) && (traits_of(spec).kills() || has_extra_agents());
  }

  [[nodiscard]] bool has_agents() const override { return has_agents_; }

  [[nodiscard]] std::string why_spared(const WorkloadName& workload,
                                       ChangeFault::Action action) const override {
    const auto& spared =
        action == ChangeFault::Action::kScale ? target_.why_no_scale : target_.why_no_rollout;
    return action != ChangeFault::Action::kEvict && spared.contains(workload) ? spared.at(workload) : "";
  }

  [[nodiscard]] std::string why_declined(const FaultSpec& spec) override {
    const auto* kill = std::get_if<KillFault>(&spec);
    if (kill == nullptr || kill->deletes_pod || target_.why_no_deletion.empty()) return {};
    if (kill->grace() > Duration())
      return "only the deletion of its pod stops an attached node cleanly, but " + target_.why_no_deletion;
    if (options_.plan == nullptr || lists_kills(*options_.plan)) return {};
    poll_pods();
    for (const NodeId node : kill->nodes) {
      const Member& member = member_of(node);
      if (pod_of(member).container(member.container).meets_back_off(os::now().wall))
        return fmt::format(
            "{} has restarted in the last 10 minutes, so the kubelet would delay its next start", member.pod);
    }
    return {};
  }

  Async<Status> shut_down(Transport& transport, NodeId node, Duration /*grace*/) override {
    replaced_.insert(member_of(node).pod);
    return delete_pod(transport, node);
  }

  /// Nothing starts a container but the kubelet; locate() waits for that.
  Async<Status> bring(Transport& transport, NodeId node, Condition condition) override {
    Visit& visit = visits_[node];
    Status done;
    if (condition == Condition::kDead) {
      if (!visit.dead) done = co_await kill(transport, node);
      co_return done;
    }
    if (std::exchange(visit.dead, false)) visit.due = os::monotonic_now();
    if (condition == Condition::kPaused && has_extra_agents()) {
      done = co_await pause(transport, node);
    } else if (!visit.paused_pod.empty()) {
      done = co_await resume(transport, node);
    }
    co_return done;
  }

  /// Gracefully: a forced deletion could let two pods of a StatefulSet run under one name.
  Async<Status> delete_pod(Transport& transport, NodeId node) override {
    Visit& visit = visits_[node];
    if (visit.dead) co_return Status();
    poll_pods();
    Member& member = member_of(node);
    if (Status runs = check_running(member); !runs.ok()) co_return runs;
    const Pod before = pod_of(member);
    const MonotonicTime began = begin_outage(member, before);
    Request deletion(api_, deletion_of(before));
    for (bool accepted = false; os::monotonic_now() < began + kDeletionLimit;) {
      if (const auto result = accepted ? std::nullopt : deletion.poll()) {
        if (!result->ok()) co_return result->error();
        accepted = true;
      }
      poll_pods();
      const Pod now = watch_->pod(before.name);
      const auto runs = [&](const auto& killed) { return now.container(killed.first).running; };
      if (accepted && (now.uid != before.uid || (now.deleted && std::ranges::none_of(visit.killed, runs))))
        co_return confirm_outage(visit, os::monotonic_now());  // It may have served during its grace period.
      co_await Moment(transport);
    }
    co_return not_yet(
        fmt::format("{} is still running {} after its deletion", before.name, to_text(kDeletionLimit)));
  }

  /// During a kill this tells of the process that was killed, though the kubelet may have started the next.
  Async<Result<ProcessState>> look(Transport& transport, NodeId node) override {
    poll_pods();
    Visit& visit = visits_[node];
    const Pod pod = pod_of(member_of(node));
    const std::string& id = pod.container(member_of(node).container).id;
    ProcessState state;
    state.alive = !visit.dead && check_running(member_of(node)).ok();
    if (state.alive && std::exchange(visit.seen, id) != id) ++visit.incarnation;
    state.incarnation = visit.incarnation;
    if (!state.alive || !visit.asks_agents) co_return state;
    std::vector<HttpRequest> requests = to_agents(pod, "POST", "/probe", process_probe_body());
    const std::vector<HttpAnswer> answers = co_await fetch(transport, std::move(requests));
    std::size_t stopped = 0;
    for (const HttpAnswer& answer : answers) {
      const Result<ProcessState> one = parse_process_state(answer, node);
      if (!one.ok()) co_return one;
      if (one->threads_stopped) ++stopped;
      if (one->threads_stopped != visit.paused) state.state = one->state;
    }
    // A pause has to hold all of them, and its heal has to release all of them.
    state.threads_stopped = visit.paused ? stopped == answers.size() : stopped > 0;
    co_return state;
  }

  [[nodiscard]] std::vector<NodeId> take_lost() override {
    std::vector<NodeId> lost = PodCluster::take_lost();
    note_restarts();
    if (has_extra_agents()) keep_extra_agents();
    return lost;
  }

  [[nodiscard]] std::vector<Downtime> take_downtimes() override {
    note_restarts();
    return std::exchange(downtimes_, {});
  }

  [[nodiscard]] std::map<std::string, NodeId> names() const override {
    std::map<std::string, NodeId> names;
    for (const Member& member : members_) names.emplace(member.pod, member.node);
    return names;
  }

 private:
  /// What has been done at a node. Containers and pods by their ids.
  struct Visit {
    std::string joined;                         ///< the node's container when its agent was added
    std::map<std::string, std::string> killed;  ///< the last that were, by their names
    std::string deleted;                        ///< the last pod that was, to spare it the back-off
    std::string seen;                           ///< of `incarnation`
    std::uint64_t incarnation = 0;
    bool dead = false;  ///< a kill is in force
    bool second_try = false;
    std::optional<Request> change;
    // The parts of the Downtime that is not complete yet.
    std::optional<MonotonicTime> from;
    std::optional<MonotonicTime> due;
    std::optional<MonotonicTime> to;
    // Where the node has several containers.
    std::optional<ExtraAgents> extra;
    std::string paused_pod;    ///< whose agents were asked to pause, and not yet to resume
    bool paused = false;       ///< all of them have confirmed it
    std::uint64_t pauses = 0;  ///< so far
    bool asks_agents = false;  ///< the last fault was a pause, which the kubelet cannot see
  };

  [[nodiscard]] std::vector<std::string> undo_changes(Api& api) const {
    if (changes_ && !image_.empty()) service_load_.remove_pod(api);
    return changes_ ? restore_own_replicas(api, target_.workloads, controller_) : std::vector<std::string>();
  }

  [[nodiscard]] bool has_extra_agents() const { return traces_ && !target_.more_containers.empty(); }

  /// To each agent that sees a container's processes.
  [[nodiscard]] std::vector<HttpRequest> to_agents(const Pod& pod, const std::string& method,
                                                   const std::string& path,
                                                   const std::string& body = {}) const {
    std::vector<HttpRequest> requests;
    for (std::size_t i = 0; i <= target_.more_containers.size(); ++i) {
      requests.push_back(
          to_pod_agent(pod.ipv4, token_, method, path, body, i == 0 ? kAgentPort : extra_agent_port(i - 1)));
    }
    return requests;
  }

  /// From here on, the end of these containers and of their agents is no news.
  MonotonicTime begin_outage(Member& member, const Pod& pod) {
    note_restarts();
    Visit& visit = visits_[member.node];
    visit.killed[member.container] = pod.container(member.container).id;
    for (const Companion& more : member.companions) visit.killed[more.name] = pod.container(more.name).id;
    visit.from = visit.due = visit.to = std::nullopt;
    visit.paused_pod.clear();
    visit.paused = visit.asks_agents = false;
    member.agent_id.clear();
    member.awaited = false;
    member.killed = true;
    return os::monotonic_now();
  }

  static Status confirm_outage(Visit& visit, MonotonicTime began) {
    visit.dead = true;
    visit.from = began;
    return {};
  }

  void note_restarts() {
    for (auto& [node, visit] : visits_) {
      if (!visit.from) continue;
      const Pod pod = pod_of(member_of(node));
      const auto is_new = [&](const auto& killed) {
        return pod.runs(killed.first) && pod.container(killed.first).id != killed.second;
      };
      if (!visit.to && std::ranges::all_of(visit.killed, is_new)) visit.to = os::monotonic_now();
      if (!visit.to || !visit.due) continue;
      downtimes_.push_back({node, *visit.from, *visit.due, *visit.to});
      visit.from = std::nullopt;
    }
  }

  Async<Status> kill(Transport& transport, NodeId node) {
    Status ready = co_await greet_extra_agents(transport, node);
    Member& member = member_of(node);
    if (ready.ok()) ready = check_running(member);
    if (!ready.ok()) co_return ready;
    Visit& visit = visits_[node];
    const Pod before = pod_of(member);
    const MonotonicTime began = begin_outage(member, before);
    member.known_end = before.container(member.container).id;
    for (Companion& more : member.companions) more.known_end = before.container(more.name).id;
    std::vector<HttpRequest> requests =
        to_agents(before, "PUT", "/faults/kill", process_fault_body("kill", kProcessLease));
    const std::vector<HttpAnswer> answers = co_await fetch(transport, std::move(requests));
    const auto has_ended = [&](const std::string& name) {
      return pod_of(member).container(name).ended_id == visit.killed.at(name);
    };
    // The agent dies with the node and may not answer. The proof is the kubelet's word.
    for (const MonotonicTime end = os::monotonic_now() + kEndLimit; os::monotonic_now() < end;) {
      poll_pods();
      if (std::ranges::all_of(visit.killed, [&](const auto& killed) { return has_ended(killed.first); }))
        co_return confirm_outage(visit, began);
      co_await Moment(transport);
    }
    std::size_t survivor = 0;
    for (std::size_t i = 0; i < answers.size(); ++i) {
      const std::string& name = i == 0 ? member.container : member.companions[i - 1].name;
      if (has_ended(name)) continue;
      survivor = i;
      (i == 0 ? member.known_end : member.companions[i - 1].known_end) = before.container(name).ended_id;
    }
    co_return not_yet(fmt::format("{} is still running after the kill: {}", member.pod,
                                  answer_error(answers[survivor], node).message));
  }

  Async<Status> pause(Transport& transport, NodeId node) {
    Status done = co_await greet_extra_agents(transport, node);
    if (!done.ok()) co_return done;
    Visit& visit = visits_[node];
    const Pod pod = pod_of(member_of(node));
    visit.paused_pod = pod.uid;
    visit.asks_agents = true;
    ++visit.pauses;
    std::vector<HttpRequest> requests =
        to_agents(pod, "PUT", "/faults/pause", process_fault_body("pause", kProcessLease));
    const std::vector<HttpAnswer> answers = co_await fetch(transport, std::move(requests));
    for (const HttpAnswer& answer : answers) {
      if (done.ok()) done = judge_fault_answer(answer, node, "in-force");
    }
    visit.paused = done.ok();
    co_return done;
  }

  Async<Status> resume(Transport& transport, NodeId node) {
    Visit& visit = visits_[node];
    visit.paused = false;
    if (const Pod pod = pod_of(member_of(node)); pod.uid == visit.paused_pod) {
      std::vector<HttpRequest> requests = to_agents(pod, "DELETE", "/faults/pause");
      const std::vector<HttpAnswer> answers = co_await fetch(transport, std::move(requests));
      for (const HttpAnswer& answer : answers) {
        // An agent that has gone has taken its pause with it.
        if (answer.sent && answer.status != 200) co_return answer_error(answer, node);
      }
    }
    visit.paused_pod.clear();
    co_return Status();
  }

  Status provide_extra_agents(const Member& member) {
    std::optional<ExtraAgents>& extra = visits_[member.node].extra;
    if (!extra) {
      const auto name = [this] { return fmt::format("{}-{}", run_, ++agents_); };
      const auto patch = [this, node = member.node](const Pod& pod, const ExtraAgents::Addition& added) {
        Endpoint self = endpoints_[node.value() - 1];
        self.agent_port = added.port;
        std::vector<std::string> command = command_of_visitor(self);
        command.insert(command.end(), {"--target-pid", "1", "--only-target"});
        return Question{"PATCH", api_.path("pods/" + pod.name + "/ephemeralcontainers"),
                        ephemeral_patch({token_, added.name, image_, command, added.container})};
      };
      extra.emplace(api_, target_.more_containers, ExtraAgents::Maker{name, patch});
    }
    return extra->provide(pod_of(member));
  }

  [[nodiscard]] Status judge_greetings(const std::vector<HttpAnswer>& answers, const Member& member) const {
    for (std::size_t i = 1; i < answers.size(); ++i) {
      if (const Status own = judge_node_answer(answers[i], member.node); !own.ok())
        return not_yet(fmt::format("{}. Check that NetworkPolicies allow TCP {} to {}", own.error().message,
                                   extra_agent_port(i - 1), member.pod));
    }
    return {};
  }

  Status meet_extra_agents() {
    return watch_->wait_until(kPodStartLimit, [this]() -> Status {
      poll();
      Status all;
      for (const Member& member : members_) {
        Status one = provide_extra_agents(member);
        if (one.ok()) one = judge_greetings(fetch_now(to_agents(pod_of(member), "GET", "/node")), member);
        if (!one.ok() && one.error().code != ErrorCode::kUnavailable) return one;
        if (all.ok()) all = std::move(one);
      }
      return all;
    });
  }

  /// They may still be starting after the node's last return, and a fault must hit all containers or none.
  Async<Status> greet_extra_agents(Transport& transport, NodeId node) {
    if (!has_extra_agents()) co_return Status();
    for (const MonotonicTime end = os::monotonic_now() + kExtraAgentsLimit;;) {
      poll_pods();
      Status ready = provide_extra_agents(member_of(node));
      if (ready.ok()) {
        std::vector<HttpRequest> requests = to_agents(pod_of(member_of(node)), "GET", "/node");
        const std::vector<HttpAnswer> answers = co_await fetch(transport, std::move(requests));
        ready = judge_greetings(answers, member_of(node));
      }
      if (ready.ok() || os::monotonic_now() >= end) co_return ready;
      co_await Moment(transport);
    }
  }

  /// The run renews the leases of a pod's first agent only, and cannot tell whether our pause still holds.
  void keep_extra_agents() {
    const MonotonicTime now = os::monotonic_now();
    leases_.wait(now);
    const bool renews = now >= next_lease_;
    if (renews) next_lease_ = now + kProcessLeaseAgain;
    for (const Member& member : members_) {
      const Visit& visit = visits_[member.node];
      if (member.agent_id.empty()) continue;
      // Ignored: the next fault on this node waits for them, and says why they are missing.
      static_cast<void>(provide_extra_agents(member).ok());
      if (!renews) continue;
      const std::uint64_t held = visit.paused ? visit.pauses : 0;
      for (HttpRequest& request : to_agents(pod_of(member), "POST", "/lease", lease_body(kProcessLease))) {
        leases_.start(std::move(request), [this, node = member.node, held](const HttpAnswer& answer) {
          check_pause(node, held, answer);
        });
      }
    }
  }

  /// `held`: Visit::pauses if the node was paused when the agent was asked, else 0.
  void check_pause(NodeId node, std::uint64_t held, const HttpAnswer& answer) {
    Visit& visit = visits_[node];
    if (!visit.paused || visit.pauses != held) return;
    const auto states = parse_fault_states(answer, node);
    if (!states.ok()) return;  // Ignored: the next answer shows whether the lease has expired.
    if (const auto found = states->find("pause"); found != states->end() && found->second.state == "in-force")
      return;
    visit.paused = false;
    deaths_.push_back({node, fmt::format("the pause of a container of {} ended early", member_of(node).pod)});
  }

  /// Of runs that begin together, the one whose agent is first in the first pod goes on: the API server takes
  /// the patch only if that pod is still as we saw it, without another's agent.
  Status claim() {
    constexpr int kTriesMax = 10;
    Member& first = members_.front();
    first.agent = fmt::format("{}-{}", run_, ++agents_);
    for (int tries = 1;; ++tries) {
      const auto seen = api_.ask({"GET", api_.path("pods/" + first.pod)});
      if (!seen.ok()) return seen.error();
      Target again = target_;
      if (Status vacant = add_pod(again, *seen); !vacant.ok()) return vacant;
      const Pod pod = parse_pod(*seen);
      visits_[first.node].joined = pod.container(first.container).id;
      const auto added = api_.ask(addition_of_agent(first, pod.version));
      if (added.ok()) return {};
      if (added.error().code != ErrorCode::kUnavailable || tries == kTriesMax)
        return explain_policy(added.error(), api_.access().name_space);
    }
  }

  Status provide_agent(Member& member) override {
    Visit& visit = visits_[member.node];
    const Pod pod = pod_of(member);
    if (visit.change) {
      const auto result = visit.change->poll();
      if (!result) return not_yet("Kubernetes has not answered yet");
      visit.change.reset();
      if (result->ok()) return {};
      visit.joined.clear();
      return explain_policy(result->error(), api_.access().name_space);
    }
    if (!has_agents_) {
      member.agent = member.container;  // The node is there when its own container runs.
      return check_running(member);
    }
    const Container& node = pod.container(member.container);
    if (Status runs = check_running(member); !runs.ok()) {
      spare_back_off(visit, pod);
      return runs;
    }
    const bool same_node = visit.joined == node.id;
    const Container& agent = pod.container(member.agent);
    if (agent.running && (same_node || !traces_)) return {};
    // An agent that ends while its node runs on is replaced once in a run: each stays in the pod's spec.
    if (same_node &&
        (agent.ended_id.empty() || member.pod_uid.empty() || std::exchange(visit.second_try, true)))
      return {};
    visit.joined = node.id;
    member.agent = fmt::format("{}-{}", run_, ++agents_);
    visit.change.emplace(api_, addition_of_agent(member));
    return not_yet(pod.hindrance(member.agent));
  }

  /// The kubelet doubles its wait with each restart, up to five minutes. A new pod starts at once.
  void spare_back_off(Visit& visit, const Pod& pod) {
    const auto waits = [&](const auto& killed) {
      const Container& container = pod.container(killed.first);
      return !container.running && container.ended_id == killed.second && container.restarts > 0;
    };
    if (!target_.why_no_deletion.empty() || pod.deleted || visit.deleted == pod.uid ||
        std::ranges::none_of(visit.killed, waits))
      return;
    visit.deleted = pod.uid;
    replaced_.insert(pod.name);
    visit.change.emplace(api_, deletion_of(pod));
  }

  /// A grace period of 0 would remove the pod from the API before its containers have ended.
  [[nodiscard]] Question deletion_of(const Pod& pod) const {
    return {"DELETE", api_.path("pods/" + pod.name),
            fmt::format(R"({{"gracePeriodSeconds":{},"preconditions":{{"uid":"{}"}}}})",
                        std::clamp<std::int64_t>(pod.grace_seconds, 1, kGraceSecondsMax), pod.uid)};
  }

  [[nodiscard]] std::vector<std::string> command_of_visitor(const Endpoint& self) const {
    std::vector<std::string> command = command_of_agent({self, {}, "", ""}, "", false);
    // An agent that we cannot reach cannot be told to end, and would keep the next run out of its pod.
    command.insert(command.end(), {"--alone-max", "120", "--first-request-max",
                                   std::to_string(kAgentAnswerLimit.ms() / 1000)});
    return command;
  }

  [[nodiscard]] Question addition_of_agent(const Member& member, const std::string& version = {}) const {
    std::vector<std::string> command = command_of_visitor(endpoints_[member.node.value() - 1]);
    if (traces_) command.insert(command.end(), {"--target-pid", "1"});
    return {"PATCH", api_.path("pods/" + member.pod + "/ephemeralcontainers"),
            ephemeral_patch({token_, member.agent, image_, command, traces_ ? member.container : "", version,
                             duplicates_, opens_memory_})};
  }

  const Settings settings_;
  const std::string image_ = settings_.image;
  const bool has_agents_;
  const bool changes_;  ///< the plan has planned changes
  const std::string controller_ = docker::controller_name();
  Target target_;
  bool traces_ = false;
  bool duplicates_ = false;
  bool opens_memory_ = false;
  bool attached_ = false;
  unsigned agents_ = 0;  ///< added so far: a name cannot be used again
  std::map<NodeId, Visit> visits_;
  std::set<std::string> replaced_;
  std::vector<Downtime> downtimes_;  ///< not taken yet
  Transport leases_;
  MonotonicTime next_lease_;
};

}  // namespace

Result<std::unique_ptr<Cluster>> attach_to_stateful_set(const Settings& settings, Access access,
                                                        ClusterOptions options) {
  auto cluster = std::make_unique<AttachedSet>(settings, std::move(options), std::move(access));
  if (Status status = cluster->set_up(); !status.ok()) return status.error();
  return std::unique_ptr<Cluster>(std::move(cluster));
}

}  // namespace ordeal::env::k8s
