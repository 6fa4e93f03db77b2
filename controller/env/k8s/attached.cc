#include "controller/env/k8s/attached.h"

#include "controller/env/container/caretaker.h"
#include "controller/env/container/run_owner.h"
#include "controller/env/k8s/attach_label.h"
#include "controller/env/k8s/manifests.h"
#include "controller/env/k8s/pod_cluster.h"
#include "controller/env/k8s/target.h"
#include "os/clocks.h"
#include "os/fd.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <sys/timerfd.h>

#include <cstdio>
#include <set>

namespace ordeal::env::k8s {
namespace {

constexpr Duration kEndLimit = seconds(30);

/// `co_await Moment(transport)` lets the run go on for a twentieth of a second.
class Moment {
 public:
  explicit Moment(Transport& transport)
      : transport_(transport), timer_(::timerfd_create(CLOCK_MONOTONIC, TFD_CLOEXEC)) {}
  Moment(const Moment&) = delete;
  Moment& operator=(const Moment&) = delete;
  ~Moment() {
    if (timer_.open()) transport_.unwatch(timer_.get());
  }

  [[nodiscard]] bool await_ready() const { return !timer_.open(); }
  void await_suspend(std::coroutine_handle<> handle) {
    const itimerspec once{{}, {0, milliseconds(50).ns()}};
    ::timerfd_settime(timer_.get(), 0, &once, nullptr);
    transport_.watch(timer_.get(), [handle] { handle.resume(); });
  }
  void await_resume() const {}

 private:
  Transport& transport_;
  os::Fd timer_;
};

/// Asks this run's agents to heal and to end, which Kubernetes cannot make them do. One that is starting
/// may have its token already, and is waited for; one that starts later finds none, and ends.
Status send_agents_away(Api& api, PodWatch& watch, const std::string& run, const std::string& token) {
  const Status removed = api.remove("secrets/" + run);
  const Status ended = watch.wait_until(kEndLimit, [&] {
    Status status;
    std::vector<HttpRequest> requests;
    for (const auto& [name, pod] : watch.pods()) {
      for (const auto& [called, container] : pod.containers) {
        if (!called.starts_with(run) || !(container.running || container.starting())) continue;
        if (container.running) requests.push_back(to_pod_agent(pod.ipv4, token, "POST", "/quit"));
        status = not_yet(fmt::format("the agent in {} is still running. It exits within 2 minutes", name));
      }
    }
    static_cast<void>(fetch_now(std::move(requests)));  // Ignored: the watch shows whether they have ended.
    return status;
  });
  return removed.ok() ? ended : removed;
}

class AttachedSet final : public PodCluster {
 public:
  AttachedSet(std::string image, ClusterOptions options, Access access)
      : PodCluster(std::move(options), std::move(access)), image_(std::move(image)) {}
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
    if (target_.pods.size() != options_.nodes)
      return not_yet("the StatefulSet was scaled while the run was starting. Try again");
    traces_ =
        target_.why_no_process.empty() && (options_.plan == nullptr || strikes_processes(*options_.plan));
    if (Status watched = watch(target_.selector, target_.pods, target_.container); !watched.ok())
      return watched;
    attached_ = true;
    caretaker_ = docker::Caretaker([this] {
      Api own(api_.access());
      PodWatch pods(own, target_.selector);
      static_cast<void>(
          send_agents_away(own, pods, run_, token_).ok());  // Ignored: there is nobody left to tell.
    });
    Bundle bundle;
    bundle.add(kTokenKey, token_);
    if (const auto made = create_owner(api_, run_, bundle, docker::controller_name()); !made.ok())
      return made.error();
    const Status claimed = claim();
    return claimed.ok() ? meet_agents() : claimed;
  }

  std::vector<std::string> stop() override {
    std::vector<std::string> left;
    if (!std::exchange(attached_, false)) return left;
    if (Status gone = send_agents_away(api_, *watch_, run_, token_); !gone.ok())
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
    return std::holds_alternative<KillFault>(spec);
  }

