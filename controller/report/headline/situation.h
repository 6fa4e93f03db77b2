#pragma once
// What was broken at a moment of a run, and who led, in words that fit into a sentence.

#include "controller/store/run_info.h"
#include "controller/timeline/events.h"
#include "controller/timeline/faults.h"

#include <optional>
#include <string>
#include <vector>

namespace ordeal::report {

class Situation {
 public:
  /// `nodes`: how many there are; 0 when nobody knows. The history, faults and leaders must outlive this.
  Situation(const HistoryTable& history, const std::vector<FaultRecord>& faults,
            const std::vector<LeaderInterval>& leaders, std::uint32_t nodes)
      : history_(history), faults_(faults), leaders_(leaders), nodes_(nodes), end_(last_time(history)) {}

  /// "at 3.68 s"; without times "before".
  [[nodiscard]] std::string when(Duration time) const;
  /// "cut off from the majority since 3.20 s", "paused since 5.81 s", "down since 4.52 s": of the node, then.
  /// "paused from 5.81 s to 6.90 s" while that is being healed. Empty when nothing is known to be wrong with
  /// it.
  [[nodiscard]] std::string condition(NodeId node, Duration at) const;
  /// Since when the node could not talk to a majority, without a break until `at`.
  [[nodiscard]] std::optional<Duration> cut_off_since(NodeId node, Duration at) const;
  /// "n5 was down and n2 n3 were cut off": what was in force then on other nodes than these; empty: nothing.
  [[nodiscard]] std::string others(const std::vector<NodeId>& told, Duration at) const;
  /// "There were 2 earlier faults (kill n1 and pause n2)", of those that were over then. Empty: none was.
  [[nodiscard]] std::string earlier(Duration at) const;
  /// "There was 1 fault from then on (kill n1)", of those that were not over then. Empty: all were.
  [[nodiscard]] std::string since(Duration at) const;
  /// Of those who called themselves leader then, the one with the newest term.
  [[nodiscard]] std::optional<LeaderInterval> leader(Duration at) const;
  /// Whether the node called itself leader then, be there a newer one or not.
  [[nodiscard]] bool led(NodeId node, Duration at) const;
  /// No fault was in force then, nor shortly before: what a fault did may show when it is over.
  [[nodiscard]] bool calm(Duration at) const;
  /// Whether a fault may have been in force at some time between the two.
  [[nodiscard]] bool had_fault(Duration from, Duration to) const;
  /// The texts of all faults that may have been in force then, as the tables have them.
  [[nodiscard]] std::vector<std::string> in_force(Duration at) const;

 private:
  /// It may have been in force then.
  [[nodiscard]] bool holds(const FaultRecord& fault, Duration at) const;
  /// The time from which on the fault is proven, as no operation of the history contradicts it.
  [[nodiscard]] std::string start_words(const FaultRecord& fault) const;
  [[nodiscard]] std::string of_node(const FaultRecord& fault, NodeId node) const;
  [[nodiscard]] std::string of_others(const FaultRecord& fault, const std::vector<NodeId>& told,
                                      Duration at) const;

  const HistoryTable& history_;
  const std::vector<FaultRecord>& faults_;
  const std::vector<LeaderInterval>& leaders_;
  std::uint32_t nodes_;
  Duration end_;
};

/// Whether the probes prove that the fault was active at that time.
[[nodiscard]] bool is_proven(const FaultRecord& fault, Duration at);
/// "kill n1 and pause n2"; of more than three faults, "4 kill and 1 pause".
[[nodiscard]] std::string list_faults(const std::vector<const FaultRecord*>& faults, std::uint32_t nodes);
/// "There was 1 earlier fault (kill n1)" for the adjective "earlier ". `rest` follows the noun.
[[nodiscard]] std::string tell_faults(const std::vector<const FaultRecord*>& faults, std::uint32_t nodes,
                                      std::string_view adjective, std::string_view rest = "");
/// "during a fault (kill n1)", or "possibly during ..." unless probes saw them all.
[[nodiscard]] std::string during_faults(const std::vector<const FaultRecord*>& faults, std::uint32_t nodes);
/// "3.68 s".
[[nodiscard]] std::string short_moment(Duration time);
/// "n1", "n1 and n2", "n1, n2 and n3".
[[nodiscard]] std::string join_words(const std::vector<std::string>& words);

}  // namespace ordeal::report
