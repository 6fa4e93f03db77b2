#pragma once
// Percent coding of the parts of a URL (RFC 3986, section 2.1).

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

namespace ordeal::os {

enum class Slash : std::uint8_t {
  kEncode,  ///< for one segment of a path, or a value in a query
  kKeep,    ///< for a whole path
};
/// Writes every byte as %XX, except letters, digits and "-._~" (RFC 3986, section 2.3).
[[nodiscard]] std::string percent_encode(std::string_view text, Slash slash = Slash::kEncode);

enum class Plus : std::uint8_t {
  kKeep,   ///< in a path
  kSpace,  ///< in a query that an HTML form sent
};
/// None when a percent sign is not followed by two hexadecimal digits.
[[nodiscard]] std::optional<std::string> percent_decode(std::string_view text, Plus plus = Plus::kKeep);

}  // namespace ordeal::os
