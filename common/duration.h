#pragma once
// Durations as people write them in plans and flags.

#include "common/result.h"
#include "common/time.h"

#include <string>
#include <string_view>

namespace ordeal {

/// "500ms", "1.5s", "1m30s", "2 min", "500µs" or "0". The units are h, m, s, ms, us and ns, and their names.
[[nodiscard]] Result<Duration> parse_duration(std::string_view text);
/// The same, where a bare number is of seconds, as in Jepsen's --time-limit.
[[nodiscard]] Result<Duration> parse_time_limit(std::string_view text);
/// In the largest unit that needs no fraction; parse_duration gives the same again.
[[nodiscard]] std::string print_duration(Duration duration);

}  // namespace ordeal
