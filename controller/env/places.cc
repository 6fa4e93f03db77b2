#include "controller/env/places.h"

#include "controller/env/docker/agent_container.h"
#include "controller/env/docker/attached.h"
#include "controller/env/docker/cluster.h"
#include "controller/env/k8s/place.h"
#include "controller/env/local/local.h"
#include "controller/env/namespaces.h"
#include "controller/env/pipes/pipes.h"

#include <fmt/format.h>

#include <algorithm>
#include <cctype>

namespace ordeal::env {
namespace {

Result<std::unique_ptr<Cluster>> start_local(ClusterOptions options) {
  auto cluster = LocalCluster::start(std::move(options));
  if (!cluster.ok()) return cluster.error();
  return std::unique_ptr<Cluster>(*std::move(cluster));
}

void locate_engine(Place& place, const k8s::Settings& /*settings*/, const std::string& /*attach*/) {
  // Ignored if none answers: Place::nodes_of reports that.
  if (const auto engine = docker::Engine::find(); engine.ok())
    place.location.emplace_back("Docker engine", engine->description());
}

Place kubernetes_attachment(std::string_view kind, std::string_view text) {
  return {kind, text, nullptr, run_in_these_namespaces, nullptr, nullptr, nullptr, k8s::configure_place, '/'};
}

/// Our name for a kind that is spelled in any way that kubectl takes or prints. Other words stay as they are.
std::string usual_kind(std::string_view word) {
  std::string kind(word);
  for (char& letter : kind) letter = static_cast<char>(std::tolower(static_cast<unsigned char>(letter)));
  for (const std::string_view group : {".apps", ".v1"}) {
    if (kind.ends_with(group)) kind.resize(kind.size() - group.size());
  }
  if (kind == "sts" || kind == "statefulset" || kind == "statefulsets") return "statefulset";
  if (kind == "deploy" || kind == "deployment" || kind == "deployments") return "deployment";
  if (kind == "po" || kind == "pod" || kind == "pods") return "pods";
  return std::string(word);
}

const Place* find_in(const std::vector<Place>& all, std::string_view name) {
  const auto found =
      std::find_if(all.begin(), all.end(), [&](const Place& place) { return place.name == name; });
  return found == all.end() ? nullptr : &*found;
}

}  // namespace

const std::vector<Place>& places() {
  static const std::vector<Place> all = {
      {"local", "Linux namespaces on this machine", ask_agent_program, run_in_private_namespaces,
       start_local},
      {"docker", "containers in the local Docker engine", docker::ask_agent_container,
       run_in_these_namespaces, docker::DockerCluster::start, docker::clean},
      {"k8s", "pods in the Kubernetes cluster that kubectl uses", nullptr, run_in_these_namespaces, nullptr,
       nullptr, nullptr, k8s::configure_place},
      pipes::make_place(),
  };
  return all;
}

const Place* find_place(std::string_view name) {
  return find_in(places(), name);
}

const std::vector<Place>& attachments() {
  static const std::vector<Place> all = {
      {"compose", "PROJECT[:SERVICE,...] for Docker Compose", docker::ask_attached_faults,
       run_in_these_namespaces, docker::AttachedCluster::start, docker::clean, docker::name_targets,
       locate_engine},
      kubernetes_attachment("statefulset", "NAME[:CONTAINER,...]"),
      kubernetes_attachment("deployment", "NAME[:CONTAINER,...]"),
      kubernetes_attachment("pods", "SELECTOR[:CONTAINER,...] for Kubernetes"),
  };
  return all;
}

Result<Attachment> find_attachment(std::string_view text) {
  const std::size_t colon = std::min(text.find_first_of(":/"), text.size());
  const Place* place = find_in(attachments(), usual_kind(text.substr(0, colon)));
  if (place != nullptr && colon + 1 < text.size()) {
    // The kinds of Kubernetes share one implementation, which needs to know the kind.
    const std::string kind = place->separator == '/' ? fmt::format("{}/", place->name) : "";
    return Attachment{place, kind + std::string(text.substr(colon + 1))};
  }
  std::string known;
  for (const Place& other : attachments())
    known += fmt::format("{} {}{}{}", known.empty() ? "" : ", or", other.name, other.separator, other.text);
  return Error{ErrorCode::kInvalidArgument, fmt::format("invalid --attach {}. Write{}", text, known)};
}

}  // namespace ordeal::env
