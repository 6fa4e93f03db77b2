#pragma once
// Chooses the engine that the `docker` command would use, so that Ordeal tests what `docker ps` shows.
// DOCKER_HOST comes first, then DOCKER_CONTEXT, then `currentContext` in config.json, then the default
// socket.

#include "common/result.h"
#include "controller/env/doctor.h"

#include <string>

namespace ordeal::env::docker {

/// What the choice depends on. Each may be empty.
struct EngineVariables {
  std::string host;     ///< DOCKER_HOST
  std::string context;  ///< DOCKER_CONTEXT
  std::string folder;   ///< DOCKER_CONFIG, or else ~/.docker

  /// Of this process.
  [[nodiscard]] static EngineVariables read();
};

struct EngineChoice {
  std::string socket;   ///< a path
  std::string context;  ///< the one that names the socket; empty: DOCKER_HOST does, or it is the default
};

/// Reads files, and contacts nothing. kInvalidArgument: the context does not exist or has no address.
/// kUnsupported: the engine is not behind a local socket.
[[nodiscard]] Result<EngineChoice> choose_engine(const EngineVariables& variables);

/// As Place::look_for.
[[nodiscard]] DoctorCheck look_for_docker();

}  // namespace ordeal::env::docker
