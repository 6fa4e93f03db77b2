#include "controller/run/examiner/examiner_part.h"

#include "controller/plan/system_kind.h"

namespace ordeal {

std::optional<Op> ExaminerPart::draw(const std::string& kind, ProcessId process, Rng& rng) {
  constexpr int kDrawsMax = 1000;
  for (int i = 0; i < kDrawsMax; ++i) {
    std::optional<Op> op = workload_.next(rng, process);
    if (!op || kind.empty() || kind_of(*op) == kind) return op;
    Op unsent = *op;
    unsent.type = OpType::kFail;
    workload_.completed(*op, unsent);
  }
  return std::nullopt;
}

ExaminerClients::Request ExaminerPart::request_like_load(const std::string& kind, NodeId node, Rng& rng) {
  std::optional<Op> op;
  if (!has_own_workload(plan_) && !nodes_.stands_apart(node))
    op = draw(kind, clients_.next_process(node), rng);
  return {op.value_or(workload_.probe()), node, op ? Purpose::kDrawn : Purpose::kProbe,
          examiner_timeout(plan_)};
}

}  // namespace ordeal
