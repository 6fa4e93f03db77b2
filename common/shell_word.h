#pragma once
// Quotes a text for a POSIX shell.

#include <string>
#include <string_view>

namespace ordeal {

/// One word of a command. It is in single quotes unless the shell reads it unchanged without them.
[[nodiscard]] std::string shell_word(std::string_view bytes);

/// Whether no character of the text means anything to a shell.
[[nodiscard]] bool is_plain_in_shell(std::string_view text);

}  // namespace ordeal
