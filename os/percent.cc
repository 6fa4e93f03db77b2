#include "os/percent.h"

#include "common/byte_text.h"

#include <fmt/format.h>

#include <algorithm>

namespace ordeal::os {

std::string percent_encode(std::string_view text, Slash slash) {
  constexpr std::string_view kPlain = "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789-._~";
  std::string out;
  for (const char c : text) {
    if (kPlain.find(c) != std::string_view::npos || (c == '/' && slash == Slash::kKeep)) {
      out += c;
    } else {
      out += fmt::format("%{:02X}", static_cast<unsigned char>(c));
    }
  }
  return out;
}

std::optional<std::string> percent_decode(std::string_view text, Plus plus) {
  std::string spaced(text);
  // Before decoding, so that %2B stays a plus sign.
  if (plus == Plus::kSpace) std::replace(spaced.begin(), spaced.end(), '+', ' ');
  return decode_percent(spaced);
}

}  // namespace ordeal::os
