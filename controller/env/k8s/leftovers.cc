#include "controller/env/k8s/leftovers.h"

#include "controller/env/container/run_owner.h"
#include "controller/env/k8s/json.h"
#include "controller/env/k8s/manifests.h"
#include "os/percent.h"

#include <fmt/format.h>

namespace ordeal::env::k8s {

Result<std::vector<std::string>> remove_dead_runs(Api& api) {
  const auto answer = api.ask({"GET", api.path("secrets?labelSelector=" +
                                               os::percent_encode(fmt::format("{}=ordeal", kManagerLabel)))});
  if (!answer.ok()) return answer.error();
  const json::value list = read_json(*answer);
  std::vector<std::string> lines;
  for (const json::value& secret : list_at(list, "/items")) {
    const std::string run = text_at(secret, "/metadata/name");
    switch (
        docker::life_of(text_at(secret, fmt::format("/metadata/annotations/{}", docker::kControllerLabel)))) {
      case docker::Life::kDead:
        if (Status removed = api.remove("secrets/" + run); !removed.ok()) return removed.error();
        lines.push_back("removed " + run);
        break;
      case docker::Life::kAlive:
        lines.push_back(fmt::format("kept {}: its controller is still running", run));
        break;
      case docker::Life::kUnknown:
        lines.push_back(
            fmt::format("kept {0}, created {1}: its controller is a Job or runs on another machine. To "
                        "remove the run, use `kubectl -n {2} delete secret {0}`",
                        run, text_at(secret, "/metadata/creationTimestamp"), api.access().name_space));
        break;
    }
  }
  return lines;
}

}  // namespace ordeal::env::k8s
