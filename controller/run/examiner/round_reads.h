#pragma once
// Judges each written round when it ends, if the plan stops at a violation. Each node is asked for some keys
// that were changed lately, so a replica that differs shows before the next fault. The live checker judges
// the answers for registers, and this class those for sets. The verdict is always the checkers'.
// A replica's own data may show only while it leads or serves alone, so such a node is asked for all of those
// keys.

#include "controller/run/examiner/examiner_part.h"

#include <deque>
#include <map>
#include <optional>
#include <set>
#include <vector>

namespace ordeal {

[[nodiscard]] bool judges_written_rounds(const Plan& plan);

class RoundReads : private ExaminerPart {
 public:
  RoundReads(const ExaminerPart& part, Rng rng);

  void recorded(const Op& event);
  void observe(const NodeObservation& observation);
  void replied(const ExaminerClients::Reply& reply);
  /// The cluster has recovered from a round.
  void begin(MonotonicTime now);
  void send_due(Now now, RunOutput& output);
  [[nodiscard]] bool is_over() const { return unread_.empty(); }
  /// A set had an element twice, or lacked one that its model promises.
  [[nodiscard]] bool saw_wrong_set() const { return saw_wrong_set_; }

 private:
  struct Request {
    Value value;  ///< a client may answer an addition with anything
    std::size_t added_before = 0;
  };

  void judge_set(const Op& event);

  const bool is_active_;
  Rng rng_;
  std::deque<Value> changed_;  ///< the latest last
  std::map<NodeId, std::vector<Value>> unread_;
  std::set<NodeId> exposed_;  ///< they have just begun to lead or to serve alone
  /// Of the nodes that have ever led: the term in which each leads now.
  std::map<NodeId, std::optional<Term>> led_terms_;
  MonotonicTime deadline_;
  std::map<Value, std::vector<Value>> added_;  ///< by key, in the order of their acknowledgements
  std::map<ProcessId, Request> open_;
  bool saw_wrong_set_ = false;
};

}  // namespace ordeal
