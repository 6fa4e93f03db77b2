#pragma once
// `ordeal http-system client|generate|check NAME=VALUE...`: the three programs of systems/http/system.yaml.
// They are part of `ordeal`, so that a controller Job needs no second image.

#include "common/result.h"
#include "common/value.h"

#include <functional>
#include <string>
#include <vector>

namespace ordeal::http_system {

/// Only that file starts it, so the help does not list it.
inline constexpr const char* kCommand = "http-system";

/// Reads standard input and writes standard output. `words` follow the command's name.
[[nodiscard]] Status run_program(const std::vector<std::string>& words);

/// The loop of a client program. `answer` gives the answer to a request, without its `id`.
[[nodiscard]] Status answer_requests(const std::function<Value::Map(const Value& request)>& answer);

}  // namespace ordeal::http_system
