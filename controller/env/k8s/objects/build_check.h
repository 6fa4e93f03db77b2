#pragma once
// Ordeal's programs speak to each other in formats that change with every build. So a run refuses an image of
// another build than its own, such as one that a machine has kept under the same tag.

#include "common/result.h"
#include "controller/env/k8s/api/pods.h"

#include <boost/json/object.hpp>

#include <string>
#include <string_view>

namespace ordeal::env::k8s {

/// `ordeal is-build BUILD` succeeds only in that build. A release that lacks the command fails in the same
/// way.
inline constexpr const char* kBuildCommand = "is-build";
/// The init container that runs it.
inline constexpr const char* kBuildContainer = "ordeal-build";

/// kInvalidArgument unless `build` is this one. `image` may be empty. The error says how to pack a new image.
[[nodiscard]] Status check_build(std::string_view build, const std::string& image);

/// Keeps the pod's other containers from starting unless `image` is of this build. Requires: `spec` has a
/// container, from which the check takes its privileges and its resources.
void add_build_check(boost::json::object& spec, const std::string& image);

/// Of such a pod. kInvalidArgument: the image cannot be pulled or started, or it is of another build.
[[nodiscard]] Status check_build_of(const Pod& pod, const std::string& image);

}  // namespace ordeal::env::k8s
