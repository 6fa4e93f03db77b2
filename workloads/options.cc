#include "workloads/options.h"

#include <fmt/format.h>

namespace ordeal {

std::optional<OptionProblem> check_option(std::string path, std::uint64_t value, std::uint64_t low,
                                          std::uint64_t high) {
  if (low <= value && value <= high) return std::nullopt;
  return OptionProblem{std::move(path), fmt::format("is {}; allowed: {} to {}", value, low, high)};
}

std::string quoted_yaml(std::string_view text) {
  std::string out = "\"";
  for (const char c : text) {
    const auto byte = static_cast<unsigned char>(c);
    if (c == '"' || c == '\\') {
      out += fmt::format("\\{}", c);
    } else if (byte < 0x20 || byte == 0x7F) {
      out += fmt::format("\\x{:02X}", byte);
    } else {
      out.push_back(c);
    }
  }
  return out + "\"";
}

}  // namespace ordeal
