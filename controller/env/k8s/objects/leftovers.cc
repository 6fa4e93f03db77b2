#include "controller/env/k8s/objects/leftovers.h"

#include "controller/env/container/run_owner.h"
#include "controller/env/k8s/api/json.h"
#include "controller/env/k8s/objects/manifests.h"
#include "os/percent.h"

#include <fmt/format.h>

namespace ordeal::env::k8s {

namespace {

/// `path` lists objects of which each stands for a run. `command` removes one by hand.
Status remove_dead(Api& api, const std::string& path, const std::string& command,
                   std::vector<std::string>& lines) {
  const auto list =
      api.get(path + "?labelSelector=" + os::percent_encode(fmt::format("{}=ordeal", kManagerLabel)));
  if (!list.ok()) return list.error();
  for (const json::value& object : list_at(*list, "/items")) {
    const std::string run = text_at(object, "/metadata/name");
    if (!text_at(object, "/metadata/deletionTimestamp").empty()) continue;
    switch (
        docker::life_of(text_at(object, fmt::format("/metadata/annotations/{}", docker::kControllerLabel)))) {
      case docker::Life::kDead:
        if (Status removed = api.remove(fmt::format("{}/{}", path, run)); !removed.ok()) return removed;
        lines.push_back("removed " + run);
        break;
      case docker::Life::kAlive:
        lines.push_back(fmt::format("kept {}: its controller is still running", run));
        break;
      case docker::Life::kUnknown:
        lines.push_back(
            fmt::format("kept {0}, created {1}: its controller is a Job or runs on another machine. To "
                        "remove the run, use `{2} {0}`",
                        run, text_at(object, "/metadata/creationTimestamp"), command));
        break;
    }
  }
  return {};
}

}  // namespace

Result<std::vector<std::string>> remove_dead_runs(Api& api) {
  std::vector<std::string> lines;
  Status done = remove_dead(api, api.path("secrets"),
                            fmt::format("kubectl -n {} delete secret", api.access().name_space), lines);
  if (!done.ok()) return done.error();
  // Who may not list namespaces has made no copy of an application.
  done = remove_dead(api, "/api/v1/namespaces", "kubectl delete namespace", lines);
  if (!done.ok() && done.error().code != ErrorCode::kPermissionDenied) return done.error();
  return lines;
}

}  // namespace ordeal::env::k8s
