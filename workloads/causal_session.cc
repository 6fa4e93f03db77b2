#include "workloads/causal_session.h"

#include "checkers/consistency/consistency.h"

namespace ordeal {

std::vector<std::unique_ptr<Checker>> CausalSessionWorkload::checkers() const {
  std::vector<std::unique_ptr<Checker>> list;
  for (const char* level : {"causal-convergence", "read-your-writes", "monotonic-reads", "monotonic-writes",
                            "writes-follow-reads"})
    list.push_back(make_consistency_checker(level));
  return list;
}

}  // namespace ordeal
