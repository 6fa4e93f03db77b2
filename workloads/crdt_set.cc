#include "workloads/crdt_set.h"

#include "checkers/simple/crdt.h"

#include <utility>

namespace ordeal {

std::optional<Op> CrdtSetWorkload::next(Rng& rng, ProcessId process) {
  const std::size_t place = keys_.draw(rng);
  const std::string name = keys_.name(place);
  if (rng.chance(1, 3)) return make_op(process, "read", name);
  std::vector<std::int64_t>& added = added_[name];
  if (!added.empty() && (size_ == 0 ? rng.chance(2, 5) : added.size() >= size_)) {
    std::swap(added[rng.below(added.size())], added.back());
    const std::int64_t element = added.back();
    added.pop_back();
    return make_op(process, "remove", name, element);
  }
  // Now and then what is there already, so that somebody may remove it at the same time.
  const bool again = !added.empty() && rng.chance(1, 4);
  const std::int64_t element = again ? rng.pick(added) : ++last_element_;
  if (!again) added.push_back(element);
  Op add = make_op(process, "add", keys_.use(place), element);
  if (keys_.name(place) != name) added_.erase(name);
  return add;
}

/// Removals fail, or lose to additions. Only a read tells what there is still to remove.
void CrdtSetWorkload::completed(const Op& invoke, const Op& completion) {
  const Value::List* elements = completion.value.as_list();
  if (size_ == 0 || completion.type != OpType::kOk || elements == nullptr) return;
  const auto added = added_.find(*invoke.key.as_string());
  if (added == added_.end()) return;
  added->second.clear();
  for (const Value& element : *elements) {
    if (const std::int64_t* number = element.as_int()) added->second.push_back(*number);
  }
}

std::vector<std::unique_ptr<Checker>> CrdtSetWorkload::checkers() const {
  std::vector<std::unique_ptr<Checker>> list;
  list.push_back(make_crdt_set_checker());
  return list;
}

}  // namespace ordeal
