#pragma once
// Text that a user typed or saved: how to decode it, how to quote it in a message, and what it may have
// meant.

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace ordeal {

/// The text on one line that a terminal shows and does not obey. Control characters, line ends, invisible
/// characters and bytes that are not UTF-8 become escapes such as \x1b, \n and \u00a0. A text of more than
/// `bytes_max` bytes is cut, and ends in "... (N bytes)". For a whole message of several lines, use
/// printable().
[[nodiscard]] std::string terminal_text(std::string_view text, std::size_t bytes_max = 200);

[[nodiscard]] std::string ascii_lower(std::string_view text);

/// The name that `word` most likely is a misspelling of. None if no name is close.
[[nodiscard]] std::optional<std::string_view> nearest_name(std::string_view word,
                                                           const std::vector<std::string_view>& names);

/// A sentence to append to a message that has no full stop yet: ". Did you mean 'NAME'?". Empty if no name is
/// close.
[[nodiscard]] std::string did_you_mean(std::string_view word, const std::vector<std::string_view>& names);

/// Whether the bytes are UTF-16 or UTF-32, judging by a byte order mark or by the zeros in the first
/// characters.
[[nodiscard]] bool is_wide_text(std::string_view bytes);

/// Converts UTF-16 and UTF-32 to UTF-8, and drops a byte order mark. Other bytes are returned as they are.
/// None if a wide text is damaged.
[[nodiscard]] std::optional<std::string> to_utf8(std::string_view bytes);

/// "1 run", "2 runs".
[[nodiscard]] std::string plural(std::uint64_t count, std::string_view noun);

}  // namespace ordeal
