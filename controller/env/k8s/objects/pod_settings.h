#pragma once
// Resources, placement, pull secrets, labels and annotations for the pods that Ordeal makes, and the question
// whether a namespace admits such a pod. The flags are in tools/cli/pod_options.h.

#include "controller/env/k8s/api/api.h"
#include "controller/env/k8s/api/json.h"
#include "controller/env/k8s/settings.h"

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

namespace ordeal::env::k8s {

// Each checks one entry of PodSettings. kInvalidArgument says how to write it.
[[nodiscard]] Status check_resource(std::string_view entry);
[[nodiscard]] Status check_storage_size(std::string_view size);
[[nodiscard]] Status check_toleration(std::string_view entry);
[[nodiscard]] Status check_node_label(std::string_view entry);
[[nodiscard]] Status check_pod_label(std::string_view entry);
[[nodiscard]] Status check_annotation(std::string_view entry);
[[nodiscard]] Status check_object_name(std::string_view entry);

/// The flags that give these settings, such as "--limits=cpu=1".
[[nodiscard]] std::vector<std::string> pod_flags(const PodSettings& settings);

/// `pod` is a Pod or a pod template: an object with "metadata" and "spec". Every container and init container
/// gets the resources. A request that a container has already stays, unless the settings name another or a
/// lower limit. The pod is bound to machines of this build's architecture, unless the settings select
/// another.
void apply_pod_settings(const PodSettings& settings, json::object& pod);
/// The labels and annotations alone, for the Job or the StatefulSet that owns the pods.
void apply_pod_metadata(const PodSettings& settings, json::object& object);

/// Asks the API server whether it would admit this object, and creates nothing. `what` is for the message.
/// Needs the right to create it, and says ok without. kInvalidArgument: the refusal, with the flag that
/// helps. kResourceExhausted: the same for a quota that is full at the moment.
[[nodiscard]] Status try_object(Api& api, std::string_view kind, const std::string& manifest,
                                std::string_view what);
/// The same for a pod of this Job or StatefulSet.
/// Admission of the Job alone proves little, because quotas and most policies apply only to its pods. With
/// `count` above 1 it also asks whether the quotas have room for that many at once.
[[nodiscard]] Status try_pods_of(Api& api, std::string_view manifest, std::uint32_t count = 1);
/// The same for the volumes of this StatefulSet.
[[nodiscard]] Status try_claims_of(Api& api, std::string_view manifest, std::uint32_t count);
/// Of two forms of a Job or StatefulSet: whether a policy refuses the pods of the first, but not the second.
[[nodiscard]] bool admits_only_second(Api& api, std::string_view first, std::string_view second);

}  // namespace ordeal::env::k8s
