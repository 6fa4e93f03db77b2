#pragma once
// `ordeal maelstrom test`: Maelstrom's command line (docs/guides/maelstrom.md).

#include <CLI/CLI.hpp>

#include <functional>
#include <string>
#include <vector>

namespace ordeal::cli {

/// The words of a command line after the program's name. A program that is called `maelstrom`, through a
/// link, gets that word put first. `maelstrom serve` becomes `serve`.
[[nodiscard]] std::vector<std::string> words_after_program(const std::vector<std::string>& argv);

/// When the command is parsed, it leaves its work in `chosen`.
void add_maelstrom_command(CLI::App& app, const std::vector<std::string>& argv, std::function<int()>& chosen);

}  // namespace ordeal::cli
