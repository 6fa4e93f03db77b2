#include "controller/env/places.h"

#include "common/user_text.h"
#include "controller/env/docker/agent_container.h"
#include "controller/env/docker/attached.h"
#include "controller/env/docker/cluster.h"
#include "controller/env/docker/context.h"
#include "controller/env/docker/copy/compose_copy.h"
#include "controller/env/k8s/place.h"
#include "controller/env/local/local.h"
#include "controller/env/namespaces.h"
#include "controller/env/pipes/pipes.h"
#include "controller/env/ssh/place.h"
#include "controller/env/vm/place.h"

#include <fmt/format.h>

#include <algorithm>

namespace ordeal::env {
namespace {

Result<std::unique_ptr<Cluster>> start_local(ClusterOptions options) {
  auto cluster = LocalCluster::start(std::move(options));
  if (!cluster.ok()) return cluster.error();
  return std::unique_ptr<Cluster>(*std::move(cluster));
}

Place local_place() {
  Place place{kDefaultPlace, "Linux namespaces on this machine", ask_agent_program, run_in_private_namespaces,
              start_local};
  place.runs_commands = true;
  return place;
}

Place docker_place() {
  Place place{"docker",
              "containers in the local Docker engine",
              docker::ask_agent_container,
              run_in_these_namespaces,
              docker::DockerCluster::start,
              docker::clean};
  place.uses_images = true;
  place.examine_application = docker::examine_compose_copy;
  place.look_for = docker::look_for_docker;
  return place;
}

void locate_engine(Place& place, PlaceSettings& /*settings*/, const std::string& /*attach*/, bool /*here*/) {
  place.replicas_of = docker::list_replicas;
  // Ignored if none answers: Place::nodes_of reports that.
  if (const auto engine = docker::Engine::find(); engine.ok())
    place.location.emplace_back("Docker engine", engine->description());
}

const Place* find_in(const std::vector<Place>& all, std::string_view name) {
  const auto found = std::ranges::find_if(all, [&](const Place& place) {
    return place.name == name || std::ranges::count(place.aliases, ascii_lower(name)) > 0;
  });
  return found == all.end() ? nullptr : &*found;
}

}  // namespace

const std::vector<Place>& places() {
  static const std::vector<Place> all = {local_place(),     docker_place(),   k8s::make_place(),
                                         ssh::make_place(), vm::make_place(), pipes::make_place()};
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
      k8s::make_attachment("statefulset", "sts", "NAME[:CONTAINER,...]"),
      k8s::make_attachment("deployment", "deploy", "NAME[:CONTAINER,...]"),
      k8s::make_attachment("pods", "po", "SELECTOR[:CONTAINER,...] for Kubernetes"),
  };
  return all;
}

Result<Attachment> find_attachment(std::string_view text) {
  const std::size_t colon = std::min(text.find_first_of(":/"), text.size());
  const Place* place = find_in(attachments(), text.substr(0, colon));
  if (place != nullptr && colon + 1 < text.size()) {
    const std::string kind = place->separator == '/' ? fmt::format("{}/", place->name) : "";
    return Attachment{place, kind + std::string(text.substr(colon + 1))};
  }
  std::string known;
  for (const Place& other : attachments())
    known += fmt::format("{} {}{}{}", known.empty() ? "" : ", or", other.name, other.separator, other.text);
  return Error{ErrorCode::kInvalidArgument, fmt::format("invalid --attach {}. Write{}", text, known)};
}

}  // namespace ordeal::env
