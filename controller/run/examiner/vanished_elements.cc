#include "controller/run/examiner/vanished_elements.h"

#include <algorithm>

namespace ordeal {

void VanishedElements::read(NodeId node, const Op& completion) {
  std::map<Value, Element>& elements = sets_[{node, completion.key}];
  for (auto& [value, element] : elements) element.missed = element.missed.value_or(clock_);
  if (const Value::List* present = completion.value.as_list()) {
    for (const Value& value : *present) elements[value] = {clock_};
  }
}

bool VanishedElements::any() const {
  const auto has_vanished = [&](const auto& entry) {
    const Element& element = entry.second;
    return element.missed && std::ranges::none_of(downtimes_, [&](const auto& down) {
             return down.first <= element.missed && element.last_seen < down.second;
           });
  };
  return std::ranges::any_of(sets_,
                             [&](const auto& set) { return std::ranges::any_of(set.second, has_vanished); });
}

}  // namespace ordeal
