#pragma once
// When a history proves no outage, because the machine may be to blame (docs/formats/history.md).

#include "checkers/detail_members.h"
#include "checkers/history_table.h"

#include <algorithm>

namespace ordeal {

/// The `f` of the nemesis's lines: the controller itself ran late, and the system served hardly anybody
/// before the first fault.
inline constexpr std::string_view kStalled = "stalled";
inline constexpr std::string_view kNoBaseline = "no-baseline";

/// The positions of the nemesis's lines with this `f`.
[[nodiscard]] inline std::vector<std::size_t> nemesis_lines(const HistoryTable& history, std::string_view f) {
  std::vector<std::size_t> lines;
  if (!history.find_name(f)) return lines;
  for (std::size_t i = 0; i < history.size(); ++i) {
    if (history.process(i) == kNemesisProcess && history.f_text(i) == f) lines.push_back(i);
  }
  return lines;
}

class StallTimes {
 public:
  StallTimes() = default;
  explicit StallTimes(const HistoryTable& history) {
    for (const std::size_t line : nemesis_lines(history, kStalled))
      stalls_.emplace_back(history.time(line) - Duration(detail_number(history.op(line).value, "ns")),
                           history.time(line));
  }

  void add(Duration from, Duration to) { stalls_.emplace_back(from, to); }

  /// Whether the controller lost a quarter of this time, and at least half a second.
  [[nodiscard]] bool disturb(Duration from, Duration to) const {
    Duration lost;
    for (const auto& [began, ended] : stalls_)
      lost += std::max(Duration(), std::min(ended, to) - std::max(began, from));
    return lost >= std::max(milliseconds(500), (to - from) / 4);
  }

 private:
  std::vector<std::pair<Duration, Duration>> stalls_;
};

}  // namespace ordeal
