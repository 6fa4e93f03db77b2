#include "controller/env/docker/own_container.h"

#include "controller/env/docker/leftovers.h"
#include "os/files.h"
#include "os/process.h"

#include <fmt/format.h>
#include <boost/json.hpp>

#include <sys/stat.h>
#include <unistd.h>

namespace ordeal::env::docker {
namespace {

namespace json = boost::json;

/// The engine mounts /etc/hostname from a folder that it names after the container.
std::string own_container_id() {
  constexpr std::size_t kIdBytes = 64;
  const Result<std::string> mounts = os::read_file("/proc/self/mountinfo");
  const std::size_t end = mounts.ok() ? mounts->find("/hostname /etc/hostname ") : std::string::npos;
  if (end == std::string::npos || end < kIdBytes) return {};
  std::string id = mounts->substr(end - kIdBytes, kIdBytes);
  return id.find_first_not_of("0123456789abcdef") == std::string::npos ? id : "";
}

/// It has the controller's mounts, and so its socket.
Status start_reaper(const Engine& engine, const std::string& run, const ContainerState& own) {
  ContainerSpec spec{.name = reaper_name(run),
                     .image = own.image,
                     .command = {os::program_folder() + "/ordeal", kReapCommand, run, own.id},
                     .environment = {"DOCKER_HOST=unix://" + engine.socket()},
                     .user = fmt::format("{}:{}", ::geteuid(), ::getegid()),
                     .capabilities = {"DAC_OVERRIDE"}};
  json::value body = json::parse(create_body(spec));
  json::object& host = body.at("HostConfig").as_object();
  host["VolumesFrom"] = json::array{own.id};
  host["AutoRemove"] = true;
  if (struct stat socket{}; ::stat(engine.socket().c_str(), &socket) == 0)
    host["GroupAdd"] = json::array{std::to_string(socket.st_gid)};
  const auto id = create_container(engine, spec.name, json::serialize(body));
  return id.ok() ? tell_container(engine, *id, "start") : Status(id.error());
}

}  // namespace

std::optional<ContainerState> find_own_container(const Engine& engine) {
  const std::string id = own_container_id();
  if (id.empty()) return std::nullopt;
  Result<ContainerState> own = look_at_container(engine, id);
  return own.ok() ? std::optional(*std::move(own)) : std::nullopt;
}

Status join_run(const Engine& engine, const std::string& run, const std::string& address) {
  const std::optional<ContainerState> own = find_own_container(engine);
  if (!own) return {};
  if (Status started = start_reaper(engine, run, *own); !started.ok()) return started;
  if (own->network_mode == "host") return {};
  const json::object wanted{
      {"Container", own->id},
      {"EndpointConfig", json::object{{"IPAMConfig", json::object{{"IPv4Address", address}}}}}};
  const auto joined = engine.ask("POST", "/networks/" + run + "/connect", json::serialize(wanted));
  return joined.ok() ? Status() : Status(joined.error());
}

Status reap_run(const std::string& run, const std::string& container) {
  const Result<Engine> engine = Engine::find();
  if (!engine.ok()) return engine.error();
  for (auto state = look_at_container(*engine, container); state.ok() && state->running;
       state = look_at_container(*engine, container)) {
    // Ignored: after a time limit or an error, the next look decides.
    static_cast<void>(wait_for_container(*engine, container, seconds(3600)).ok());
  }
  return remove_run(*engine, run);
}

}  // namespace ordeal::env::docker
