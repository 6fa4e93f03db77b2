#pragma once
// What flags accept, with messages that say so.

#include "common/result.h"

#include <CLI/CLI.hpp>

#include <cstdint>
#include <functional>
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

/// A transform from the name of a plan or a system to its path.
[[nodiscard]] std::function<std::string(std::string)> found_by(
    Result<std::string> (*find)(const std::string&));

/// A flag whose value the help calls `type`, such as FILE.
template <class T>
CLI::Option* add_value(CLI::App& command, const char* flag, const char* type, T& into, std::string help) {
  return command.add_option(flag, into, std::move(help))->type_name(type);
}
/// The same for a value that must not be empty.
template <class T>
CLI::Option* add_text(CLI::App& command, const char* flag, const char* type, T& into, std::string help) {
  return add_value(command, flag, type, into, std::move(help))->check(not_empty());
}
struct Bounds {
  std::uint64_t low;
  std::uint64_t high = UINT64_MAX;
};
template <class T>
CLI::Option* add_number(CLI::App& command, const char* flag, Bounds bounds, T& into, std::string help) {
  return command.add_option(flag, into, std::move(help))->check(whole_number(bounds.low, bounds.high));
}

}  // namespace ordeal::cli
