#pragma once
// Draws the outline of a component from its definition.

#include "controller/systems/application/entries.h"
#include "controller/systems/application/kubernetes_objects.h"

#include <boost/json/value.hpp>

#include <string>
#include <vector>

namespace ordeal::env {

/// `model`: the whole compose model. `left_out`: the services that the copy lacks. The users of such a proxy
/// come to what stands behind it.
[[nodiscard]] Outline outline_of_service(const std::string& name, const boost::json::value& model,
                                         const std::vector<std::string>& left_out);

/// `objects`: all of the application, also those that the copy lacks.
[[nodiscard]] Outline outline_of_workload(const boost::json::value& workload,
                                          const std::vector<KubernetesObject>& objects);

}  // namespace ordeal::env
