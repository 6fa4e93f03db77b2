#pragma once
// Kubernetes as a place: all that is asked before a run, and where its controller has to be.

#include "controller/env/k8s/objects/secret_sources.h"
#include "controller/env/k8s/settings.h"
#include "controller/env/place.h"

#include <string>
#include <vector>

namespace ordeal::env::k8s {

[[nodiscard]] Place make_place();
/// For `--attach KIND/...`. kubectl also takes `brief` for the kind.
[[nodiscard]] Place make_attachment(std::string_view kind, std::string_view brief, std::string_view text);
[[nodiscard]] bool is_kubernetes(const Place& place);

/// Starts the image in a pod of ours, where we may make one. In a pod that is attached to, a container whose
/// image cannot be pulled would stay and be tried for ever. kInvalidArgument: the image is of no use.
[[nodiscard]] Status try_image(Api& api, const Settings& settings, const std::string& attach);

/// Whether the namespace admits this many nodes of ours at once. Errors as of try_pods_of.
[[nodiscard]] Status try_nodes(Api& api, const Settings& settings, std::uint32_t nodes);

/// Whether the controller has to run in the cluster, since pods cannot be reached from here. Without `attach`
/// it starts a pod to find out.
[[nodiscard]] Result<bool> needs_job(const Settings& settings, const std::string& attach);

/// The flags that give the settings again, except for those that choose the cluster or the controller's
/// place.
[[nodiscard]] std::vector<std::string> namespace_flags(const Settings& settings);

/// As Place::hand_over. `attach`: as ClusterOptions::attach. `sources`: with which the system was loaded.
[[nodiscard]] Result<RemoteRuns> hand_to_job(const Access& access, const Settings& settings,
                                             const std::string& attach,
                                             const std::vector<SecretSource>& sources, const HandOver& runs);

}  // namespace ordeal::env::k8s
