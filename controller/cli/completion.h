#pragma once
// Answers the completion scripts of bash, zsh and fish (cmake/package/completion.*) from the tree of
// commands, so that they never fall behind the program.

#include <CLI/CLI.hpp>

#include <string>
#include <vector>

namespace ordeal::cli {

/// `ordeal __complete WORD...` prints what completions() returns. The help does not list it.
inline constexpr const char* kCompleteCommand = "__complete";

/// `words` are those after the program's name, up to the cursor. The last one is being completed.
/// The first line is `files` if the shell should also offer file names, and else `words`. Each further line
/// is a word that may replace the last one, and may go on with a tab and a description. Requires:
/// finish_options was called.
[[nodiscard]] std::string completions(CLI::App& app, std::vector<std::string> words);

}  // namespace ordeal::cli
