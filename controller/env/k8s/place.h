#pragma once
// Kubernetes as a place: all that is asked before a run, and where its controller has to be.

#include "controller/env/k8s/settings.h"
#include "controller/env/place.h"

#include <string>

namespace ordeal::env::k8s {

/// As Place::configure.
void configure_place(Place& place, const Settings& settings, const std::string& attach);

/// Starts the image in a pod of ours, where we may make one. In a pod that is attached to, a container whose
/// image cannot be pulled would stay and be tried for ever. kInvalidArgument: the image is of no use.
[[nodiscard]] Status try_image(const Settings& settings, const std::string& attach);

/// Whether the namespace admits this many nodes of ours at once. Errors as of try_pods_of.
[[nodiscard]] Status try_nodes(const Settings& settings, std::uint32_t nodes);

/// Whether the controller has to run in the cluster, since pods cannot be reached from here. Without `attach`
/// it starts a pod to find out.
[[nodiscard]] Result<bool> needs_job(const Settings& settings, const std::string& attach);

}  // namespace ordeal::env::k8s
