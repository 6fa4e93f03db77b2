#include "workloads/crdt_counter.h"

#include "checkers/simple/crdt.h"

namespace ordeal {
namespace {

constexpr std::int64_t kChangeMax = 9;

}  // namespace

std::optional<Op> CrdtCounterWorkload::next(Rng& rng, ProcessId process) {
  const std::size_t place = keys_.draw(rng);
  if (rng.chance(1, 2)) return make_op(process, "read", keys_.name(place));
  const std::int64_t change = rng.between(1, kChangeMax);
  const bool takes = place % 2 == 1 && rng.chance(1, 2);
  Op add = make_op(process, "add", keys_.use(place), takes ? -change : change);
  sums_[add.key].invoked(*add.value.as_int());
  return add;
}

void CrdtCounterWorkload::completed(const Op& invoke, const Op& completion) {
  if (invoke.f == "add") sums_[invoke.key].completed(*invoke.value.as_int(), completion.type);
}

/// Replicas that lack different additions may have the same sum by chance.
bool CrdtCounterWorkload::is_behind(const Op& answer) const {
  const auto sum = sums_.find(answer.key);
  return sum != sums_.end() && sum->second.excludes(answer.value.is_nil() ? Value(0) : answer.value);
}

std::vector<std::unique_ptr<Checker>> CrdtCounterWorkload::checkers() const {
  std::vector<std::unique_ptr<Checker>> list;
  list.push_back(make_crdt_counter_checker());
  return list;
}

}  // namespace ordeal
