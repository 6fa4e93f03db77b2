#pragma once
// Operations, values and figures in words, for pages. Results are plain text: escape them where they go.

#include "common/byte_text.h"
#include "common/op.h"
#include "common/time.h"

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

namespace ordeal::report {

/// The first `characters` characters of valid UTF-8, with an ellipsis when something was left out.
[[nodiscard]] std::string clip(std::string_view utf8, std::size_t characters);
/// A value without the quotes of to_text: `3-7`, `nil`, `[1 2]`; printable, clipped.
[[nodiscard]] std::string value_words(const Value& value);
/// "write 3-7", "read → 3-7", "cas 3-7 to 4-1", "read", with "?" or "failed" when not ok. `complete` may be
/// null.
[[nodiscard]] std::string operation_words(const Op& invoke, const Op* complete);
/// "12,345".
[[nodiscard]] std::string count_words(std::uint64_t count);
/// "1 fault", "2 faults".
[[nodiscard]] std::string count_words(std::uint64_t count, std::string_view one, std::string_view many);
/// "120 failed comparisons, 20 errors". A compare-and-set that finds another value is an answer, not an
/// error.
[[nodiscard]] std::string failure_words(std::uint64_t fail, std::uint64_t mismatch);
/// "n1 n3 n4". A list of more than nine nodes writes consecutive ones as a range: "n1 n3..n25".
[[nodiscard]] std::string node_list_words(const std::vector<NodeId>& nodes);
/// "12.345 s": a moment of the run.
[[nodiscard]] std::string moment_words(Duration time);
/// "4.1 ms": three digits that count.
[[nodiscard]] std::string length_words(Duration length);
/// "40 s" or "3 min": as rough as an estimate is.
[[nodiscard]] std::string time_left_words(Duration left);
/// "23.5 GiB".
[[nodiscard]] std::string bytes_words(std::uint64_t bytes);

}  // namespace ordeal::report
