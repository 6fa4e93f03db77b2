#include "workloads/counter.h"

#include "checkers/simple/counter.h"

namespace ordeal {
namespace {

constexpr std::int64_t kAddedMax = 9;

}  // namespace

const WorkloadKind& counter_kind() {
  static const WorkloadKind kind =
      IntegerKind<CounterWorkload>::make("counter", "counters; each addition must count exactly once",
                                         "add NUMBER; read -> the sum, initially 0");
  return kind;
}

std::optional<Op> CounterWorkload::next(Rng& rng, ProcessId process) {
  const std::size_t place = keys_.draw(rng);
  if (rng.chance(1, 2)) return make_op(process, "read", keys_.name(place));
  const std::int64_t added = rng.between(1, kAddedMax);
  return make_op(process, "add", keys_.use(place), added);
}

std::optional<Op> CounterWorkload::next_final(Rng& rng, ProcessId process) {
  const auto key = keys_.next_final(rng);
  return key ? std::optional(make_op(process, "read", *key)) : std::nullopt;
}

std::vector<std::unique_ptr<Checker>> CounterWorkload::checkers() const {
  std::vector<std::unique_ptr<Checker>> list;
  list.push_back(make_counter_checker());
  return list;
}

}  // namespace ordeal
