#pragma once
// What `kubectl exec` does, for a controller in a pod, which has no kubectl. It speaks the WebSocket protocol
// v5.channel.k8s.io, which the API server has from Kubernetes 1.30 on.

#include "common/result.h"

#include <string>
#include <vector>

namespace ordeal::env::k8s {

/// `ordeal pod-exec FILE NAMESPACE CONTAINER exec [-i] -- COMMAND...`. Only a run starts it.
inline constexpr const char* kPodExecCommand = "pod-exec";

/// Runs the command in the pod whose name the file has, and returns its exit code. With `-i` it gets this
/// process's standard input. `words`: those after kPodExecCommand.
[[nodiscard]] Result<int> run_pod_exec(const std::vector<std::string>& words);

}  // namespace ordeal::env::k8s
