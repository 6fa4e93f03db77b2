#pragma once
// The label with which an administrator forbids attaching. It counts on the namespace, on a pod, and on every
// object that owns the pod, directly or not. Nothing here changes the cluster, and no setting turns it off.

#include "controller/env/k8s/api/api.h"

#include <string>
#include <vector>

namespace ordeal::env::k8s {

/// Any value but "allowed" forbids, so that a misspelt one fails safely. "allowed" overrides nothing.
inline constexpr const char* kAttachLabel = "ordeal.attach";

/// Reads the label on the namespace, on `pods` and on their owners. kInvalidArgument: attaching is forbidden.
/// Any failure to read is an error too, because the label may be there. It is kPermissionDenied if we may
/// not read one of the objects.
[[nodiscard]] Status check_attach_label(Api& api, const std::vector<std::string>& pods);

}  // namespace ordeal::env::k8s
