#pragma once
// `ordeal http-system client|generate|check NAME=VALUE...`: the three programs of systems/http/system.yaml.
// They are part of `ordeal`, so that a controller Job needs no second image.

#include "common/result.h"

#include <string>
#include <vector>

namespace ordeal::http_system {

/// Only that file starts it, so the help does not list it.
inline constexpr const char* kCommand = "http-system";

/// Reads standard input and writes standard output. `words` follow the command's name.
[[nodiscard]] Status run_program(const std::vector<std::string>& words);

}  // namespace ordeal::http_system
