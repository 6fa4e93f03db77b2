#pragma once
// The flags of the environment `ssh`, and `ordeal doctor --clean --hosts`.

#include "controller/env/place.h"

#include <CLI/CLI.hpp>

#include <vector>

namespace ordeal::cli {

std::vector<CLI::Option*> add_ssh_options(CLI::App& command, env::PlaceSettings& all);
[[nodiscard]] bool has_ssh_options(env::PlaceSettings all);
/// kInvalidArgument: they were given for another environment.
[[nodiscard]] Status check_ssh_options(const env::PlaceSettings& all, const env::Place& place);

/// Removes what killed runs have left on the machines of --hosts. Returns the exit code.
[[nodiscard]] int clean_hosts_command(env::PlaceSettings all);

}  // namespace ordeal::cli
