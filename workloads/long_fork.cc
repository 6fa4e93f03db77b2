#include "workloads/long_fork.h"

#include "checkers/consistency/consistency.h"
#include "workloads/micro_ops.h"

#include <fmt/format.h>

namespace ordeal {

std::string LongForkWorkload::key_of(const std::string& group, std::uint32_t number) {
  return fmt::format("{}-{}", group, number);
}

Op LongForkWorkload::read_all(ProcessId process, const std::string& group, Rng& rng) const {
  Value::List steps;
  for (std::uint32_t i = 1; i <= options_.keys_per_group; ++i) steps.push_back(read_step(key_of(group, i)));
  rng.shuffle(steps);
  return make_op(process, "txn", {}, std::move(steps));
}

std::optional<Op> LongForkWorkload::next(Rng& rng, ProcessId process) {
  const std::size_t place = keys_.draw(rng);
  const std::string group = keys_.use(place);
  Progress& progress = progress_[place];
  if (progress.group != group) progress = {.group = group, .written = 0};
  if (progress.written == options_.keys_per_group || !rng.chance(1, 4)) return read_all(process, group, rng);
  return make_op(process, "txn", {},
                 Value::List{Value(Value::List{"w", key_of(group, ++progress.written), std::int64_t{1}})});
}

std::optional<Op> LongForkWorkload::next_final(Rng& rng, ProcessId process) {
  const auto group = keys_.next_final(rng);
  return group ? std::optional(read_all(process, *group, rng)) : std::nullopt;
}

Op LongForkWorkload::probe() const {
  return read_transaction({}, kProbeKey);
}

std::vector<std::unique_ptr<Checker>> LongForkWorkload::checkers() const {
  std::vector<std::unique_ptr<Checker>> list;
  list.push_back(make_consistency_checker("snapshot-isolation"));
  return list;
}

}  // namespace ordeal
