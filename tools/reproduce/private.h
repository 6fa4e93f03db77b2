#pragma once
// What an export leaves out unless `--with` asks for it.

#include <array>
#include <cstdint>
#include <string_view>

namespace ordeal::reproduce {

enum class Private : std::uint8_t { kEnv, kApplication, kData, kCommands, kFiles, kLogs, kReplies, kRows };

/// As `--with` takes them, in the same order.
inline constexpr std::array kPrivateNames = {"env",   "application", "data",    "commands",
                                             "files", "logs",        "replies", "rows"};

[[nodiscard]] inline std::string_view to_text(Private kind) {
  return kPrivateNames.at(static_cast<std::size_t>(kind));
}

}  // namespace ordeal::reproduce
