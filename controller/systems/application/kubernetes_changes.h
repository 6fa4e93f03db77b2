#pragma once
// Changes an application's objects so that a private copy can have them. A fixed namespace becomes the
// copy's, and storage that exists already becomes a fresh claim. No change gives the copy more power.

#include "controller/systems/application/kubernetes_objects.h"

#include <string>
#include <vector>

namespace ordeal::env {

/// `notes` gets a sentence for each change that the user should know of. kInvalidArgument: `leave_out` or
/// `stand_ins` names something that is not there.
[[nodiscard]] Result<std::vector<KubernetesObject>> fit_objects_to_copy(std::vector<KubernetesObject> objects,
                                                                        const ApplicationSource& source,
                                                                        const Rendering& rendering,
                                                                        std::vector<std::string>& notes);

}  // namespace ordeal::env
