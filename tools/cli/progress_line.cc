#include "tools/cli/progress_line.h"

#include "common/byte_text.h"
#include "controller/timeline/wording.h"
#include "os/clocks.h"

#include <fmt/format.h>
#include <fmt/ranges.h>
#include <sys/ioctl.h>
#include <unistd.h>

#include <cstdlib>
#include <string_view>

namespace ordeal::cli {
namespace {

constexpr Duration kTerminalPeriod = milliseconds(250);

/// "load 12s of 60s", "healing 7s, gives up at 45s".
std::string phase_text(const RunProgress& progress, Duration time_limit) {
  // Rounds usually end long before the time limit.
  if (progress.left && progress.elapsed + *progress.left < time_limit - seconds(1))
    return fmt::format("load {:.0f}s, about {} left", progress.elapsed.seconds(),
                       report::time_left_words(*progress.left));
  // A round that has begun is played to its end.
  if (progress.phase == RunPhase::kLoad && progress.elapsed > time_limit + seconds(1))
    return fmt::format("load {:.0f}s", progress.elapsed.seconds());
  if (progress.phase == RunPhase::kLoad)
    return fmt::format("load {:.0f}s of {:.0f}s", progress.elapsed.seconds(), time_limit.seconds());
  std::string text = fmt::format("{} {:.0f}s", to_text(progress.phase), progress.in_phase.seconds());
  if (progress.gives_up) text += fmt::format(", gives up at {:.0f}s", progress.gives_up->seconds());
  return text;
}

}  // namespace

std::string progress_text(const RunProgress& progress, Duration time_limit, double rate, bool has_leaders) {
  std::string text = phase_text(progress, time_limit);
  if (progress.violation) {
    text +=
        fmt::format("  {} at {:.1f}s", progress.violation->what, progress.violation->answer.time.seconds());
  }
  if (!progress.faults_in_force.empty())
    text += fmt::format("  {}", fmt::join(progress.faults_in_force, "; "));
  if (progress.leader != kNoNode) text += "  leader " + node_name(progress.leader);
  if (progress.leader == kNoNode && has_leaders) text += "  no leader";
  text += fmt::format("  {:.0f}/s  {} ok", rate, progress.ok);
  if (progress.mismatch > 0) text += fmt::format(" {} mismatch", progress.mismatch);
  return text + fmt::format(" {} fail {} info", progress.fail - progress.mismatch, progress.info);
}

bool rewrites_lines(std::FILE* out) {
  const char* const term = std::getenv("TERM");
  return isatty(fileno(out)) != 0 && term != nullptr && *term != '\0' && std::string_view(term) != "dumb";
}

std::size_t terminal_columns(std::FILE* out) {
  winsize size{};
  if (ioctl(fileno(out), TIOCGWINSZ, &size) != 0 || size.ws_col == 0) return 80;
  return size.ws_col;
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

ProgressLine::ProgressLine(std::FILE* out, Duration period, bool at_once)
    : out_(out),
      in_place_(rewrites_lines(out)),
      period_(in_place_ ? kTerminalPeriod : period),
      next_(at_once ? Duration() : period_),
      began_(os::monotonic_now()) {}

Duration ProgressLine::age() const {
  return os::monotonic_now() - began_;
}

void ProgressLine::show(const std::string& text) {
  next_ = age() + period_;
  if (!in_place_) return note(text);
  write(fit_line(text, terminal_columns(out_)), /*live=*/true);
}

void ProgressLine::note(const std::string& text) {
  write(printable(text) + "\n", /*live=*/false);
}

void ProgressLine::erase() {
  if (drawn_) write("", /*live=*/false);
}

void ProgressLine::write(const std::string& text, bool live) {
  std::fputs(((drawn_ || live ? "\r\x1b[K" : "") + text).c_str(), out_);
  std::fflush(out_);
  drawn_ = live;
}

}  // namespace ordeal::cli
