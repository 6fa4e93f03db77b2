// The part of PodCluster that treats its pods as a release: their Services, their machines, and what the
// kubelet does to their containers.

#include "controller/env/k8s/api/json.h"
#include "controller/env/k8s/cluster/pod_cluster.h"
#include "controller/plan/listed_faults.h"
#include "os/clocks.h"

#include "common/user_text.h"
#include "nemesis/faults/targets.h"
#include "os/files.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <csignal>
#include <filesystem>
#include <ranges>

namespace ordeal::env::k8s {

Status PodCluster::follow_services(const Settings& settings) {
  std::vector<Pod> pods;
  pods.reserve(members_.size());
  for (const Member& member : members_) pods.push_back(pod_of(member));
  const auto services = find_services(api_, pods);
  if (!services.ok()) return services.error();
  if (!services->empty()) {
    entry_.emplace(api_, *watch_, *services);
    if (Status listed = entry_->wait_until(kPodStartLimit, [] { return Status(); }); !listed.ok())
      return listed;
  }
  if (options_.plan != nullptr && has_changes(*options_.plan)) {
    std::vector<std::string> entries;
    for (const Node& node : release_nodes()) {
      if (node.gets_requests) entries.push_back(node.pod);
    }
    service_load_.set_up(api_, settings, options_, entries);
  }
  poll_pods();
  return {};
}

Status PodCluster::learn_zones() {
  const Plan* plan = options_.plan;
  if (plan == nullptr || (place_targets(*plan).empty() && plan->system.controller_faults.empty())) return {};
  // Ignored if it fails: a Service may tell them too.
  const json::value machines = api_.get_or_null("/api/v1/nodes");
  for (const json::value& machine : list_at(machines, "/items"))
    zones_[text_at(machine, "/metadata/name")] =
        text_at(machine, "/metadata/labels/topology.kubernetes.io~1zone");
  Placement known = placement();
  for (const auto& [path, target] : place_targets(*plan)) {
    const PlaceTarget wanted = place_target(target).value();
    const auto& places = known.places[std::string(wanted.kind)];
    if (places.empty())
      return invalid_argument(
          fmt::format("{} is {}, but no pod is known to be in a zone. Its machine needs the label "
                      "topology.kubernetes.io/zone. Use the target machine instead",
                      path, terminal_text(target)));
    if (!wanted.name.empty() && !places.contains(std::string(wanted.name)))
      return invalid_argument(fmt::format("{} is {}, but the {}s of the pods are {}", path,
                                          terminal_text(target), wanted.kind,
                                          fmt::join(std::views::keys(places), ", ")));
  }
  return {};
}

std::map<std::string, std::string> PodCluster::whereabouts(NodeId node) const {
  const Member& member = members_.at(node.value() - 1);
  std::map<std::string, std::string> words = {{"namespace", api_.access().name_space}, {"pod", member.pod}};
  for (const auto& [kind, places] : placement().places) {
    for (const auto& [name, nodes] : places) {
      if (std::ranges::count(nodes, node) > 0) words[kind] = name;
    }
  }
  return words;
}

/// kubectl has no variable for its context, but the first file that names one decides. The user's own context
/// may have another namespace, in which the original of a copy runs.
Result<std::vector<std::string>> PodCluster::tool_environment() const {
  constexpr const char* kContext = "ordeal-run";
  const Access& access = api_.access();
  if (access.context.empty()) return std::vector{"POD_NAMESPACE=" + access.name_space};
  json::object context = {{"name", kContext}};
  context["context"] =
      json::object{{"cluster", access.cluster}, {"user", access.user}, {"namespace", access.name_space}};
  json::object config = {{"current-context", kContext}};
  config["contexts"].emplace_array().push_back(context);
  const std::string choice = std::filesystem::absolute(options_.log_directory) / ".kube-context";
  const Status written = os::replace_file(choice, json::serialize(config), os::Durable::kNo);
  if (!written.ok()) return written.error();
  return std::vector{fmt::format("KUBECONFIG={}:{}", choice, fmt::join(access.files, ":"))};
}

void PodCluster::expect_replacements(bool expected) {
  for (const Member& member : members_) expect_replacement(member.node, expected);
}

bool PodCluster::has_all_nodes() const {
  return std::ranges::all_of(members_, [this](const Member& member) {
    const Pod pod = pod_of(member);
    return !member.agent_id.empty() && pod.uid == member.pod_uid && !pod.deleted &&
           check_running(member).ok();
  });
}

Result<std::string> PodCluster::route(NodeId node) {
  const Member& member = member_of(node);
  if (!member.has_entered) return std::string();
  poll_pods();
  std::set<std::string> taken;
  for (const Member& each : members_) taken.insert(each.pod);
  return entry_.value().route(member.workload, member.pod, taken);
}

Placement PodCluster::placement() const {
  Placement placement;
  for (const Member& member : members_) {
    const auto pod = watch_->pods().find(member.pod);
    if (pod == watch_->pods().end() || pod->second.machine.empty()) continue;
    const std::string& machine = pod->second.machine;
    placement.places["machine"][machine].push_back(member.node);
    for (const auto* zones : {&zones_, entry_ ? &entry_->zones() : &zones_}) {
      if (!zones->contains(machine) || zones->at(machine).empty()) continue;
      placement.places["zone"][zones->at(machine)].push_back(member.node);
      break;
    }
  }
  return placement;
}

std::vector<Release::Node> PodCluster::release_nodes() const {
  std::vector<Node> nodes;
  for (const Member& member : members_) {
    const bool gets_requests = entries_.empty() || std::ranges::count(entries_, member.node) > 0;
    nodes.push_back(
        {member.node, member.workload, member.pod, member.was_ready, gets_requests, member.has_entered});
  }
  return nodes;
}

void PodCluster::note_memory_end(const Member& member, const Pod& pod, const std::string& container) {
  constexpr Duration kNoticedWithin = seconds(5);
  const std::string how = fmt::format("the memory limit of {} (container {} of pod {})",
                                      pod.container(container).memory_limit, container, pod.name);
  deaths_.push_back(
      {member.node, "it was ended by " + how,
       NodeDeath{
           .node = member.node, .how = how, .words = "", .cause = kMemoryCause, .lead = kNoticedWithin}});
}

bool PodCluster::note_kubelet_end(const Member& member, const Pod& pod, const std::string& container) {
  const Container& ended = pod.container(container);
  const std::string words = ended.probed ? why_stopped(api_, pod, container) : "";
  const bool by_probe = words.find(" probe") != std::string::npos;
  if (!by_probe && ended.end_reason == "OOMKilled" && !ended.memory_limit.empty()) {
    note_memory_end(member, pod, container);
    return true;
  }
  // A machine that runs out of memory or evicts the pod says nothing about the release.
  if (!by_probe && (ended.end_reason == "OOMKilled" || pod.failed || pod.disrupted)) return false;
  // The kubelet may have dropped its event, but nobody else stops our supervisor.
  const bool is_supervised = is_copy() && ended.is_supervised;
  if (!by_probe &&
      !(is_supervised && ended.probed && (ended.exit_code == 0 || ended.exit_code == 128 + SIGKILL)))
    return false;
  const Duration lead = ended.patience + seconds(pod.grace_seconds);
  // The kubelet would have given a new container its startup probe, but the supervisor's restart got none.
  if (is_supervised && member.restarted > os::monotonic_now() - lead) {
    ++restarts_[member.node];
    return true;
  }
  const std::string how =
      fmt::format("its {} probe (container {} of pod {})",
                  words.find("startup") == std::string::npos ? "liveness" : "startup", container, pod.name);
  deaths_.push_back(
      {member.node, "it was ended by " + how,
       NodeDeath{.node = member.node, .how = how, .words = "", .cause = kLivenessCause, .lead = lead}});
  return true;
}

/// Any other end of a sidecar is its restart policy's business.
void PodCluster::note_other_ends(const Member& member, const Pod& pod) {
  for (const auto& [name, container] : pod.containers) {
    if (container.ended_id.empty() || name == member.container || name.starts_with("ordeal-") ||
        std::ranges::count(member.companions, name, &Companion::name) > 0)
      continue;
    if (other_ends_.insert(container.ended_id).second && !pod.deleted) note_kubelet_end(member, pod, name);
  }
}

}  // namespace ordeal::env::k8s
