#include "controller/env/docker/context.h"

#include "common/user_text.h"
#include "controller/env/docker/engine.h"
#include "os/files.h"
#include "os/json.h"
#include "os/process.h"

#include <fmt/format.h>

#include <pwd.h>
#include <unistd.h>

#include <filesystem>

namespace ordeal::env::docker {
namespace {

/// Null if it is missing or damaged. The `docker` command carries on without such a file too.
boost::json::value read_docker_file(const std::filesystem::path& path) {
  const auto text = os::read_file(path);
  if (!text.ok()) return nullptr;
  return os::read_json(to_utf8(*text).value_or(""));
}

/// Each context has a folder that is named after a hash of its name, and a file there that repeats the name.
Result<std::string> host_of_context(const std::filesystem::path& folder, const std::string& context) {
  for (const std::filesystem::path& entry : os::list_folder(folder / "contexts/meta")) {
    const boost::json::value meta = read_docker_file(entry / "meta.json");
    std::string host = os::text_at(meta, "/Endpoints/docker/Host");
    if (os::text_at(meta, "/Name") == context && !host.empty()) return host;
  }
  return invalid_argument(
      fmt::format("the Docker context '{}' does not exist in {}, or has no address. Choose one from `docker "
                  "context ls` with DOCKER_CONTEXT or `docker context use`",
                  terminal_text(context), terminal_text(folder.string())));
}

}  // namespace

EngineVariables EngineVariables::read() {
  EngineVariables variables{os::variable("DOCKER_HOST"), os::variable("DOCKER_CONTEXT"),
                            os::variable("DOCKER_CONFIG")};
  if (!variables.folder.empty()) return variables;
  std::string home = os::variable("HOME");
  if (home.empty()) {
    const passwd* user = ::getpwuid(::getuid());  // NOLINT(concurrency-mt-unsafe): there is one thread
    if (user != nullptr) home = user->pw_dir;
  }
  variables.folder = home + "/.docker";
  return variables;
}

Result<EngineChoice> choose_engine(const EngineVariables& variables) {
  const std::filesystem::path folder = variables.folder;
  std::string context = variables.host.empty() ? variables.context : "default";
  if (context.empty()) context = os::text_at(read_docker_file(folder / "config.json"), "/currentContext");
  if (context.empty() || context == "default") {
    const auto socket = socket_of(variables.host);
    if (!socket.ok()) return socket.error();
    return EngineChoice{*socket, ""};
  }
  const auto host = host_of_context(folder, context);
  if (!host.ok()) return host.error();
  if (const auto socket = socket_of(*host); socket.ok()) return EngineChoice{*socket, context};
  return Error{
      ErrorCode::kUnsupported,
      fmt::format("the Docker context '{}' points to {}, but Ordeal needs a local Docker engine, because "
                  "it connects to the containers and shares files with them. Run `ordeal` on that "
                  "host, or set DOCKER_CONTEXT=default",
                  terminal_text(context), terminal_text(*host))};
}

DoctorCheck look_for_docker() {
  const auto choice = choose_engine(EngineVariables::read());
  if (!choice.ok())
    return optional_check("Docker", "no local engine is selected",
                          "for --env docker: " + choice.error().message);
  const std::string where = Engine(choice->socket, choice->context).description();
  if (std::error_code ignored; !std::filesystem::is_socket(choice->socket, ignored))
    return optional_check(
        "Docker", "no socket at " + where,
        os::find_program("dockerd")
            ? "for --env docker, start the Docker engine, or set DOCKER_HOST"
            : "for --env docker, install Docker (apt-get install docker.io), or set DOCKER_HOST");
  if (::access(choice->socket.c_str(), R_OK | W_OK) != 0)
    return optional_check("Docker", "no permission to use " + where,
                          "for --env docker, run as root, or join the group of that file");
  return optional_check("Docker", fmt::format("socket {} (not contacted)", where));
}

}  // namespace ordeal::env::docker
