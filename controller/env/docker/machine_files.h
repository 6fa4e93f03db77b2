#pragma once
// A system that names no image runs on what is installed on this machine: its containers see the machine's
// programs and libraries, read-only. So one that is made of scripts, modules and tools needs no registry.

#include "controller/env/cluster.h"
#include "controller/env/docker/containers.h"

#include <string>
#include <vector>

namespace ordeal::env::docker {

/// /usr and the few other paths that installed programs need; no home, no configuration of services.
[[nodiscard]] std::vector<Mount> machine_mounts();

/// Those of the system that are neither there nor in its folder, and so must be packed into the image.
[[nodiscard]] std::vector<std::string> programs_to_pack(const System& system);

}  // namespace ordeal::env::docker
