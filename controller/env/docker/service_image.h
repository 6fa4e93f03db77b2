#pragma once
// The image of a compose service. The user's `docker` command pulls and builds, because it has their logins
// and their builder.

#include "controller/env/docker/engine.h"

#include <boost/json/value.hpp>

#include <string>
#include <vector>

namespace ordeal::env::docker {

/// The `docker` command for this engine.
[[nodiscard]] std::vector<std::string> docker_command(const Engine& engine);

/// What GET /images/NAME/json says. kNotFound: the engine does not have it.
[[nodiscard]] Result<boost::json::value> look_at_image(const Engine& engine, const std::string& name);

/// Pulls the service's image if the engine lacks it.
[[nodiscard]] Status pull_service_image(const Engine& engine, const boost::json::value& service);

/// Builds it under the name `tag`, with the label of the run. The user's own tag stays as it is.
[[nodiscard]] Status build_service_image(const Engine& engine, const boost::json::value& service,
                                         const std::string& tag, const std::string& run);

}  // namespace ordeal::env::docker
