#include "workloads/list_append.h"

#include "checkers/consistency/consistency.h"
#include "workloads/micro_ops.h"

namespace ordeal {

const WorkloadKind& list_append_kind() {
  static const WorkloadKind kind = IntegerKind<ListAppendWorkload>::make(
      "list-append", "transactions that append to lists and read them, checked for strict serializability",
      "txn [[r, KEY, null], [append, KEY, NUMBER], ...] -> the same list with the lists read");
  return kind;
}

std::optional<Op> ListAppendWorkload::next(Rng& rng, ProcessId process) {
  Value::List steps;
  for (std::uint64_t left = 1 + rng.below(steps_max_); left > 0; --left) {
    const std::size_t place = keys_.draw(rng);
    if (rng.chance(1, 2)) {
      steps.push_back(read_step(keys_.name(place)));
    } else {
      steps.push_back(Value::List{"append", keys_.use(place), ++last_element_});
    }
  }
  return make_op(process, "txn", {}, std::move(steps));
}

std::optional<Op> ListAppendWorkload::next_final(Rng& rng, ProcessId process) {
  const auto key = keys_.next_final(rng);
  return key ? std::optional(read_transaction(process, *key)) : std::nullopt;
}

std::optional<Op> ListAppendWorkload::change_of(const Value& key) {
  return make_op({}, "txn", {}, Value::List{Value(Value::List{"append", key, ++last_element_})});
}

Op ListAppendWorkload::probe() const {
  return read_transaction({}, kProbeKey);
}

std::vector<std::unique_ptr<Checker>> ListAppendWorkload::checkers() const {
  std::vector<std::unique_ptr<Checker>> list;
  list.push_back(make_consistency_checker("strict-serializable"));
  return list;
}

}  // namespace ordeal
