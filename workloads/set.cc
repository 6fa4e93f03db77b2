#include "workloads/set.h"

#include "checkers/simple/set_full.h"

#include <algorithm>
#include <set>

namespace ordeal {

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

std::vector<std::unique_ptr<Checker>> SetWorkload::checkers() const {
  std::vector<std::unique_ptr<Checker>> list;
  list.push_back(make_set_full_checker(StaleReads::kForbidden));
  return list;
}

}  // namespace ordeal
