#pragma once
// How results look on standard output: their amount of detail, their width and their colour. Like standard
// output itself, these settings belong to the process.

#include <CLI/CLI.hpp>
#include <cstddef>
#include <string>
#include <string_view>

namespace ordeal::cli {

inline constexpr std::size_t kOutputColumnsMax = 110;

void add_verbose_flag(CLI::App& command);
[[nodiscard]] bool is_verbose();

[[nodiscard]] std::size_t output_columns();
/// Of UTF-8.
[[nodiscard]] std::size_t characters_in(std::string_view text);
/// As fit_output, for one line and any width.
[[nodiscard]] std::string wrap_line(std::string_view line, std::size_t columns, std::size_t indent);

/// Wraps for standard output. With --verbose it does not, so that a log has one line for each fact.
/// Further lines get `indent`. A long word stays whole, because it is usually a path that somebody copies.
[[nodiscard]] std::string fit_output(std::string_view text, std::size_t indent = 2);

/// Prints a line at once, with its control characters escaped.
void print_line(std::string_view text);

/// "verdict: valid" and a line feed. It is in colour on a terminal, unless NO_COLOR is set.
[[nodiscard]] std::string verdict_line(std::string_view verdict, std::string_view label = "verdict");
/// "next: ADVICE" and a line feed, or nothing if there is no advice.
[[nodiscard]] std::string next_line(std::string_view advice);

}  // namespace ordeal::cli
