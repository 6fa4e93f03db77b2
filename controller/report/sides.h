#pragma once
// What each side of a partition accepted, of any system: the A of the CAP theorem as a count. A write counts
// when it began and ended while a probe vouched for the partition, for the side of the node that it ended at.

#include "checkers/history_table.h"
#include "controller/report/page.h"

#include <cstdint>
#include <string>
#include <vector>

namespace ordeal::report {

struct Side {
  std::vector<NodeId> nodes;
  bool majority = false;
  std::uint64_t writes = 0;
  std::uint64_t accepted = 0;
};
struct Split {
  Duration from;
  Duration to;
  std::vector<Side> sides;
};

/// Of the partitions that part the nodes into groups, and saw writes; a ring or a bridge has no sides.
/// Requires: history.check_well_formed().
[[nodiscard]] std::vector<Split> count_sides(const HistoryTable& history, std::uint32_t nodes);
/// One line for the terminal, with its line feed, and a section of the report. Both are empty without splits.
[[nodiscard]] std::string sides_text(const std::vector<Split>& splits);
[[nodiscard]] SectionContent sides_section(const std::vector<Split>& splits);

}  // namespace ordeal::report
