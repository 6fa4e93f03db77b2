#include "workloads/crdt_map.h"

#include "checkers/simple/crdt.h"

namespace ordeal {

CrdtMapWorkload::CrdtMapWorkload(const Options& options)
    : PooledWorkload("m", options.keys, 2 * options.fields) {
  for (std::int64_t field = 0; field < options.fields; ++field) fields_.emplace_back(field);
}

std::optional<Op> CrdtMapWorkload::next(Rng& rng, ProcessId process) {
  const std::size_t place = keys_.draw(rng);
  if (rng.chance(1, 3)) return make_op(process, "read", keys_.name(place), fields_);
  const char* f = rng.chance(1, 3) ? "remove" : "add";
  return make_op(process, f, keys_.use(place), rng.pick(fields_));
}

std::optional<Op> CrdtMapWorkload::next_final(Rng& rng, ProcessId process) {
  const auto key = keys_.next_final(rng);
  return key ? std::optional(make_op(process, "read", *key, fields_)) : std::nullopt;
}

std::vector<std::unique_ptr<Checker>> CrdtMapWorkload::checkers() const {
  std::vector<std::unique_ptr<Checker>> list;
  list.push_back(make_crdt_set_checker());
  return list;
}

}  // namespace ordeal
