#pragma once
// The label with which an administrator forbids attaching. It counts on the namespace, on a pod, and on every
// object that owns the pod, directly or not. Nothing here changes the cluster, and no setting turns it off.

#include "controller/env/k8s/api/api.h"

#include <string>
#include <vector>

namespace ordeal::env::k8s {

/// Any value but "allowed" forbids, so that a misspelt one fails safely. "allowed" overrides nothing.
inline constexpr const char* kAttachLabel = "ordeal.attach";

/// Reads the label on the namespace, on `pods` and on their owners. Gives the objects that we may not read,
/// such as "namespace/shop". kInvalidArgument: attaching is forbidden. Any other failure to read is an error
/// too, because the label may be there.
[[nodiscard]] Result<std::vector<std::string>> check_attach_label(Api& api,
                                                                  const std::vector<std::string>& pods);

/// Tells the user that the label was not checked on these objects. Requires: `unread` is not empty.
[[nodiscard]] std::string unread_label_warning(const std::vector<std::string>& unread,
                                               const std::string& name_space);

}  // namespace ordeal::env::k8s
