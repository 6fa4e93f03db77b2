#include "common/duration.h"

#include "common/check.h"
#include "common/user_text.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <optional>

namespace ordeal {
namespace {

struct Unit {
  std::string_view name;
  std::int64_t ns;
};
// Largest first.
constexpr std::array<Unit, 6> kUnits = {{{"h", 3'600'000'000'000},
                                         {"m", 60'000'000'000},
                                         {"s", 1'000'000'000},
                                         {"ms", 1'000'000},
                                         {"us", 1'000},
                                         {"ns", 1}}};

Error not_a_duration(std::string_view text) {
  return {
      ErrorCode::kInvalidArgument,
      fmt::format(
          "'{}' is not a duration. Write a number and a unit (h, m, s, ms, us or ns), such as 500ms or 1.5s",
          terminal_text(text))};
}

// A hundred years: sums of a few stay far from overflow.
constexpr std::int64_t kLongest = std::int64_t{100} * 365 * 24 * 3'600'000'000'000;

/// `whole`.`fraction` units in nanoseconds, exactly; none when it does not fit or is finer than a nanosecond.
std::optional<std::int64_t> scale(std::string_view whole, std::string_view fraction, std::int64_t unit) {
  std::int64_t ns = 0;
  for (const char c : whole) {
    if (ns > kLongest / 10) return std::nullopt;
    ns = ns * 10 + (c - '0');
  }
  if (ns > kLongest / unit) return std::nullopt;
  ns *= unit;
  for (const char c : fraction) {
    if (unit % 10 != 0) return std::nullopt;
    unit /= 10;
    ns += (c - '0') * unit;
  }
  return ns <= kLongest ? std::optional(ns) : std::nullopt;
}

/// In nanoseconds. 0 for an unknown name.
std::int64_t length_of_unit(std::string_view written) {
  // Each row has the other names of the same row of kUnits. The last two of microseconds are "µs" and "μs".
  constexpr std::array<std::array<std::string_view, 4>, 6> kOtherNames = {
      {{"hr", "hrs", "hour", "hours"},
       {"min", "mins", "minute", "minutes"},
       {"sec", "secs", "second", "seconds"},
       {"msec", "msecs", "millisecond", "milliseconds"},
       {"usec", "microseconds", "\xc2\xb5s", "\xce\xbcs"},
       {"nsec", "nsecs", "nanosecond", "nanoseconds"}}};
  if (written == "M") return 0;  // Months, to some.
  std::string name(written);
  for (char& c : name) c = c >= 'A' && c <= 'Z' ? static_cast<char>(c - 'A' + 'a') : c;
  for (std::size_t i = 0; i < kUnits.size(); ++i) {
    const auto& others = kOtherNames[i];
    if (name == kUnits[i].name || std::find(others.begin(), others.end(), name) != others.end())
      return kUnits[i].ns;
  }
  return 0;
}

}  // namespace

Result<Duration> parse_duration(std::string_view text) {
  constexpr std::string_view kNumerals = "0123456789";
  std::string_view rest = text;
  const auto take = [&](std::size_t end) {
    const std::string_view taken = rest.substr(0, end);
    rest.remove_prefix(taken.size());
    return taken;
  };
  take(rest.find_first_not_of(' '));
  if (rest == "0") return Duration();
  std::int64_t total = 0;
  std::int64_t unit_before = kLongest;
  do {
    const std::string_view whole = take(rest.find_first_not_of(kNumerals));
    const bool point = !take(rest.starts_with('.') ? 1 : 0).empty();
    const std::string_view fraction = take(rest.find_first_not_of(kNumerals));
    take(rest.find_first_not_of(' '));
    const std::int64_t unit = length_of_unit(take(rest.find_first_of("0123456789. ")));
    take(rest.find_first_not_of(' '));
    // Units must get smaller, so that a slip such as "1s1s" or "30s1m" is not added up.
    if ((point ? fraction : whole).empty() || unit == 0 || unit >= unit_before) return not_a_duration(text);
    unit_before = unit;
    const std::optional<std::int64_t> ns = scale(whole, fraction, unit);
    if (!ns || *ns > kLongest - total) {
      return invalid_argument(fmt::format("'{}' is longer than {}, or finer than a nanosecond",
                                          terminal_text(text), print_duration(Duration(kLongest))));
    }
    total += *ns;
  } while (!rest.empty());
  return Duration(total);
}

Result<Duration> parse_time_limit(std::string_view text) {
  const bool bare = !text.empty() && text.find_first_not_of("0123456789.") == std::string_view::npos;
  return parse_duration(bare ? std::string(text) + "s" : std::string(text));
}

std::string print_duration(Duration duration) {
  if (duration == Duration()) return "0s";
  for (const Unit& unit : kUnits) {
    if (duration.ns() % unit.ns == 0) return fmt::format("{}{}", duration.ns() / unit.ns, unit.name);
  }
  ORDEAL_CHECK(false);
}

}  // namespace ordeal
