#include "controller/env/k8s/copy/copy_gate.h"

#include "common/user_text.h"
#include "controller/env/k8s/cluster/pod_cluster.h"
#include "controller/env/k8s/copy/application_pods.h"
#include "os/clocks.h"

#include <fmt/format.h>

#include <algorithm>

namespace ordeal::env::k8s {
namespace {

bool has_agent(const Pod& pod) {
  return !pod.ipv4.empty() && pod.container(kCopyAgent).running;
}

}  // namespace

void CopyGate::tend(const std::map<std::string, Pod>& pods, const std::map<std::string, NodeId>& nodes,
                    std::set<std::string> services, const std::string& token) {
  transport_.wait(os::monotonic_now());
  std::set<std::string> addresses = std::move(services);
  for (const auto& [name, pod] : pods) {
    // The address of a pod that has ended may go to a pod outside the copy.
    const bool has_ended = pod.failed || pod.succeeded || (pod.deleted && !has_agent(pod));
    if (pod.containers.contains(kCopyAgent) && !has_ended) addresses.insert({pod.ipv4, pod.ipv6});
  }
  addresses.erase("");
  bool are_all_told = true;
  for (const auto& [name, pod] : pods) {
    if (!has_agent(pod)) continue;
    const NodeId node = nodes.contains(name) ? nodes.at(name) : kNoNode;
    json::object object = {{"addresses", json::value_from(addresses)}};
    if (node != kNoNode) object["node"] = node_name(node);
    const Agent& agent = agents_[pod.container(kCopyAgent).id];
    const HttpRequest request = to_pod_agent(pod.ipv4, token, "PUT", "/copy", json::serialize(object));
    if (agent.told == request.body) continue;
    // A pod on a lost machine must not hold up all others.
    are_all_told = are_all_told && !agent.failure.empty();
    ask(pod, request, [body = request.body, node](Agent& told) {
      told.told = body;
      told.node = node;
    });
  }
  for (const auto& [name, pod] : pods) {
    if (!are_all_told || !has_agent(pod)) continue;
    if (const Agent& agent = agents_[pod.container(kCopyAgent).id]; !agent.told.empty() && !agent.is_released)
      ask(pod, to_pod_agent(pod.ipv4, token, "POST", "/ready"), [](Agent& told) { told.is_released = true; });
  }
}

/// One request at a time, so that older addresses never overtake newer ones.
void CopyGate::ask(const Pod& pod, HttpRequest request, std::function<void(Agent&)> accepted) {
  Agent& agent = agents_[pod.container(kCopyAgent).id];
  if (agent.is_asked || os::monotonic_now() < agent.next_try) return;
  agent.is_asked = true;
  transport_.start(std::move(request), [&agent, accepted = std::move(accepted)](const HttpAnswer& answer) {
    agent.is_asked = false;
    agent.failure.clear();
    if (answer.status == 200) return accepted(agent);
    agent.next_try = os::monotonic_now() + milliseconds(200);
    agent.failure = answer.answered ? "it said " + terminal_text(answer.body, 300) : "it is silent";
  });
}

Status CopyGate::check_named(const Pod& pod, NodeId node) const {
  if (!has_agent(pod)) return not_yet(pod.hindrance(kCopyAgent));
  const auto agent = agents_.find(pod.container(kCopyAgent).id);
  if (agent != agents_.end() && agent->second.node == node && agent->second.is_released) return {};
  return not_yet(fmt::format(
      "the agent in {} does not answer at {}{}. If this machine cannot reach the pods, use --controller job",
      pod.name, pod.ipv4,
      agent == agents_.end() || agent->second.failure.empty() ? "" : " (" + agent->second.failure + ")"));
}

}  // namespace ordeal::env::k8s
