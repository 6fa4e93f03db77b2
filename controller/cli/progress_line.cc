#include "controller/cli/progress_line.h"

#include "common/byte_text.h"

#include <fmt/format.h>
#include <fmt/ranges.h>
#include <sys/ioctl.h>
#include <unistd.h>

#include <cstdlib>
#include <string_view>

namespace ordeal::cli {
namespace {

constexpr Duration kTerminalPeriod = milliseconds(250);
constexpr Duration kPlainPeriod = seconds(5);

std::size_t columns(std::FILE* out) {
  winsize size{};
  if (ioctl(fileno(out), TIOCGWINSZ, &size) != 0 || size.ws_col == 0) return 80;
  return size.ws_col;
}

/// "load 12s of 60s", "healing 7s, gives up at 45s".
std::string phase_text(const RunProgress& progress, Duration time_limit) {
  if (progress.phase == RunPhase::kLoad)
    return fmt::format("load {:.0f}s of {:.0f}s", progress.elapsed.seconds(), time_limit.seconds());
  std::string text = fmt::format("{} {:.0f}s", to_text(progress.phase), progress.in_phase.seconds());
  if (progress.gives_up) text += fmt::format(", gives up at {:.0f}s", progress.gives_up->seconds());
  return text;
}

}  // namespace

std::string progress_text(const RunProgress& progress, Duration time_limit, double rate) {
  std::string text = phase_text(progress, time_limit);
  if (progress.violation) {
    text +=
        fmt::format("  {} at {:.1f}s", progress.violation->what, progress.violation->answer.time.seconds());
  }
  if (!progress.faults_in_force.empty())
    text += fmt::format("  {}", fmt::join(progress.faults_in_force, "; "));
  text += progress.leader == kNoNode ? "  no leader" : "  leader " + node_name(progress.leader);
  return text +
         fmt::format("  {:.0f}/s  {} ok {} fail {} info", rate, progress.ok, progress.fail, progress.info);
}

bool rewrites_lines(std::FILE* out) {
  const char* const term = std::getenv("TERM");
  return isatty(fileno(out)) != 0 && term != nullptr && *term != '\0' && std::string_view(term) != "dumb";
}

std::string fit_line(const std::string& text, std::size_t columns) {
  std::string line = printable(text);
  std::size_t characters = 0;
  for (std::size_t i = 0; i < line.size(); ++i) {
    const bool starts = (static_cast<unsigned char>(line[i]) & 0xC0U) != 0x80U;
    // The last column stays free: some terminals go to the next line when it is written.
    if (starts && ++characters >= columns) line.resize(i);
  }
  return line;
}

ProgressLine::ProgressLine(std::FILE* out, Duration time_limit)
    : out_(out), time_limit_(time_limit), in_place_(rewrites_lines(out)) {}

ProgressLine::~ProgressLine() {
  erase();
}

void ProgressLine::show(const RunProgress& progress, MonotonicTime now) {
  if (last_ && now - *last_ < (in_place_ ? kTerminalPeriod : kPlainPeriod)) return;
  const double rate =
      last_ ? static_cast<double>(progress.invoked - last_invoked_) / (now - *last_).seconds() : 0.0;
  last_ = now;
  last_invoked_ = progress.invoked;
  const std::string text = progress_text(progress, time_limit_, rate);
  if (!in_place_) {
    fmt::print(out_, "{}\n", printable(text));
  } else {
    fmt::print(out_, "\r\x1b[K{}", fit_line(text, columns(out_)));
    drawn_ = true;
  }
  std::fflush(out_);
}

void ProgressLine::note(const std::string& text) {
  erase();
  fmt::print(out_, "{}\n", printable(text));
  std::fflush(out_);
}

void ProgressLine::erase() {
  if (drawn_) std::fputs("\r\x1b[K", out_);  // Unlike fmt::print, it does not throw in the destructor.
  drawn_ = false;
}

}  // namespace ordeal::cli
