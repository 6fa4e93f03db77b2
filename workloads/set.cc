#include "workloads/set.h"

#include "checkers/simple/set_full.h"

#include <algorithm>
#include <set>

namespace ordeal {

const WorkloadKind& set_kind() {
  static const WorkloadKind kind = IntegerKind<SetWorkload>::make(
      "set", "grow-only sets that must not lose an element, each checked for linearizability",
      "add NUMBER; read -> [all numbers], initially []");
  return kind;
}

std::optional<Op> SetWorkload::next(Rng& rng, ProcessId process) {
  const std::size_t place = keys_.draw(rng);
  if (rng.chance(1, 2)) return make_op(process, "read", keys_.name(place));
  return make_op(process, "add", keys_.use(place), ++last_element_);
}

void SetWorkload::completed(const Op& invoke, const Op& completion) {
  if (invoke.f == "add" && completion.type == OpType::kOk)
    acknowledged_[invoke.key].push_back(*invoke.value.as_int());
}

bool SetWorkload::is_behind(const Op& answer) const {
  const auto added = acknowledged_.find(answer.key);
  if (added == acknowledged_.end()) return false;
  const Value::List* list = answer.value.as_list();
  if (list == nullptr) return answer.value.is_nil();
  const std::set<Value> read(list->begin(), list->end());
  return std::ranges::any_of(added->second,
                             [&](std::int64_t element) { return !read.contains(Value(element)); });
}

std::optional<Op> SetWorkload::next_final(Rng& rng, ProcessId process) {
  const auto key = keys_.next_final(rng);
  return key ? std::optional(make_op(process, "read", *key)) : std::nullopt;
}

std::vector<std::unique_ptr<Checker>> SetWorkload::checkers() const {
  std::vector<std::unique_ptr<Checker>> list;
  list.push_back(make_set_full_checker(StaleReads::kForbidden));
  return list;
}

}  // namespace ordeal
