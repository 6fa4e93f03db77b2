#pragma once
// Runs the health check of a compose service in its container.

#include "controller/env/docker/copy/service.h"
#include "controller/env/docker/engine.h"
#include "controller/env/wire/async.h"

#include <string>

namespace ordeal::env::docker {

/// Empty: it passed. Otherwise the last thing that it printed.
Async<std::string> run_health_check(Transport& transport, const Engine& engine, const std::string& container,
                                    const Service& service);

}  // namespace ordeal::env::docker
