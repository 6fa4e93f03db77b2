#pragma once
// The commands of `ordeal`, each of which keeps its own options. The one that is parsed leaves its work in
// `chosen`.

#include <CLI/CLI.hpp>

#include <functional>
#include <string>
#include <vector>

namespace ordeal::cli {

/// The words of a command line after the program's name. A program that is called `maelstrom`, through a
/// link, gets that word put first. `maelstrom serve` becomes `serve`.
[[nodiscard]] std::vector<std::string> words_after_program(const std::vector<std::string>& argv);

void add_run_command(CLI::App& app, const std::vector<std::string>& argv, std::function<int()>& chosen);
void add_sim_command(CLI::App& app, const std::vector<std::string>& argv, std::function<int()>& chosen);
void add_races_command(CLI::App& app, const std::vector<std::string>& argv, std::function<int()>& chosen);
void add_search_command(CLI::App& app, const std::vector<std::string>& argv, std::function<int()>& chosen);
void add_shrink_command(CLI::App& app, const std::vector<std::string>& argv, std::function<int()>& chosen);
void add_replay_command(CLI::App& app, std::function<int()>& chosen);
void add_export_command(CLI::App& app, std::function<int()>& chosen);
void add_serve_command(CLI::App& app, std::function<int()>& chosen);
void add_player_command(CLI::App& app, std::function<int()>& chosen);
void add_check_command(CLI::App& app, std::function<int()>& chosen);
void add_convert_command(CLI::App& app, std::function<int()>& chosen);
void add_init_command(CLI::App& app, std::function<int()>& chosen);
void add_list_command(CLI::App& app, std::function<int()>& chosen);
void add_doctor_command(CLI::App& app, std::function<int()>& chosen);
void add_image_command(CLI::App& app, std::function<int()>& chosen);
/// `ordeal maelstrom test`: Maelstrom's command line (docs/guides/maelstrom.md).
void add_maelstrom_command(CLI::App& app, const std::vector<std::string>& argv, std::function<int()>& chosen);

}  // namespace ordeal::cli
