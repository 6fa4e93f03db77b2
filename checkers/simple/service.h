#pragma once
// How long clients were left unserved: the one measure behind every figure of `availability`.
//
// Served is who got an answer: an ok, or a fail that says no more than that the expectation did not hold.
// Unserved time begins with the last answer, and goes on while somebody waits for one or asks again soon; a
// silence in which nobody asks proves nothing.

#include "checkers/checker.h"

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

namespace ordeal {

/// A time in which none of those asked for was served.
struct Unserved {
  Duration from;
  Duration to;
  std::uint32_t first = 0;                ///< position of the first invocation that got no answer
  std::optional<std::uint32_t> answered;  ///< of the answer that ended it

  [[nodiscard]] Duration length() const { return to - from; }
};

/// Positions of a history: from `begin` until before `end`.
struct Window {
  std::uint32_t begin = 0;
  std::uint32_t end = 0;
};

/// Whom something hit, and how long.
struct Neglected {
  std::optional<Unserved> nobody;  ///< the longest time in which no client was served; none: all were at once
  std::optional<Unserved> some;    ///< the longest in which the clients of one node were not
  NodeId node;                     ///< which one
};

/// Whether the completion at this position is an answer.
[[nodiscard]] bool is_served(const HistoryTable& history, std::uint32_t position);

class Service {
 public:
  /// Requires: `operations` are those of `history`, which outlives this.
  Service(const HistoryTable& history, const std::vector<OperationRow>& operations);

  /// Only what was asked within the window counts as asked. One pass over its events.
  [[nodiscard]] Neglected neglected(Window window) const;
  /// Every time longer than `limit` in which nobody was served.
  [[nodiscard]] std::vector<Unserved> longer_than(Duration limit, Window window) const;
  /// Why clients were not served between the two times, in the word that they were told most often; a cause
  /// such as disk_full outranks its consequences, such as no_leader. Empty: nothing was said.
  [[nodiscard]] std::string told(Duration from, Duration to) const;

 private:
  struct Event {
    std::uint32_t position = 0;
    std::uint32_t asked = 0;  ///< position of the invocation; its own when this is one
    std::uint32_t home = 0;   ///< the node that was asked, by its place in nodes_
    bool served = false;
  };

  template <class See>
  void each(Window window, See see) const;
  [[nodiscard]] Duration end_of(Window window) const;

  const HistoryTable& history_;
  std::vector<NodeId> nodes_;  ///< that were asked; the first is none in particular
  std::vector<Event> events_;  ///< by position
};

}  // namespace ordeal
