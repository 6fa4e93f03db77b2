#pragma once
// Numbers and texts made small for a page: columns, deflated, in base64. The browser unpacks them with what
// it has, DecompressionStream (assets/page.js).

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

namespace ordeal::report {

/// Appends the lowest byte of every number, then the next one of every number, and so on: neighbours are
/// alike then, which halves what deflate makes of them.
template <class Integer>
void append_planes(const std::vector<Integer>& column, std::string& out) {
  for (std::size_t plane = 0; plane < sizeof(Integer); ++plane) {
    for (const Integer number : column)
      out += static_cast<char>((std::uint64_t{number} >> (8 * plane)) & 0xFFU);
  }
}

/// Raw deflate (RFC 1951) in base64.
[[nodiscard]] std::string pack(std::string_view bytes);

}  // namespace ordeal::report
