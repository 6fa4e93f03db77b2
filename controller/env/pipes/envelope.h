#pragma once
// Checks a line that a Maelstrom node printed, and finds what routing needs. The line itself is passed on
// unchanged, so that no number loses digits on the way.

#include "common/result.h"

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

namespace ordeal::env::pipes {

struct Envelope {
  std::string src;
  std::string dest;
  std::string type;  ///< of the body, at most 64 bytes; empty: it has none
  std::optional<std::int64_t> in_reply_to;
  bool has_id = false;
};

/// The error continues the sentence "n1 printed ". Its text is one of a few, and holds nothing of the line.
/// Requires: the line has no white space around it.
[[nodiscard]] Result<Envelope> read_envelope(std::string_view line);

}  // namespace ordeal::env::pipes
