#pragma once
// The layout of every command's help. Its headings and examples come from help_tables.h.
// tests/docs/generate_reference.py and help2man read this layout.

#include <CLI/CLI.hpp>

#include <string>
#include <vector>

namespace ordeal::cli {

/// Gives the command this layout. Its subcommands need calls of their own.
void format_help(CLI::App& command);

/// The words after `ordeal`, as in "claims run". Empty for the program itself.
[[nodiscard]] std::string command_path(const CLI::App& command);

/// False for a flag that is parsed, but that the help leaves out.
[[nodiscard]] bool is_listed(const CLI::App& command, const CLI::Option& option);

/// What the help calls the flag's value, such as FILE. Empty if it takes none.
[[nodiscard]] std::string value_name(const CLI::Option& option);

[[nodiscard]] std::vector<CLI::Validator*> validators_of(CLI::Option& option);

[[nodiscard]] std::string first_sentence(const std::string& text);

}  // namespace ordeal::cli
