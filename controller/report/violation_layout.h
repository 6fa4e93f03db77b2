#pragma once
// What a violation's figure shows of a witness, and where. Pure geometry, in pixels.

#include "checkers/checker.h"
#include "controller/report/event_axis.h"

#include <cstdint>
#include <string>
#include <vector>

namespace ordeal::report {

struct Bar : Span {
  std::size_t number =
      0;  ///< place in the order that was built, or in the story; 0 for one that fits nowhere
  bool guilty = false;
  bool bystander = false;  ///< did nothing wrong, and is only needed to explain the guilty
  std::string label;
  std::string served;  ///< " on n3", after the label; empty when the node is not known
  std::string why;     ///< the checker's sentence

  [[nodiscard]] bool ordered() const { return !guilty && !bystander; }
};

struct ViolationLayout : EventAxis {
  bool ordered = false;      ///< the checker tried to build an order; else the bars show it by themselves
  std::vector<Bar> bars;     ///< the order first, then the guilty
  std::size_t left_out = 0;  ///< steps before the first bar that are not shown
  std::size_t guilty_left_out = 0;  ///< guilty operations that are not shown
};

[[nodiscard]] ViolationLayout lay_out(const HistoryTable& history, const Witness& witness,
                                      const std::vector<FaultRecord>& faults, std::uint32_t nodes);

}  // namespace ordeal::report
