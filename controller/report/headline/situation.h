#pragma once
// What was broken at a moment of a run, and who led, in words that fit into a sentence.

#include "controller/report/faults.h"
#include "controller/store/run_info.h"

#include <optional>
#include <string>
#include <vector>

namespace ordeal::report {

class Situation {
 public:
  /// `nodes`: how many there are; 0 when nobody knows. The faults and leaders must outlive this.
  Situation(const std::vector<FaultRecord>& faults, const std::vector<LeaderInterval>& leaders,
            std::uint32_t nodes, Duration end)
      : faults_(faults), leaders_(leaders), nodes_(nodes), end_(end) {}

  /// "at 3.68 s"; without times "before".
  [[nodiscard]] std::string when(Duration time) const;
  /// "cut off from the majority since 3.20 s", "paused since 5.81 s", "down since 4.52 s": of the node, then.
  /// Empty when nothing was wrong with it.
  [[nodiscard]] std::string condition(NodeId node, Duration at) const;
  /// Since when the node could not talk to a majority, without a break until `at`.
  [[nodiscard]] std::optional<Duration> cut_off_since(NodeId node, Duration at) const;
  /// "n5 was down and n2 n3 were cut off": what was in force then on other nodes than these; empty: nothing.
  [[nodiscard]] std::string others(const std::vector<NodeId>& told, Duration at) const;
  /// Of those who called themselves leader then, the one with the newest term.
  [[nodiscard]] std::optional<LeaderInterval> leader(Duration at) const;
  /// Whether the node called itself leader then, be there a newer one or not.
  [[nodiscard]] bool led(NodeId node, Duration at) const;
  /// No fault was in force then, nor shortly before: what a fault did may show when it is over.
  [[nodiscard]] bool calm(Duration at) const;
  /// The texts of all faults in force then, as the tables have them.
  [[nodiscard]] std::vector<std::string> in_force(Duration at) const;

 private:
  [[nodiscard]] bool holds(const FaultRecord& fault, Duration at) const;
  /// Nodes that this one could not exchange messages with.
  [[nodiscard]] std::vector<NodeId> unreachable(const FaultRecord& fault, NodeId node) const;
  [[nodiscard]] std::string of_node(const FaultRecord& fault, NodeId node) const;
  [[nodiscard]] std::string of_others(const FaultRecord& fault, const std::vector<NodeId>& told) const;

  const std::vector<FaultRecord>& faults_;
  const std::vector<LeaderInterval>& leaders_;
  std::uint32_t nodes_;
  Duration end_;
};

/// "3.68 s".
[[nodiscard]] std::string short_moment(Duration time);
/// "n1", "n1 and n2", "n1, n2 and n3".
[[nodiscard]] std::string join_words(const std::vector<std::string>& words);

}  // namespace ordeal::report
