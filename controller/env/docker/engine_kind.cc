#include "controller/env/docker/engine_kind.h"

#include "common/user_text.h"
#include "controller/env/docker/own_container.h"
#include "os/fd.h"
#include "os/json.h"

#include <fmt/format.h>

#include <sys/socket.h>
#include <sys/un.h>
#include <sys/utsname.h>

#include <algorithm>
#include <filesystem>

namespace ordeal::env::docker {
namespace {

constexpr const char* kUseAnotherEngine =
    "To use an engine that runs as root on this machine (apt-get install docker.io), set "
    "DOCKER_CONTEXT=default or DOCKER_HOST";

bool is_podman(const boost::json::value& version) {
  const boost::json::array& parts = os::list_at(version, "/Components");
  return std::any_of(parts.begin(), parts.end(), [](const boost::json::value& part) {
    return os::text_at(part, "/Name").starts_with("Podman");
  });
}

bool is_rootless(const boost::json::value& info) {
  const boost::json::array& options = os::list_at(info, "/SecurityOptions");
  return std::any_of(options.begin(), options.end(), [](const boost::json::value& option) {
    return os::text_at(option, "").starts_with("name=rootless");
  });
}

/// Whether the process that listens at the socket is in our user and network namespaces.
bool shares_our_namespaces(const std::string& socket) {
  const os::Fd connection(::socket(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC, 0));
  sockaddr_un address{AF_UNIX, {}};
  socket.copy(address.sun_path, sizeof address.sun_path - 1);
  ucred peer{};
  socklen_t size = sizeof peer;
  if (!connection.open() ||
      ::connect(connection.get(), reinterpret_cast<sockaddr*>(&address), sizeof address) != 0 ||
      ::getsockopt(connection.get(), SOL_SOCKET, SO_PEERCRED, &peer, &size) != 0)
    return false;
  const auto shares = [&](const char* kind) {
    std::error_code error;
    const auto theirs = std::filesystem::read_symlink(fmt::format("/proc/{}/ns/{}", peer.pid, kind), error);
    return !error && theirs == std::filesystem::read_symlink(fmt::format("/proc/self/ns/{}", kind), error);
  };
  return shares("user") && shares("net");
}

/// Empty: a run can work.
std::string problem_of_engine(const Engine& engine, const boost::json::value& version,
                              const boost::json::value& info) {
  if (is_podman(version)) return "is Podman, which Ordeal does not support";
  // Wherever the engine's machine is, the controller is on it.
  if (find_own_container(engine)) return {};
  if (os::text_at(info, "/OperatingSystem").starts_with("Docker Desktop") ||
      os::text_at(version, "/Platform/Name").starts_with("Docker Desktop"))
    return "is Docker Desktop. Its containers run in a virtual machine, where Ordeal cannot reach them. Run "
           "Ordeal in a container too, as docs/guides/docker.md shows";
  utsname ours{};
  const std::string kernel = os::text_at(info, "/KernelVersion");
  if (::uname(&ours) == 0 && !kernel.empty() && kernel != ours.release)
    return fmt::format(
        "runs under the kernel {}, and this machine under {}. Its containers are on another machine or in a "
        "virtual one, where Ordeal cannot reach them",
        terminal_text(kernel), static_cast<const char*>(ours.release));
  if (is_rootless(info) && !shares_our_namespaces(engine.socket()))
    return "is rootless, so its containers are in a private network namespace. Run Ordeal there: `nsenter "
           "--user --preserve-credentials --net --target $(cat $XDG_RUNTIME_DIR/docker.pid) ordeal ...`";
  return {};
}

}  // namespace

Result<Engine> find_usable_engine() {
  auto engine = Engine::find();
  if (!engine.ok()) return engine;
  const auto version = engine->ask("GET", "/version");
  if (!version.ok()) return version.error();
  const auto info = engine->ask("GET", "/info");
  // An authorization plugin may deny this request and still allow all that a run needs.
  if (!info.ok() && info.error().code != ErrorCode::kPermissionDenied) return info.error();
  const std::string problem =
      problem_of_engine(*engine, os::read_json(*version), os::read_json(info.ok() ? *info : ""));
  if (problem.empty()) return engine;
  return Error{ErrorCode::kUnsupported,
               fmt::format("the engine at {} {}. {}", engine->description(), problem, kUseAnotherEngine)};
}

}  // namespace ordeal::env::docker
