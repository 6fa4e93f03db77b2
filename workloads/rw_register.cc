#include "workloads/rw_register.h"

#include "checkers/consistency/consistency.h"
#include "workloads/micro_ops.h"

#include <set>

namespace ordeal {

std::optional<Op> RwRegisterWorkload::next(Rng& rng, ProcessId process) {
  Value::List steps;
  std::set<std::string> written;
  for (std::uint64_t left = 1 + rng.below(steps_max_); left > 0; --left) {
    const std::size_t place = keys_.draw(rng);
    if (rng.chance(1, 2) || (overwrites() && !written.insert(keys_.name(place)).second)) {
      steps.push_back(read_step(keys_.name(place)));
    } else {
      steps.push_back(Value::List{write_, keys_.use(place), ++last_value_});
    }
  }
  return make_op(process, "txn", {}, std::move(steps));
}

std::optional<Op> RwRegisterWorkload::next_final(Rng& rng, ProcessId process) {
  const auto key = keys_.next_final(rng);
  return key ? std::optional(read_transaction(process, *key)) : std::nullopt;
}

std::optional<Op> RwRegisterWorkload::change_of(const Value& key) {
  return make_op({}, "txn", {}, Value::List{Value(Value::List{write_, key, ++last_value_})});
}

Op RwRegisterWorkload::probe() const {
  return read_transaction({}, kProbeKey);
}

std::vector<std::unique_ptr<Checker>> RwRegisterWorkload::checkers() const {
  std::vector<std::unique_ptr<Checker>> list;
  list.push_back(make_consistency_checker("strict-serializable"));
  return list;
}

}  // namespace ordeal
