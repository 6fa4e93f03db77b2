#pragma once
// Records each fault and each heal as a Kubernetes Event on the pods concerned, so that somebody who looks at
// an ailing pod sees the test. An Event is sent after its fault has been probed, and nothing waits for it.

#include "controller/env/faults/agent_injector.h"
#include "controller/env/k8s/api/pods.h"

#include <functional>
#include <string>

namespace ordeal::env::k8s {

/// The `source.component` of these Events. Whoever reads a pod's events for the kubelet's words skips them.
inline constexpr const char* kEventSource = "ordeal";

struct FaultEventOptions {
  Access access;
  std::string run;
  /// The pod that is this node now. Its uid is empty while it does not exist.
  std::function<Pod(NodeId)> pod_of;
};

/// Wraps `others`, whose results it passes on unchanged. If Events cannot be created, it gives one note. At
/// its end it waits a few seconds at most for those that are not sent yet.
[[nodiscard]] FaultInjectorFactory with_fault_events(FaultInjectorFactory others, FaultEventOptions options);

}  // namespace ordeal::env::k8s
