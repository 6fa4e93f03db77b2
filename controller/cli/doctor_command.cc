#include "controller/cli/doctor_command.h"

#include "common/user_text.h"
#include "controller/campaign/exit_code.h"
#include "controller/env/docker/context.h"
#include "controller/env/docker/engine.h"
#include "controller/env/doctor.h"
#include "controller/env/places.h"
#include "os/process.h"

#include <fmt/format.h>
#include <unistd.h>

#include <cstdlib>
#include <filesystem>
#include <sstream>
#include <utility>
#include <vector>

namespace ordeal::cli {
namespace {

/// Where runs will write: the store, or what is there of its path.
std::string existing_folder(const std::string& store) {
  std::filesystem::path path = std::filesystem::absolute(store);
  while (!path.empty() && !std::filesystem::is_directory(path) && path != path.root_path())
    path = path.parent_path();
  return path;
}

std::string environment_variable(const char* name) {
  const char* value = std::getenv(name);  // NOLINT(concurrency-mt-unsafe): nobody sets it
  return value == nullptr ? "" : value;
}

/// An empty remedy means that the check passed.
env::DoctorCheck optional_check(std::string name, const std::string& found, std::string remedy = "") {
  const bool ok = remedy.empty();
  return {std::move(name), env::Need::kOptional, ok, terminal_text(found, 4096), std::move(remedy)};
}

env::DoctorCheck look_for_docker() {
  const auto choice = env::docker::choose_engine(env::docker::EngineVariables::read());
  if (!choice.ok())
    return optional_check("Docker", "no local engine is selected",
                          "for --env docker: " + choice.error().message);
  const std::string where = env::docker::Engine(choice->socket, choice->context).description();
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

/// Searches as k8s::find_access does. That function cannot be used, because it runs credential plugins.
env::DoctorCheck look_for_kubernetes() {
  const std::string named = environment_variable("KUBECONFIG");
  std::istringstream paths(named.empty() ? environment_variable("HOME") + "/.kube/config" : named);
  for (std::string path; std::getline(paths, path, ':');) {
    if (std::error_code ignored;
        std::filesystem::is_regular_file(path, ignored) && ::access(path.c_str(), R_OK) == 0)
      return optional_check("Kubernetes", fmt::format("kubeconfig {} (cluster not contacted)", path));
  }
  if (named.empty() && !environment_variable("KUBERNETES_SERVICE_HOST").empty())
    return optional_check("Kubernetes", "running in a pod (cluster not contacted)");
  return optional_check("Kubernetes", "no readable kubeconfig at " + paths.str(),
                        "for --env k8s, set KUBECONFIG, or pass --kubeconfig to `ordeal run`");
}

}  // namespace

int doctor_command(const std::string& store) {
  int code = kExitValid;
  std::vector<env::DoctorCheck> checks =
      env::examine_machine({.programs = "", .data_directory = existing_folder(store)});
  checks.push_back(look_for_docker());
  checks.push_back(look_for_kubernetes());
  for (const env::DoctorCheck& check : checks) {
    const bool required = check.need == env::Need::kRequired;
    const char* mark = check.ok ? "ok" : required ? "MISSING" : "no";
    fmt::print("{:<8} {:<28} {}\n", mark, check.name, check.found);
    if (!check.remedy.empty()) fmt::print("{:<8} {:<28} -> {}\n", "", "", check.remedy);
    if (!check.ok && required) code = kExitUnknown;
  }
  fmt::print("{}\n", code == kExitValid
                         ? "`ordeal run` can work here."
                         : "`ordeal run` cannot work here yet. Fix the lines that are marked MISSING.");
  return code;
}

int clean_command() {
  int code = kExitValid;
  for (const env::Place& place : env::places()) {
    if (place.clean == nullptr) continue;
    const Result<std::vector<std::string>> removed = place.clean();
    if (!removed.ok()) {
      // A place that is not there holds nothing.
      const bool absent = removed.error().code == ErrorCode::kUnsupported;
      fmt::print("{}: {}\n", place.name, removed.error().message);
      if (!absent) code = kExitInternal;
      continue;
    }
    for (const std::string& what : *removed) fmt::print("{}: removed {}\n", place.name, what);
    if (removed->empty()) fmt::print("{}: nothing was left\n", place.name);
  }
  return code;
}

}  // namespace ordeal::cli
