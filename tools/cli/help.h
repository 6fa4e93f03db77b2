#pragma once
// The layout of every command's help. Its headings and examples come from help_tables.cc.
// tests/docs/generate_reference.py and help2man read this layout.

#include <CLI/CLI.hpp>

#include <string>
#include <string_view>
#include <vector>

namespace ordeal::cli {

/// Gives the command this layout. Its subcommands need calls of their own.
void format_help(CLI::App& command);

/// From now on, a help that does not fit on a screen has only the most used flags, as for `-h`.
void prefer_brief_help();

/// The words after `ordeal`, as in "claims run". Empty for the program itself.
[[nodiscard]] std::string command_path(const CLI::App& command);

/// False for a flag that is parsed, but that the help leaves out.
[[nodiscard]] bool is_listed(const CLI::App& command, const CLI::Option& option);

/// What the help calls the flag's value, such as FILE. Empty if it takes none.
[[nodiscard]] std::string value_name(const CLI::Option& option);

[[nodiscard]] std::vector<CLI::Validator*> validators_of(CLI::Option& option);

[[nodiscard]] std::string first_sentence(const std::string& text);

// What the help says beyond the commands' own texts: headings, examples, and the flags that it leaves out.
// A command is named by the words after `ordeal`, as in "claims run". The program itself is "".

struct HelpGroup {
  std::string_view heading;
  std::vector<std::string_view> names;  ///< of commands, or of flags with their dashes
};

struct HelpExample {
  std::string_view line;  ///< as it is typed into a shell
  std::string_view text;
};

/// The commands, by what a user wants to do.
[[nodiscard]] std::vector<HelpGroup> command_groups();

/// The headings for a long list of flags. A command need not have every flag of a group.
[[nodiscard]] std::vector<HelpGroup> flag_groups(std::string_view command);

/// The flags for `-h`. Empty: the first of the command's own.
[[nodiscard]] std::vector<std::string_view> common_flags(std::string_view command);

/// The command shares this flag with another one and parses it, but never does what the flag's text says.
[[nodiscard]] bool is_unusable_flag(std::string_view command, std::string_view flag);

/// tests/tools/cli/help_test.py tries each of them.
[[nodiscard]] std::vector<HelpExample> help_examples(std::string_view command);

}  // namespace ordeal::cli
