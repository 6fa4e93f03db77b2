#pragma once
// An application from its compose files, as `docker compose config` resolves them.

#include "controller/env/application/application.h"
#include "controller/systems/external/description.h"

namespace ordeal::env {

/// Requires: the source's paths are absolute. Errors as of read_application.
[[nodiscard]] Result<Application> read_compose_file(const ApplicationSource& source);
/// The same from what that command has printed.
[[nodiscard]] Result<Application> parse_compose_model(const std::string& text,
                                                      const ApplicationSource& source);

}  // namespace ordeal::env
