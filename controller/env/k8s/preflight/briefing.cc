#include "controller/env/k8s/preflight/briefing.h"

#include "controller/env/k8s/api/json.h"
#include "controller/env/k8s/api/proxy.h"
#include "controller/env/k8s/attach/extra_agents.h"
#include "controller/env/k8s/job/job.h"
#include "controller/env/k8s/objects/manifests.h"
#include "controller/env/k8s/place.h"
#include "controller/env/k8s/preflight/run_traffic.h"
#include "controller/env/wire/own_address.h"
#include "os/percent.h"

#include <fmt/format.h>

#include <unistd.h>

#include <array>

namespace ordeal::env::k8s {
namespace {

/// A pod that Ordeal will make. The label with the run's name is left out, since nobody can know it before.
TrafficEnd future_pod(const Settings& settings) {
  TrafficEnd pod;
  for (const std::string& label : settings.pods.labels) {
    const std::size_t equals = label.find('=');
    if (equals != std::string::npos) pod.labels[label.substr(0, equals)] = label.substr(equals + 1);
  }
  pod.labels[kManagerLabel] = "ordeal";
  return pod;
}

/// This process: in a pod of the namespace, or else at an address.
TrafficEnd this_controller(Api& api, const std::string& node_address) {
  std::array<char, 256> host{};
  if (api.access().in_pod && ::gethostname(host.data(), host.size() - 1) == 0) {
    // A list, which every run may ask for.
    const std::string fields = os::percent_encode(fmt::format("metadata.name={}", host.data()));
    const json::value pods = api.get_or_null("pods?fieldSelector=" + fields);
    if (!list_at(pods, "/items").empty()) return traffic_end_of(list_at(pods, "/items").front());
  }
  return {false, {}, own_address_toward(node_address)};
}

Result<RunTraffic> traffic_of_target(Api& api, const Settings& settings, const Target& target,
                                     const std::string& attach) {
  RunTraffic traffic;
  for (const std::string& pod : target.pods) {
    const auto answer = api.get("pods/" + pod);
    if (!answer.ok()) return answer.error();
    add_traffic_node(traffic, *answer);
  }
  for (std::size_t i = 0; i < target.more_containers.size(); ++i)
    traffic.more_agent_ports.insert({"TCP", extra_agent_port(i)});
  const Result<bool> in_job = needs_job(settings, attach);
  if (!in_job.ok()) return in_job.error();
  traffic.controller = *in_job ? future_pod(settings) : this_controller(api, target.addresses.front());
  return traffic;
}

Result<RunTraffic> traffic_of_new_nodes(Api& api, const Settings& settings) {
  const bool borrows = !settings.stateful_set.empty();
  TrafficEnd node = future_pod(settings);
  if (borrows) {
    const auto set = api.get("statefulsets/" + settings.stateful_set);
    if (!set.ok()) return set.error();
    node = traffic_end_of(part_at(*set, "/spec/template"));
  }
  RunTraffic traffic;
  traffic.nodes = {node, node};
  traffic.starts_nodes = true;
  // Only a pod can show where `auto` puts the controller. It takes a Job if policies keep this machine out.
  const bool in_job =
      settings.controller == "job" || (settings.controller == "auto" && !borrows && !api.access().in_pod);
  traffic.controller = in_job ? future_pod(settings) : this_controller(api, "");
  return traffic;
}

/// Empty: no policy is in the way.
Result<std::string> network_warning(Api& api, const Settings& settings, const Target* target,
                                    const std::string& attach) {
  const std::string& name_space = api.access().name_space;
  const auto list = api.get("networkpolicies");
  if (!list.ok()) return list.error();
  if (list_at(*list, "/items").empty()) return std::string();
  const auto traffic = target != nullptr ? traffic_of_target(api, settings, *target, attach)
                                         : traffic_of_new_nodes(api, settings);
  if (!traffic.ok()) return traffic.error();
  // Ignored if it cannot be read: rules mostly use the one label that every namespace has.
  auto labels = traffic_end_of(api.get_or_null("/api/v1/namespaces/" + name_space)).labels;
  labels["kubernetes.io/metadata.name"] = name_space;
  return blocked_traffic_text(
      find_blocked_traffic(NetworkPolicies(list_at(*list, "/items"), std::move(labels)), *traffic),
      name_space);
}

}  // namespace

std::vector<std::pair<std::string, std::string>> location_of(const Access& access) {
  std::vector<std::pair<std::string, std::string>> location;
  if (!name_of_this_job().empty()) return location;
  if (!access.context.empty()) location.emplace_back("context", access.context);
  const std::string server = without_login(access.server);
  location.emplace_back("cluster",
                        access.cluster.empty() ? server : fmt::format("{} ({})", access.cluster, server));
  location.emplace_back("namespace", access.name_space);
  return location;
}

std::vector<std::string> warnings_before_run(const Settings& settings, const Access& access,
                                             const Target* target, const std::string& attach) {
  std::vector<std::string> warnings;
  if (!name_of_this_job().empty()) return warnings;
  Api api(access);
  const Result<std::string> network = network_warning(api, settings, target, attach);
  if (!network.ok()) {
    warnings.push_back("note: NetworkPolicies were not checked: " +
                       (network.error().code == ErrorCode::kPermissionDenied
                            ? "you lack the permission to list networkpolicies"
                            : network.error().message));
  } else if (!network->empty()) {
    warnings.push_back(*network);
  }
  return warnings;
}

Rights rights_for_safety() {
  return {{"events", {"create"}}, {"networkpolicies", {"list"}}};
}

}  // namespace ordeal::env::k8s
