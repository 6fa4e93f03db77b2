#pragma once
// What the help says beyond the commands' own texts: headings, examples, and the flags that it leaves out.
// A command is named by the words after `ordeal`, as in "claims run". The program itself is "".

#include <string_view>
#include <vector>

namespace ordeal::cli {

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

/// The command shares this flag with another one and parses it, but never does what the flag's text says.
[[nodiscard]] bool is_unusable_flag(std::string_view command, std::string_view flag);

/// tests/controller/cli/help_test.py tries each of them.
[[nodiscard]] std::vector<HelpExample> help_examples(std::string_view command);

}  // namespace ordeal::cli
