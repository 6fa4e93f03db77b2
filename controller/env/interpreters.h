#pragma once
// An interpreter is nothing without its modules, so its executable cannot go into an image alone.

#include <algorithm>
#include <array>
#include <string_view>

namespace ordeal::env {

/// Whether a command is the bare name of a well-known one, such as "python3.11".
[[nodiscard]] constexpr bool names_interpreter(std::string_view command) {
  constexpr std::array<std::string_view, 6> kNames = {"java", "node", "perl", "php", "python", "ruby"};
  return std::ranges::contains(kNames, command.substr(0, command.find_first_of("0123456789")));
}

}  // namespace ordeal::env
