#include "workloads/causal_session.h"

#include "checkers/consistency/consistency.h"

namespace ordeal {

const WorkloadKind& causal_session_kind() {
  static const WorkloadKind kind = IntegerKind<CausalSessionWorkload>::make(
      "causal-session",
      "transactions on registers, checked for causal consistency and the four session guarantees",
      "txn [[r, KEY, null], [w, KEY, NUMBER], ...] -> the same list with the values read");
  return kind;
}

std::vector<std::unique_ptr<Checker>> CausalSessionWorkload::checkers() const {
  std::vector<std::unique_ptr<Checker>> list;
  for (const char* level : {"causal-convergence", "read-your-writes", "monotonic-reads", "monotonic-writes",
                            "writes-follow-reads"})
    list.push_back(make_consistency_checker(level));
  return list;
}

}  // namespace ordeal