  /// Nothing starts a container but the kubelet; locate() waits for that.
  Async<Status> bring(Transport& transport, NodeId node, Condition condition) override {
    Visit& visit = visits_[node];
    if (condition != Condition::kDead) visit.dead = false;
    if (condition != Condition::kDead || visit.dead) co_return Status();
    Member& member = member_of(node);
    const Pod before = pod_of(member);
    if (!before.runs(target_.container)) co_return not_yet(before.hindrance(target_.container));
    visit.killed = member.known_end = before.container(target_.container).id;
    member.agent_id.clear();
    member.awaited = false;
    member.killed = true;
    std::vector<HttpRequest> requests;
    requests.push_back(kill_request(node, before));
    std::vector<HttpAnswer> answers = co_await fetch(transport, std::move(requests));
    // The agent dies with the node and may not answer. The proof is the kubelet's word.
    for (const MonotonicTime end = os::monotonic_now() + kEndLimit; os::monotonic_now() < end;) {
      watch_->poll();
      visit.dead = pod_of(member).container(target_.container).ended_id == visit.killed;
      if (visit.dead) co_return Status();
      co_await Moment(transport);
    }
    member.known_end = before.container(target_.container).ended_id;
    co_return not_yet(fmt::format("{} is still running after the kill: {}", member.pod,
                                  answer_error(answers[0], node).message));
  }

  /// During a kill this tells of the process that was killed, though the kubelet may have started the next.
  Async<Result<ProcessState>> look(Transport& /*transport*/, NodeId node) override {
    watch_->poll();
    Visit& visit = visits_[node];
    const Container container = pod_of(member_of(node)).container(target_.container);
    ProcessState state;
    state.alive = container.running && !visit.dead;
    if (state.alive && std::exchange(visit.seen, container.id) != container.id) ++visit.incarnation;
    state.incarnation = visit.incarnation;
    co_return state;
  }

 private:
  /// What has been done at a node. Containers and pods by their ids.
  struct Visit {
    std::string joined;   ///< the node's container when its agent was added
    std::string killed;   ///< the last that was
    std::string deleted;  ///< the last pod that was
    std::string seen;     ///< of `incarnation`
    std::uint64_t incarnation = 0;
    bool dead = false;  ///< a kill is in force
    bool second_try = false;
    std::optional<Request> change;
  };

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
      visits_[first.node].joined = pod.container(target_.container).id;
      const auto added = api_.ask(addition_of_agent(first, pod.version));
      if (added.ok()) return {};
      if (added.error().code != ErrorCode::kUnavailable || tries == kTriesMax)
        return explain_policy(added.error(), api_.access().name_space);
    }
  }

  [[nodiscard]] HttpRequest kill_request(NodeId node, const Pod& pod) const {
    KillFault kill;
    kill.nodes = {node};
    HttpRequest request = to_pod_agent(pod.ipv4, token_, "PUT", "/faults/kill");
    request.body = fault_bodies(kill, seconds(10))->at(node);
    return request;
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
    const Container& node = pod.container(target_.container);
    if (!pod.runs(target_.container)) {
      spare_back_off(visit, pod);
      return not_yet(pod.hindrance(target_.container));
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
    const Container& node = pod.container(target_.container);
    if (!target_.why_no_deletion.empty() || visit.killed.empty() || node.ended_id != visit.killed ||
        node.restarts == 0 || pod.deleted || visit.deleted == pod.uid)
      return;
    visit.deleted = pod.uid;
    replaced_.insert(pod.name);
    visit.change.emplace(api_, Question{"DELETE", api_.path("pods/" + pod.name),
                                        fmt::format(R"({{"preconditions":{{"uid":"{}"}}}})", pod.uid)});
  }

  [[nodiscard]] Question addition_of_agent(const Member& member, const std::string& version = {}) const {
    std::vector<std::string> command =
        command_of_agent({endpoints_[member.node.value() - 1], {}, "", ""}, "", false);
    // An agent that we cannot reach cannot be told to end, and would keep the next run out of its pod.
    command.insert(command.end(), {"--alone-max", "120", "--first-request-max",
                                   std::to_string(kAgentAnswerLimit.ms() / 1000)});
    if (traces_) command.insert(command.end(), {"--target-pid", "1"});
    return {
        "PATCH", api_.path("pods/" + member.pod + "/ephemeralcontainers"),
        ephemeral_patch({run_, member.agent, image_, command, traces_ ? target_.container : "", version})};
  }

  const std::string image_;
  Target target_;
  bool traces_ = false;
  bool attached_ = false;
  unsigned agents_ = 0;  ///< added so far: a name cannot be used again
  std::map<NodeId, Visit> visits_;
  std::set<std::string> replaced_;
};

}  // namespace

Result<std::unique_ptr<Cluster>> attach_to_stateful_set(const Settings& settings, Access access,
                                                        ClusterOptions options) {
  auto cluster = std::make_unique<AttachedSet>(settings.image, std::move(options), std::move(access));
  if (Status status = cluster->set_up(); !status.ok()) return status.error();
  return std::unique_ptr<Cluster>(std::move(cluster));
}

}  // namespace ordeal::env::k8s
