#pragma once
// What every part of the examiner works with.

#include "checkers/final_reads.h"
#include "controller/run/examiner/entry_nodes.h"
#include "controller/run/examiner/examiner_clients.h"
#include "controller/run/parts.h"
#include "controller/run/tally.h"

namespace ordeal {

[[nodiscard]] inline std::string kind_of(const Op& op) {
  return operation_kind(op.f, op.key, op.value);
}

class ExaminerPart {
 public:
  /// All references must outlive this.
  ExaminerPart(const Plan& plan, Workload& workload, ExaminerClients& clients, const EntryNodes& nodes,
               Tally& tally)
      : plan_(plan), workload_(workload), clients_(clients), nodes_(nodes), tally_(tally) {}

 protected:
  using Purpose = ExaminerClients::Purpose;

  /// An operation of the workload. `kind` empty: any.
  [[nodiscard]] std::optional<Op> draw(const std::string& kind, ProcessId process, Rng& rng);
  /// Such an operation, or the probe where that could disturb the workload.
  [[nodiscard]] ExaminerClients::Request request_like_load(const std::string& kind, NodeId node, Rng& rng);

  const Plan& plan_;
  Workload& workload_;
  ExaminerClients& clients_;
  const EntryNodes& nodes_;
  Tally& tally_;
};

}  // namespace ordeal
