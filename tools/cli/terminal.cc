#include "tools/cli/terminal.h"

#include "common/byte_text.h"
#include "common/user_text.h"
#include "tools/cli/progress_line.h"

#include <fmt/format.h>

#include <algorithm>
#include <cstdio>
#include <cstdlib>

namespace ordeal::cli {
namespace {

constexpr std::size_t kOutputColumnsMin = 40;

bool& verbose_setting() {
  static bool verbose = false;
  return verbose;
}

bool uses_colour() {
  const char* const refusal = std::getenv("NO_COLOR");
  return rewrites_lines(stdout) && (refusal == nullptr || *refusal == '\0');
}

}  // namespace

std::size_t characters_in(std::string_view text) {
  const auto starts_one = [](char byte) { return (static_cast<unsigned char>(byte) & 0xC0U) != 0x80U; };
  return static_cast<std::size_t>(std::ranges::count_if(text, starts_one));
}

std::string wrap_line(std::string_view line, std::size_t columns, std::size_t indent) {
  std::string out;
  std::size_t column = 0;
  while (!line.empty()) {
    const std::size_t spaces = std::min(line.find_first_not_of(' '), line.size());
    std::string_view piece = line.substr(0, line.find(' ', spaces));
    line.remove_prefix(piece.size());
    // A label stays with its word, even if that is too long.
    if (column > columns / 4 && column + characters_in(piece) > columns && spaces < piece.size()) {
      out += '\n' + std::string(indent, ' ');
      column = indent;
      piece.remove_prefix(spaces);
    }
    out += piece;
    column += characters_in(piece);
  }
  return out;
}

void add_verbose_flag(CLI::App& command) {
  command
      .add_flag("-v,--verbose", verbose_setting(),
                "Print the checkers' reasoning and all other details, without wrapping lines. Setting "
                "ORDEAL_VERBOSE=1 does the same.")
      ->envname("ORDEAL_VERBOSE");
}

bool is_verbose() {
  return verbose_setting();
}

std::size_t output_columns() {
  const std::size_t columns = rewrites_lines(stdout) ? terminal_columns(stdout) : kOutputColumnsMax;
  return std::clamp(columns, kOutputColumnsMin, kOutputColumnsMax);
}

std::string fit_output(std::string_view text, std::size_t indent) {
  if (is_verbose()) return std::string(text);
  const std::size_t width = output_columns();
  std::string out;
  for (std::size_t end = text.find('\n'); end != std::string_view::npos; end = text.find('\n')) {
    out += wrap_line(text.substr(0, end), width, indent) + '\n';
    text.remove_prefix(end + 1);
  }
  return out + wrap_line(text, width, indent);
}

void print_line(std::string_view text) {
  fmt::print("{}\n", printable(text));
  std::fflush(stdout);
}

std::string verdict_line(std::string_view verdict, std::string_view label) {
  if (!uses_colour()) return fmt::format("{}: {}\n", label, verdict);
  constexpr int kRed = 31;
  constexpr int kGreen = 32;
  constexpr int kYellow = 33;
  const int colour = verdict == "valid" ? kGreen : verdict == "invalid" ? kRed : kYellow;
  return fmt::format("\x1b[1;{}m{}: {}\x1b[0m\n", colour, label, verdict);
}

std::string next_line(std::string_view advice) {
  return advice.empty() ? "" : fmt::format("next: {}\n", terminal_text(advice, advice.size()));
}

}  // namespace ordeal::cli
