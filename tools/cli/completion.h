#pragma once
// Answers the completion scripts of bash, zsh and fish (cmake/package/completion.*) from the tree of
// commands, so that they never fall behind the program.

#include <CLI/CLI.hpp>

#include <string>
#include <string_view>
#include <vector>

namespace ordeal::cli {

/// `ordeal __complete WORD...` prints what completions() returns. The help does not list it.
inline constexpr const char* kCompleteCommand = "__complete";

/// `words` are those after the program's name, up to the cursor. The last one is being completed.
/// The first line is `files` if the shell should also offer file names, and else `words`. Each further line
/// is a word that may replace the last one, and may go on with a tab and a description. Requires:
/// finish_options was called.
[[nodiscard]] std::string completions(CLI::App& app, std::vector<std::string> words);

struct ValueChoices {
  /// A flag's validators may still refuse some of them.
  std::vector<std::string> names;
  bool takes_files = false;
  bool is_list = false;  ///< it takes several names, with commas between them
};

/// `command` is as in "claims run". `option` is a flag with its dashes, or the name of an operand.
/// `value_name` is what the help calls the value, such as FILE.
[[nodiscard]] ValueChoices value_choices(std::string_view command, std::string_view option,
                                         std::string_view value_name);

}  // namespace ordeal::cli
