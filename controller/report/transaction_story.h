#pragma once
// Transactions that contradict each other, as a story: what each read and wrote, what depends on what, and
// which reads and writes show it. Words only; transaction_figure.h draws it.

#include "checkers/checker.h"
#include "controller/report/event_axis.h"

#include <string>
#include <vector>

namespace ordeal::report {

/// A read or write, as a line of its transaction's box.
struct StoryLine {
  std::string text;
  std::vector<std::size_t> arrows;  ///< numbers of those that it shows, from 1
  bool guilty = false;
};

struct StoryTransaction : Span {
  std::string name;     ///< "T12", by the position of its invocation: as the checkers name it
  std::string outcome;  ///< "aborted", "outcome unknown", or empty
  std::vector<StoryLine> lines;
  std::size_t lines_left_out = 0;
  NodeId node;  ///< that handled it; kNoNode when not known

  /// What follows the name in its box: "on n3, aborted".
  [[nodiscard]] std::string note() const {
    if (node == kNoNode) return outcome;
    return "on " + node_name(node) + (outcome.empty() ? "" : ", " + outcome);
  }
};

/// `from` has to come before `to`.
struct StoryArrow {
  std::size_t from = 0;  ///< in TransactionStory::transactions
  std::size_t to = 0;
  OrderReason reason = OrderReason::kSession;
  std::string text;  ///< what shows it: "T14 read x = 3 from T12"
};

struct TransactionStory {
  std::vector<StoryTransaction> transactions;  ///< by invocation
  std::vector<StoryArrow> arrows;
  std::size_t arrows_left_out = 0;  ///< of a story too long to draw
  bool circle = false;              ///< all arrows, each from where the one before led, end where they began
};

/// Whether a witness is about transactions, or about reads and writes that depend on each other.
[[nodiscard]] bool is_about_transactions(const HistoryTable& history, const Witness& witness);

/// Dependencies that point outside the history are left out.
[[nodiscard]] TransactionStory tell_transactions(const HistoryTable& history, const Witness& witness);

}  // namespace ordeal::report
