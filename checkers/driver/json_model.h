#pragma once
// An own model that speaks the JSON lines of docs/formats/model.md. Programs and the C interface share it.

#include "checkers/linearizability/objects/own_model.h"
#include "common/result.h"

#include <functional>
#include <string>
#include <string_view>

namespace ordeal {

/// Gives the line that answers a line. It is called by one thread at a time, and never after its first error.
using AskModel = std::function<Result<std::string>(const std::string& question)>;

/// `description` is the model's first line. The error says what is wrong with it.
[[nodiscard]] Result<OwnModel> make_json_model(std::string_view description, AskModel ask);

}  // namespace ordeal
