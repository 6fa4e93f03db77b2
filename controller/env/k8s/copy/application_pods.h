#pragma once
// The pods of a private copy of an application, in JSON. Pure. The template of each workload keeps
// what it says, so these are in every pod that Kubernetes makes from it:
//
//   1. An agent as its first sidecar, which confines the pod to the copy.
//   2. An init container that waits for that, and then copies the supervisor into a volume.
//   3. The supervisor in front of its default container's own command. A pod whose program is to be process 1
//      has a second sidecar instead, which repeats the program's assertions.

#include "controller/env/application/application.h"
#include "controller/env/k8s/api/json.h"
#include "controller/env/k8s/settings.h"

#include <optional>
#include <string>
#include <vector>

namespace ordeal::env::k8s {

inline constexpr const char* kCopyAgent = "ordeal-agent";
inline constexpr const char* kCopyInstaller = "ordeal-install";
inline constexpr const char* kAssertionRelay = "ordeal-assertions";
inline constexpr const char* kEntrypointReader = "ordeal-reader";
/// The name of the Secret with the agents' orders.
inline constexpr const char* kCopyBundle = "ordeal-bundle";

/// What only the image and the container runtime know.
struct Entrypoint {
  std::vector<std::string> command;  ///< the whole command of the container, with its `args`
  int stop_signal = 0;
};

/// A pod that starts the default container of `pod` under the eyes of `ordeal-supervisor --read-entrypoints`.
/// The container is held before its first instruction, and has neither its variables nor its volumes.
[[nodiscard]] json::object reader_pod(const std::string& name, const json::value& pod,
                                      const Settings& settings);
/// From the reader's log. None: it has no answer yet.
[[nodiscard]] std::optional<Entrypoint> parse_entrypoint(const json::value& pod, const std::string& log);

/// The folders of the node in a pod of this workload.
[[nodiscard]] NodeSite site_in_workload(const json::value& workload);

/// The key of its agents' orders in the bundle. Workloads whose agents do the same share it.
[[nodiscard]] std::string orders_of_workload(const json::value& workload);

/// The workload's pod template for the copy. `entrypoint`: null if its program needs no supervisor.
[[nodiscard]] json::object copy_template(const json::value& workload, const Settings& settings,
                                         const Entrypoint* entrypoint, const ClusterOptions* options);
/// The spec of a supervised pod template, with the program as process 1 again. `original`: the workload as
/// its release has it.
[[nodiscard]] json::object unsupervised_spec(const json::value& pod, const json::value& original,
                                             const Settings& settings);

}  // namespace ordeal::env::k8s
