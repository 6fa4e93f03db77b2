#pragma once
// Checks a line that a Maelstrom node printed, and finds what routing needs. Like Maelstrom, it rewrites
// the message without blanks or repeated names. Numbers keep their text, so that none loses digits.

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
  std::string json;  ///< the members src, dest and body, in this order
  /// What was wrong with a line whose message can still be delivered. It reads like an error.
  std::string_view warning;
};

/// The error continues the sentence "n1 printed ". Its text is one of a few, and holds nothing of the line.
/// Requires: the line has no white space around it.
[[nodiscard]] Result<Envelope> read_envelope(std::string_view line);

}  // namespace ordeal::env::pipes
