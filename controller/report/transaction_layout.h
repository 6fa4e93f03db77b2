#pragma once
// Where the boxes of transactions and the arrows between them go. Arrows run in channels between the lanes,
// each on a track of its own where it would touch another, so that every label can be read. Pure geometry, in
// pixels.

#include "controller/report/transaction_story.h"

#include <string>
#include <vector>

namespace ordeal::report {

struct Box {
  std::size_t lane = 0;
  double top = 0;
  double height = 0;
};

/// Leaves `from` up or down at (x1, y1), follows its track at `track`, and reaches `to` at (x2, y2).
struct Route {
  double x1 = 0;
  double y1 = 0;
  double x2 = 0;
  double y2 = 0;
  double track = 0;
  double label_left = 0;
  double label_right = 0;
};

struct TransactionLayout : EventAxis {
  std::vector<Box> boxes;     ///< as the story's transactions
  std::vector<Route> routes;  ///< as its arrows
  std::vector<double> lane_middle;
  double top = 0;  ///< of what the bands cover
  double bottom = 0;
};

/// Places the story's transactions on the axis. Requires: the story has one.
[[nodiscard]] TransactionLayout lay_out(const HistoryTable& history, TransactionStory& story,
                                        const std::vector<FaultRecord>& faults, std::uint32_t nodes);

inline constexpr double kBoxHead = 23;
inline constexpr double kBoxLine = 19;
inline constexpr double kBoxPadding = 9;
/// Room for the number of an arrow, behind a line of a box and before a label.
inline constexpr double kBadge = 18;

}  // namespace ordeal::report
