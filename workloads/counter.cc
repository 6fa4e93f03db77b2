#include "workloads/counter.h"

#include "checkers/simple/counter.h"

namespace ordeal {
namespace {

constexpr std::int64_t kAddedMax = 9;

}  // namespace

std::optional<Op> CounterWorkload::next(Rng& rng, ProcessId process) {
  const std::size_t place = keys_.draw(rng);
  if (rng.chance(1, 2)) return make_op(process, "read", keys_.name(place));
  const std::int64_t added = rng.between(1, kAddedMax);
  return make_op(process, "add", keys_.use(place), added);
}

std::vector<std::unique_ptr<Checker>> CounterWorkload::checkers() const {
  std::vector<std::unique_ptr<Checker>> list;
  list.push_back(make_counter_checker());
  return list;
}

}  // namespace ordeal
