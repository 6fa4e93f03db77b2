#pragma once
// The image of a compose service. The user's `docker` command pulls and builds, because it has their logins
// and their builder.

#include "controller/env/application/application.h"
#include "controller/env/docker/engine.h"

#include <boost/json/value.hpp>

#include <map>
#include <string>
#include <vector>

namespace ordeal::env::docker {

/// The `docker` command for this engine.
[[nodiscard]] std::vector<std::string> docker_command(const Engine& engine);

/// What GET /images/NAME/json says. kNotFound: the engine does not have it.
[[nodiscard]] Result<boost::json::value> look_at_image(const Engine& engine, const std::string& name);

/// Builds the images of the components, and pulls those that the engine lacks. Gives their names by
/// component. A built image gets a name and the label of the run, so the user's own tag stays as it is.
[[nodiscard]] Result<std::map<std::string, std::string>> provide_service_images(
    const Engine& engine, const Application& application, const std::string& run);

}  // namespace ordeal::env::docker
