#pragma once
// The live line of a command: rewritten in place on a terminal, one line every few seconds elsewhere.

#include "common/time.h"
#include "controller/run/run_loop.h"

#include <cstdio>
#include <string>

namespace ordeal::cli {

/// "load 12s of 60s  partition n1|n2,n3  leader n2  431/s  4980 ok 190 fail 40 info". What matters most comes
/// first, because a narrow terminal shows the beginning: a violation, then what is broken. Without
/// `has_leaders`, it does not say that there is none.
[[nodiscard]] std::string progress_text(const RunProgress& progress, Duration time_limit, double rate,
                                        bool has_leaders = true);

/// Whether lines on `out` can be rewritten in place.
[[nodiscard]] bool rewrites_lines(std::FILE* out);
/// 80 if it is not a terminal.
[[nodiscard]] std::size_t terminal_columns(std::FILE* out);

/// The text of one line of a terminal with so many columns: shortened at its end, and safe to print.
[[nodiscard]] std::string fit_line(const std::string& text, std::size_t columns);

class ProgressLine {
 public:
  /// Writes to `out`, in place when it is a terminal that can do that (TERM is neither empty nor dumb).
  /// Elsewhere it writes a line every `period`, or none if that is zero. Without `at_once`, work that ends
  /// within the first period shows nothing. It does not throw when the terminal has gone or the disk is full.
  ProgressLine(std::FILE* out, Duration period, bool at_once);
  ProgressLine(const ProgressLine&) = delete;
  ProgressLine& operator=(const ProgressLine&) = delete;
  ~ProgressLine() { erase(); }

  [[nodiscard]] Duration age() const;
  /// Whether it is time to call `show`. Cheap to call often.
  [[nodiscard]] bool is_due() const { return is_due(age()); }
  [[nodiscard]] bool is_due(Duration age) const { return period_ > Duration() && age >= next_; }
  void show(const std::string& text);
  /// A line of its own, above the live line.
  void note(const std::string& text);
  void erase();

 private:
  void write(const std::string& text, bool live);

  std::FILE* out_;
  bool in_place_;
  Duration period_;
  Duration next_;  ///< the age at which the next line is due
  MonotonicTime began_;
  bool drawn_ = false;
};

}  // namespace ordeal::cli
