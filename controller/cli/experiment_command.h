#pragma once
// The flags of `ordeal experiment` and `ordeal claims`.

#include <CLI/CLI.hpp>

#include <functional>
#include <string>
#include <vector>

namespace ordeal::cli {

/// Adds both commands. The one that is parsed leaves its work in `chosen`. `argv`: as typed.
void add_experiment_commands(CLI::App& app, const std::vector<std::string>& argv,
                             std::function<int()>& chosen);

}  // namespace ordeal::cli
