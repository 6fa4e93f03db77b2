#pragma once
// The commands whose options no other file needs. The one that is parsed leaves its work in `chosen`.

#include <CLI/CLI.hpp>

#include <functional>
#include <string>
#include <vector>

namespace ordeal::cli {

/// The words of a command line after the program's name. A program that is called `maelstrom`, through a
/// link, gets that word put first. `maelstrom serve` becomes `serve`.
[[nodiscard]] std::vector<std::string> words_after_program(const std::vector<std::string>& argv);

void add_search_command(CLI::App& app, const std::vector<std::string>& argv, std::function<int()>& chosen);
void add_shrink_command(CLI::App& app, const std::vector<std::string>& argv, std::function<int()>& chosen);
void add_replay_command(CLI::App& app, std::function<int()>& chosen);
void add_export_command(CLI::App& app, std::function<int()>& chosen);
void add_serve_command(CLI::App& app, std::function<int()>& chosen);
void add_player_command(CLI::App& app, std::function<int()>& chosen);
/// `ordeal maelstrom test`: Maelstrom's command line (docs/guides/maelstrom.md).
void add_maelstrom_command(CLI::App& app, const std::vector<std::string>& argv, std::function<int()>& chosen);

}  // namespace ordeal::cli
