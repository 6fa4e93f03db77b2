#pragma once
// What flags accept, with messages that say so.

#include <CLI/CLI.hpp>

#include <cstdint>
#include <string>
#include <vector>

namespace ordeal::cli {

/// A whole number in decimal digits, `low` to `high`.
[[nodiscard]] CLI::Validator whole_number(std::uint64_t low, std::uint64_t high = UINT64_MAX);

/// A finite number of seconds: `low` or more, or more than that when `above`. As a transform, it also takes a
/// duration such as 2m.
[[nodiscard]] CLI::Validator seconds_from(double low, bool above = false);

/// A transform from a size such as 2GiB to whole MiB. A bare number counts MiB already.
[[nodiscard]] CLI::Validator mebibytes();

/// One of the names. The message suggests the nearest.
[[nodiscard]] CLI::Validator one_of(const std::vector<std::string>& names);

/// Such as a folder: an empty one would mean the current one, which nobody says that way.
[[nodiscard]] CLI::Validator not_empty();

}  // namespace ordeal::cli
