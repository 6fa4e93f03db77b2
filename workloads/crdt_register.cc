#include "workloads/crdt_register.h"

#include "checkers/consistency/consistency.h"
#include "checkers/simple/crdt.h"

namespace ordeal {

const WorkloadKind& causal_register_kind() {
  static const WorkloadKind kind = IntegerKind<CrdtRegisterWorkload<RegisterPromise::kCausal>>::make(
      "causal-register", "registers that must be causally consistent and converge on all nodes",
      "read -> the value, or null; write NUMBER");
  return kind;
}

const WorkloadKind& crdt_register_kind() {
  static const WorkloadKind kind = IntegerKind<CrdtRegisterWorkload<RegisterPromise::kConvergence>>::make(
      "crdt-register", "registers that must converge on all nodes",
      "read -> the value, a list of concurrent values, or null; write NUMBER, or null to delete");
  return kind;
}

template <RegisterPromise kPromise>
std::optional<Op> CrdtRegisterWorkload<kPromise>::next(Rng& rng, ProcessId process) {
  const std::size_t place = keys_.draw(rng);
  if (rng.chance(1, 2)) return make_op(process, "read", keys_.name(place));
  const bool deletes = kPromise == RegisterPromise::kConvergence && rng.chance(1, 4);
  return make_op(process, "write", keys_.use(place), deletes ? Value() : Value(++last_value_));
}

template <RegisterPromise kPromise>
std::optional<Op> CrdtRegisterWorkload<kPromise>::next_final(Rng& rng, ProcessId process) {
  const auto key = keys_.next_final(rng);
  return key ? std::optional(make_op(process, "read", *key)) : std::nullopt;
}

template <RegisterPromise kPromise>
std::vector<std::unique_ptr<Checker>> CrdtRegisterWorkload<kPromise>::checkers() const {
  std::vector<std::unique_ptr<Checker>> list;
  if (kPromise == RegisterPromise::kCausal) list.push_back(make_consistency_checker("causal-convergence"));
  list.push_back(make_crdt_register_checker());
  return list;
}

template class CrdtRegisterWorkload<RegisterPromise::kCausal>;
template class CrdtRegisterWorkload<RegisterPromise::kConvergence>;

}  // namespace ordeal
