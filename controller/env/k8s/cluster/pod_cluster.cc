#include "controller/env/k8s/cluster/pod_cluster.h"

#include "common/byte_text.h"
#include "controller/env/addresses.h"
#include "controller/env/bad_access.h"
#include "controller/env/beside.h"
#include "controller/env/container/run_owner.h"
#include "controller/env/fault_support.h"
#include "controller/env/k8s/cluster/change_injector.h"
#include "controller/env/k8s/cluster/fault_events.h"
#include "controller/env/k8s/objects/build_check.h"
#include "controller/env/k8s/objects/manifests.h"
#include "controller/env/replica_end.h"
#include "os/clocks.h"
#include "os/process.h"

#include <fmt/format.h>

#include <algorithm>
#include <csignal>
#include <fstream>

namespace ordeal::env::k8s {
namespace {

void append_lines(const std::string& file, const std::vector<std::string>& lines) {
  if (lines.empty()) return;
  std::ofstream stream(file, std::ios::app);
  for (const std::string& line : lines) stream << line << '\n';
}

/// With these codes, a shell and the supervisor say that a command is missing or cannot be executed.
bool could_not_run(int exit_code) {
  return exit_code == 126 || exit_code == 127;
}

}  // namespace

PodCluster::PodCluster(ClusterOptions options, Access access)
    : options_(std::move(options)), api_(std::move(access)), run_(docker::draw_run_name()) {
  if (options_.plan == nullptr) return;
  patience_ = std::max(patience_, options_.plan->system.start_timeout);
  entries_ = options_.plan->client.policy.nodes;
}

Status PodCluster::watch(const std::string& selector, const std::vector<std::string>& pods,
                         const std::vector<std::string>& containers, const std::vector<std::string>& more) {
  auto token = make_token("/dev/null");  // it goes to the agents in a Secret
  if (!token.ok()) return token.error();
  token_ = *std::move(token);
  endpoints_ = plan_endpoints(static_cast<std::uint32_t>(pods.size()), false);
  watch_.emplace(api_, selector);
  if (Status listed = watch_->wait_until(kPodStartLimit, [] { return Status(); }); !listed.ok())
    return listed;
  for (std::size_t i = 0; i < pods.size(); ++i) {
    Member& member = members_.emplace_back(api_, !options_.attach.empty());
    member.node = endpoints_[i].node;
    member.pod = pods[i];
    member.workload = pod_of(member).owner;
    const Pod pod = pod_of(member);
    for (const auto& [name, container] : pod.containers) other_ends_.insert(container.ended_id);
    member.container = containers.at(containers.size() == 1 ? 0 : i);
    member.known_end = pod_of(member).container(member.container).ended_id;
    for (const std::string& name : more)
      member.companions.emplace_back(api_, name).known_end = pod_of(member).container(name).ended_id;
  }
  succession_ = Succession(watch_->pods());
  return {};
}

void PodCluster::poll_pods() {
  watch_->poll();
  if (entry_) entry_->poll();
  for (Member& member : members_) {
    const WorkloadName rolled = is_copy() || member.expected > 0 ? member.workload : WorkloadName();
    if (auto next = succession_.take_successor(member.pod, watch_->pods(), rolled))
      member.pod = *std::move(next);
    const auto pod = watch_->pods().find(member.pod);
    member.was_ready = member.was_ready || (pod != watch_->pods().end() && pod->second.ready);
    member.has_entered = member.has_entered || (entry_ && entry_->has(member.pod));
  }
  on_pods();
}

Status PodCluster::check_running(const Member& member) const {
  const Pod pod = pod_of(member);
  if (!pod.runs(member.container)) return not_yet(pod.hindrance(member.container));
  for (const Companion& more : member.companions) {
    if (!pod.runs(more.name)) return not_yet(pod.hindrance(more.name));
  }
  return {};
}

std::vector<std::string> PodCluster::command_of_agent(NodeSite site, const std::string& token_file,
                                                      bool shim) const {
  site.self.ipv4 = "0.0.0.0";
  site.all.clear();
  // In our own pods the state outlives the agent's container, so that the next can undo what this one did.
  const std::string state = options_.attach.empty() ? fmt::format("{}/agent", kSharedFolder) : "/run/ordeal";
  std::vector<std::string> command =
      agent_command(site, {"ordeal-agent", token_file, state, shim ? shim_record(site) : ""});
  for (const Member& member : members_) command.insert(command.end(), {"--peer", node_name(member.node)});
  command.insert(command.end(), {"--open-metrics", "--bypass-proxy"});
  return command;
}

Status PodCluster::find_agent(Member& member) {
  if (Status provided = provide_agent(member); !provided.ok()) return provided;
  const Pod pod = pod_of(member);
  if (Status pulled = pod.check_image(member.agent); !pulled.ok()) return pulled;
  if (!pod.runs(member.agent)) return not_yet(pod.hindrance(member.agent));
  member.agent_id = pod.container(member.agent).id;
  member.pod_uid = pod.uid;
  member.awaited = false;
  Endpoint& endpoint = endpoints_[member.node.value() - 1];
  endpoint.ipv4 = pod.ipv4;
  endpoint.ipv6 = pod.ipv6;
  return {};
}

FaultInjectorFactory PodCluster::injector(Cluster& cluster, NodeApi nodes) {
  auto& pods = dynamic_cast<PodCluster&>(cluster);
  return with_fault_events(
      with_changes(agent_injector(cluster, nodes), pods, pods.api_.access()),
      {pods.api_.access(), pods.run_, [&pods](NodeId node) { return pods.pod_of(pods.member_of(node)); }});
}

/// An attached agent exits if it hears nothing, though we may only be waiting for another machine's image.
void PodCluster::greet_agents() const {
  std::vector<HttpRequest> requests;
  for (const Member& member : members_) {
    if (member.agent_id.empty()) continue;
    requests.push_back(to_pod_agent(endpoints_[member.node.value() - 1].ipv4, token_, "GET", "/node"));
    requests.back().timeout = seconds(2);
  }
  static_cast<void>(fetch_now(std::move(requests)));  // Ignored: tell_agents reports those that are silent.
}

Status PodCluster::meet_agents(const std::string& image) {
  MonotonicTime greeted = os::monotonic_now();
  Status met = watch_->wait_until(kPodStartLimit, [&]() -> Status {
    if (has_agents() && os::monotonic_now() - greeted > seconds(10)) {
      greet_agents();
      greeted = os::monotonic_now();
    }
    poll();
    Status all;
    for (Member& member : members_) {
      Status found = find_agent(member);
      if (found.ok()) continue;
      if (found.error().code != ErrorCode::kUnavailable) return found;
      if (!pod_of(member).container(member.agent).ended_id.empty())
        return Error{ErrorCode::kInternal,
                     fmt::format("the agent in {} has exited. If the image is of another build, pack a new "
                                 "one with `ordeal image`. {}",
                                 member.pod, log_end(member, "agent"))};
      all = std::move(found);
    }
    return all;
  });
  if (met.ok()) met = learn_zones();
  if (!has_agents()) return met;
  // Every build answers this, and the next request may already be one that another build misreads.
  if (met.ok()) met = tell_agents("GET", "/capabilities", "");
  if (met.ok()) met = check_agents(image);
  return met.ok() ? tell_agents("PUT", "/peers", peers_body(endpoints_)) : met;
}

/// Each machine of a cluster has its own kernel, so only the agents know what can be done.
Status PodCluster::check_agents(const std::string& image) const {
  std::vector<HttpRequest> requests;
  requests.reserve(endpoints_.size());
  for (const Endpoint& endpoint : endpoints_)
    requests.push_back(to_pod_agent(endpoint.ipv4, token_, "GET", "/capabilities"));
  const std::vector<HttpAnswer> answers = fetch_now(std::move(requests));
  for (std::size_t i = 0; i < answers.size(); ++i) {
    auto support = parse_fault_support(answers[i].body);
    if (!support.ok()) return answer_error(answers[i], members_[i].node);
    if (Status same = check_build(support->build, image); !same.ok()) return same;
    if (options_.plan == nullptr) continue;
    support->leave_to_platform();
    support->runs_commands = true;  // They need no agent either.
    if (const auto problem = support->find_problem(*options_.plan))
      return invalid_argument(
          fmt::format("in pod {}: {} {}", members_[i].pod, problem->path, problem->message));
  }
  return {};
}

Status PodCluster::tell_agents(const std::string& method, const std::string& path, const std::string& body) {
  std::vector<Healthy> wanted;
  for (Member& member : members_) {
    HttpRequest request = to_pod_agent(endpoints_[member.node.value() - 1].ipv4, token_, method, path, body);
    wanted.push_back({"the agent in " + member.pod, std::move(request), [this, &member] {
                        return fmt::format(
                            "check that NetworkPolicies allow TCP {} and UDP {}. If this machine cannot "
                            "reach the pods, use --controller job; {}",
                            kAgentPort, kProbePort, log_end(member, "agent"));
                      }});
  }
  return wait_until_healthy(wanted, kAgentAnswerLimit, [this] {
    poll();
    return Status();
  });
}

void PodCluster::poll() {
  poll_pods();
  for (Member& member : members_) {
    const Pod pod = pod_of(member);
    if (has_agents()) append_lines(log_of(member, "agent"), member.agent_log.take(pod, member.agent));
    const std::vector<std::string> lines = member.node_log.take(pod, member.container);
    append_lines(log_of(member, "node"), lines);
    for (const std::string& line : lines) on_node_line(member, line);
    note_end(member, pod, member.container, member.known_end);
    for (Companion& more : member.companions) {
      append_lines(log_of(member, "node-" + more.name), more.log.take(pod, more.name));
      note_end(member, pod, more.name, more.known_end);
    }
    if (judges_kubelet()) note_other_ends(member, pod);
  }
}

/// A pod that is deleted, or whose machine went down, is no death of the node: it is lost, and may return.
void PodCluster::note_end(Member& member, const Pod& pod, const std::string& container,
                          std::string& known_end) {
  const Container& node = pod.container(container);
  const bool striking = known_end == node.id;  // and `ended_id` may still be of the one before
  if (node.ended_id.empty() || node.ended_id == known_end || striking) return;
  known_end = node.ended_id;
  if (pod.deleted || node.end_reason.ends_with("Unknown")) return;
  if (judges_kubelet() && note_kubelet_end(member, pod, container)) return;
  bool outside = node.exit_code == 0 || node.exit_code == 128 + SIGKILL || node.exit_code == 128 + SIGTERM;
  // A program may answer the kubelet's SIGTERM with any exit code. The load waits for this one question: an
  // end that was told later could miss the history.
  std::string stopped = is_kubelets(node) ? printable(why_stopped(api_, pod, container)) : "";
  if (!outside && stopped.empty() && is_kubelets(node) && may_be_stopped_unseen(api_, pod, container))
    stopped = "a crash or the liveness probe (the pod's events are incomplete and do not say which)";
  const bool is_own_exit = stopped.empty() && (node.exit_code == 0 || !outside) &&
                           node.end_reason != "StartError" && node.end_reason != kEndNotKept;
  if (is_own_exit && is_kubelets(node) &&
      std::ranges::count(options_.system.restart_codes, node.exit_code) > 0) {
    ++restarts_[member.node];
    if (could_not_run(node.exit_code)) ++member.failed_starts;
    return;
  }
  outside = outside || !stopped.empty() || node.end_reason == "StartError";
  const std::string code = node.end_reason == kEndNotKept
                               ? "an unknown exit code"
                               : os::exit_code_text(static_cast<int>(node.exit_code));
  // Such a container has no log, so the runtime's message is all that explains its end.
  if (node.end_reason == "StartError") stopped = printable(node.waiting);
  const std::string how = fmt::format("{} ({})", code, stopped.empty() ? node.end_reason : stopped);
  const std::string log = log_of(member, container == member.container ? "node" : "node-" + container);
  deaths_.push_back({member.node, fmt::format("container {} of {} ended with {}", container, member.pod, how),
                     NodeDeath{member.node, how, "", outside, exit_shows_bad_access(node.exit_code, log)}});
}

std::vector<Cluster::Death> PodCluster::deaths() {
  poll();
  return std::exchange(deaths_, {});
}

std::vector<NodeId> PodCluster::take_lost() {
  poll_pods();
  std::vector<NodeId> lost;
  for (Member& member : members_) {
    const Pod pod = pod_of(member);
    if (const Container& node = pod.container(member.container);
        node.running && std::exchange(member.node_id, node.id) != node.id)
      member.started = os::monotonic_now();
    if (member.awaited && !find_agent(member).ok()) continue;
    if (member.agent_id.empty() ||
        (pod.runs(member.agent) && pod.container(member.agent).id == member.agent_id))
      continue;
    member.agent_id.clear();
    lost.push_back(member.node);
  }
  return lost;
}

std::optional<MonotonicTime> PodCluster::started_unasked(NodeId node) const {
  const Member& member = members_.at(node.value() - 1);
  // Our own nodes wait for their agents.
  if (options_.attach.empty() || pod_of(member).container(member.container).id != member.node_id)
    return std::nullopt;
  return member.started;
}

/// A system owes service while a minority is away. When more are, the history has to say that somebody else
/// ended them, or the outage would be blamed on the system. The API server takes most of a minute to miss a
/// machine, so a node counts as away while the controller keeps seeking it.
void PodCluster::note_search(Member& member) {
  const MonotonicTime at = os::monotonic_now();
  const auto is_away = [at](const Member& one) { return at - one.sought < seconds(3); };
  if (std::exchange(member.killed, false) || member.expected > 0) {
    member.strayed = false;
  } else if (!is_away(member)) {
    member.strayed = true;
  }
  member.sought = at;
  if (2 * std::count_if(members_.begin(), members_.end(), is_away) < std::ssize(members_) ||
      !std::exchange(member.strayed, false))
    return;
  // An attached agent has the least weight on its machine's processors, and cannot be given more.
  const Pod pod = pod_of(member);
  std::string how = "the loss of its pod, which left no majority";
  if (pod.ready && pod.runs(member.agent)) {
    how =
        "the silence of its agent, which left no majority. Kubernetes says that its pod runs, so its machine "
        "is either lost or too busy";
  } else if (pod.ready && !pod.deleted && pod.uid == member.pod_uid && pod.runs(member.container) &&
             pod.container(member.container).id == member.node_id) {
    how = "the end of its agent, which left no majority. The pod itself still runs";
  }
  deaths_.push_back({member.node, how, NodeDeath{member.node, how, "", true}});
}

Async<Result<Endpoint>> PodCluster::locate(Transport& /*transport*/, Endpoint last) {
  poll_pods();
  Member& member = member_of(last.node);
  note_search(member);
  const Status found = find_agent(member);
  const Pod pod = pod_of(member);
  // A node of others does not wait for its agent: the gap in the record begins when the node runs.
  member.awaited = !found.ok() && found.error().code == ErrorCode::kUnavailable && !options_.attach.empty() &&
                   check_running(member).ok();
  if (!found.ok() && !member.awaited) co_return found.error();
  last.ipv4 = pod.ipv4;
  last.ipv6 = pod.ipv6;
  co_return last;
}

void PodCluster::drain_logs() {
  const auto is_due = [this](const Member& member) {
    const Pod pod = pod_of(member);
    const auto lags = [&](const LogStream& log, const std::string& name) {
      return !pod.container(name).id.empty() && !pod.container(name).running && !log.complete();
    };
    return (has_agents() && lags(member.agent_log, member.agent)) || lags(member.node_log, member.container);
  };
  const MonotonicTime end = os::monotonic_now() + seconds(3);
  for (poll(); os::monotonic_now() < end && std::any_of(members_.begin(), members_.end(), is_due); poll())
    api_.wait();
}

std::string PodCluster::log_of(const Member& member, std::string_view what) const {
  return fmt::format("{}/{}-{}.log", options_.log_directory, what, options_.name_of(member.node));
}

std::string PodCluster::log_end(const Member& member, std::string_view what) {
  drain_logs();
  return fmt::format("the end of {}:\n{}", log_of(member, what), os::tail(log_of(member, what)));
}

std::vector<std::string> PodCluster::logs() const {
  std::vector<std::string> all;
  for (const Member& member : members_) {
    if (has_agents()) all.push_back(log_of(member, "agent"));
    all.push_back(log_of(member, "node"));
    for (const Companion& more : member.companions) all.push_back(log_of(member, "node-" + more.name));
  }
  return all;
}

void SupervisedPods::on_node_line(Member& member, const std::string& line) {
  const auto end = read_end_record(line);
  if (!end) return;
  const Pod pod = pod_of(member);
  if (end->out_of_memory && judges_kubelet() && !pod.container(member.container).memory_limit.empty())
    note_memory_end(member, pod, member.container);
  if (end->restarted) {
    ++restarts_[member.node];
    member.restarted = os::monotonic_now();
    if (could_not_run(end->exit_code)) ++member.failed_starts;
  }
  const std::string log = log_of(member, "node");
  std::optional<NodeDeath> death = replica_death(member.node, end, log);
  // The end of the whole container is told when the kubelet reports it.
  if (!death || (death->outside && (end->with_container || pod.deleted || pod.uid != member.pod_uid))) return;
  constexpr Duration kLogDelayMax = seconds(30);
  death->lead = kLogDelayMax;
  deaths_.push_back(
      {member.node,
       fmt::format("the replica ended with {}; the end of {}:\n{}", death->how, log, os::tail(log)), death});
}

HttpRequest to_pod_agent(const std::string& address, const std::string& token, const std::string& method,
                         const std::string& path, const std::string& body, std::uint16_t port) {
  return {method, fmt::format("http://{}:{}{}", address, port, path), body, token, "", seconds(8)};
}

}  // namespace ordeal::env::k8s
