#include "workloads/crdt_register.h"

#include "checkers/consistency/consistency.h"
#include "checkers/simple/crdt.h"

namespace ordeal {

template <RegisterPromise kPromise>
std::optional<Op> CrdtRegisterWorkload<kPromise>::next(Rng& rng, ProcessId process) {
  const std::size_t place = keys_.draw(rng);
  if (rng.chance(1, 2)) return make_op(process, "read", keys_.name(place));
  const bool deletes = kPromise == RegisterPromise::kConvergence && rng.chance(1, 4);
  return make_op(process, "write", keys_.use(place), deletes ? Value() : Value(++last_value_));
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
