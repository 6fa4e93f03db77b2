#pragma once
// `ordeal player`: writes the player of a stored run again, with another window.

#include <CLI/CLI.hpp>

#include <functional>

namespace ordeal::cli {

/// Sets `chosen` if the command line names this command.
void add_player_command(CLI::App& app, std::function<int()>& chosen);

}  // namespace ordeal::cli
