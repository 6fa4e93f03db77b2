#pragma once
// Keeps the final reads of a built-in workload, so that the cold reads can be compared with them. A change
// with an unknown outcome may take effect late, and one that followed the final reads surely has. What such
// a change can explain is no loss.

#include "controller/run/examiner/cold_reads.h"

#include <map>
#include <set>

namespace ordeal {

class WarmAnswers {
 public:
  void read(const Op& question, NodeId node, const Value& answer);
  /// This operation may change the data after the final reads.
  void doubt(const Op& invoke);
  /// Some of the reads on which all nodes agreed. It refers to this, which must outlive it.
  [[nodiscard]] ColdSample sample() const;

 private:
  struct Read {
    Op question;
    std::map<NodeId, Value> answers;
  };
  struct Doubts {
    std::set<Value> values;
    bool may_be_deleted = false;
    std::int64_t amounts = 0;  ///< by which a counter may have moved
  };

  [[nodiscard]] std::string loss(const Op& question, const Value& warm, const Value& cold) const;
  [[nodiscard]] bool is_lost(const Value& key, const Value& warm, const Value& cold) const;

  std::map<std::vector<Value>, Read> reads_;  ///< by their keys
  std::map<Value, Doubts> doubts_;            ///< by key
};

}  // namespace ordeal
