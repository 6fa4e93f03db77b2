#include "controller/env/docker/targets.h"

#include "common/text_parts.h"
#include "controller/env/docker/leftovers.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <set>
#include <tuple>

namespace ordeal::env::docker {
namespace {

constexpr const char* kProject = "com.docker.compose.project";
constexpr const char* kService = "com.docker.compose.service";
constexpr const char* kOneOff = "com.docker.compose.oneoff";
constexpr const char* kNumber = "com.docker.compose.container-number";

std::string label_of(const Labels& labels, const char* name) {
  const auto found = labels.find(name);
  return found == labels.end() ? std::string() : found->second;
}

/// A text that sorts naturally: each number is padded with zeros to the same width.
std::string natural_key(std::string_view name) {
  constexpr std::string_view kDigits = "0123456789";
  std::string key;
  while (!name.empty()) {
    const std::size_t digits = std::min(name.find_first_not_of(kDigits), name.size());
    const std::string_view part = name.substr(0, std::max<std::size_t>(digits, 1));
    key += digits == 0 ? std::string(part) : fmt::format("{:0>64}", part);
    name.remove_prefix(part.size());
  }
  return key;
}

auto order_of(const ContainerEntry& entry) {
  const std::string service = label_of(entry.labels, kService);
  return std::tuple(natural_key(service), service, natural_key(label_of(entry.labels, kNumber)), entry.name);
}

/// Whether it has done its job and is not meant to run again. A stopped replica of a service that still runs
/// is a node that is down.
bool is_finished_job(const ContainerState& container, const std::vector<ContainerEntry>& project) {
  if (!container.exited || container.exit_code != 0 || container.restart_policy == "always" ||
      container.restart_policy == "unless-stopped")
    return false;
  return std::all_of(project.begin(), project.end(), [&](const ContainerEntry& other) {
    return label_of(other.labels, kService) != label_of(container.labels, kService) ||
           other.state == "exited";
  });
}

/// Two runs would heal each other's faults.
Status check_untested(const std::vector<ContainerEntry>& agents, const ContainerEntry& target) {
  for (const ContainerEntry& agent : agents) {
    if (label_of(agent.labels, kTargetLabel) != target.id) continue;
    return Error{ErrorCode::kUnsupported, fmt::format("{} is being tested by the run {}. Wait for that run "
                                                      "to end. If it was killed, run `ordeal doctor --clean`",
                                                      target.name, label_of(agent.labels, kRunLabel))};
  }
  return {};
}

Error no_project(const Engine& engine, const std::string& project) {
  const auto all = list_containers(engine, kProject);
  std::set<std::string> projects;
  if (all.ok()) {
    for (const ContainerEntry& entry : *all) projects.insert(label_of(entry.labels, kProject));
  }
  return {ErrorCode::kNotFound,
          projects.empty() ? fmt::format("no Compose project is running. Run `docker compose up -d` first")
                           : fmt::format("unknown Compose project '{}'. These projects exist: {}", project,
                                         fmt::join(projects, ", "))};
}

}  // namespace

std::string problem_of_target(const ContainerState& container) {
  if (!container.running)
    return fmt::format(
        "{} is not running. Run `docker start {}`, or list only the other services "
        "(compose:PROJECT:SERVICE,...)",
        container.name, container.name);
  if (container.paused)
    return fmt::format("{} is paused. Run `docker unpause {}`", container.name, container.name);
  if (container.network_mode == "host")
    return fmt::format(
        "{} uses the host's network, so a partition would affect the whole machine. Give it its own network",
        container.name);
  if (container.network_mode.starts_with("container:"))
    return fmt::format(
        "{} shares the network of another container, so a partition would affect both. Give it its own "
        "network",
        container.name);
  if (container.addresses.empty())
    return fmt::format("{} has no IP address. Connect it to a network", container.name);
  return {};
}

Result<Targets> find_targets(const Engine& engine, std::string_view what) {
  const std::size_t colon = std::min(what.find(':'), what.size());
  const std::string project(what.substr(0, colon));
  const auto names = split_at<std::string>(what.substr(std::min(colon + 1, what.size())), ",");
  std::set<std::string> wanted(names.begin(), names.end());
  auto containers = list_containers(engine, fmt::format("{}={}", kProject, project));
  if (!containers.ok()) return containers.error();
  // What `docker compose run` has started is no node.
  std::erase_if(*containers, [](const auto& entry) { return label_of(entry.labels, kOneOff) == "True"; });
  if (containers->empty()) return no_project(engine, project);
  std::sort(containers->begin(), containers->end(),
            [](const auto& one, const auto& other) { return order_of(one) < order_of(other); });
  std::set<std::string> missing = wanted;
  const auto agents = list_containers(engine, kTargetLabel);
  if (!agents.ok()) return agents.error();
  Targets targets;
  for (const ContainerEntry& entry : *containers) {
    const std::string service = label_of(entry.labels, kService);
    missing.erase(service);
    if (!wanted.empty() && !wanted.contains(service)) continue;
    if (Status untested = check_untested(*agents, entry); !untested.ok()) return untested.error();
    const auto state = look_at_container(engine, entry.id);
    if (!state.ok()) return state.error();
    if (wanted.empty() && is_finished_job(*state, *containers)) {
      targets.finished.push_back(state->name);
      continue;
    }
    if (const std::string problem = problem_of_target(*state); !problem.empty())
      return invalid_argument(problem);
    targets.nodes.push_back(*state);
  }
  if (!missing.empty())
    return Error{ErrorCode::kNotFound,
                 fmt::format("the project {} has no service {}", project, fmt::join(missing, ", "))};
  if (targets.nodes.empty())
    return invalid_argument(fmt::format(
        "all containers of the project {} have exited. Run `docker compose up -d` first", project));
  return targets;
}

std::vector<Replica> replicas_of_targets(const std::vector<ContainerState>& nodes) {
  std::vector<Replica> replicas;
  for (const ContainerState& node : nodes) {
    // A label may hold any text, and a container's name may not.
    std::string service = label_of(node.labels, kService);
    if (!is_component_name(service)) service = node.name;
    const auto number = std::ranges::count(replicas, service, &Replica::component) + 1;
    replicas.push_back({service, replica_name(service, number), node.grace});
  }
  return replicas;
}

std::map<std::string, NodeId> names_of_targets(const std::vector<ContainerState>& nodes) {
  std::map<std::string, NodeId> names;
  std::set<std::string> useless = {""};
  for (std::size_t i = 0; i < nodes.size(); ++i) {
    const NodeId node(static_cast<std::uint32_t>(i + 1));
    std::vector<std::string> own = nodes[i].aliases;
    own.push_back(nodes[i].name);
    own.push_back(label_of(nodes[i].labels, kService));
    for (const std::string& name : own) {
      if (names.emplace(name, node).first->second != node) useless.insert(name);
    }
  }
  for (const std::string& name : useless) names.erase(name);
  return names;
}

}  // namespace ordeal::env::docker
