#pragma once
// Reads every key through a node whose bits were flipped, before the heal puts them back. The load has mostly
// moved on to other keys, and the final reads come too late, so nobody else would meet the damage.

#include "controller/run/examiner/examiner_part.h"

#include <deque>
#include <map>
#include <set>
#include <string>
#include <vector>

namespace ordeal {

class DamageReads : private ExaminerPart {
 public:
  explicit DamageReads(const ExaminerPart& part);

  void recorded(const Op& event);
  void begin(NodeId node, MonotonicTime now);
  void replied(const ExaminerClients::Reply& reply, MonotonicTime now);
  /// The nodes that have been read, or given up, since the last call. `hurried`: all are given up.
  [[nodiscard]] std::vector<NodeId> run_due(Now now, bool hurried, RunOutput& output);

 private:
  struct Sweep {
    NodeId asked;  ///< the damaged node, or an entry node in front of it
    std::deque<Value> keys;
    MonotonicTime began;
    MonotonicTime answered;  ///< the latest time
    MonotonicTime rests_until;
    std::map<std::size_t, Value> open = {};  ///< by tag
    bool redirects = false;
    std::string error = {};
  };

  /// True: it is over.
  bool conclude(NodeId node, const Sweep& sweep, MonotonicTime now, bool hurried);

  const bool can_read_;  ///< the plan flips bits, and the workload's probe is a read that fits any key
  std::set<Value> keys_;
  bool has_more_keys_ = false;
  std::map<NodeId, Sweep> sweeps_;
  std::size_t last_tag_ = 0;
};

}  // namespace ordeal
