#include "controller/run/examiner/backlog.h"

#include <algorithm>

namespace ordeal {

void Backlog::recorded(const Op& event) {
  if (!is_active_) return;
  if (event.type == OpType::kOk)
    event.f == "add" ? void(unread_.insert(event.key)) : void(unread_.erase(event.key));
  if (!is_open_) return;
  if (event.f == "add" && event.type == OpType::kInvoke) added_[event.key].insert(event.value);
  const Value::List* read = event.value.as_list();
  if (event.f != "read" || event.type != OpType::kOk || read == nullptr) return;
  const std::set<Value>& added = added_[event.key];
  is_open_ = std::ranges::none_of(*read, [&](const Value& element) { return added.contains(element); });
  has_cleared_ = has_cleared_ || !is_open_;
}

void Backlog::healed(MonotonicTime now) {
  added_.clear();
  is_open_ = true;
  healed_ = now;
}

bool Backlog::is_cleared(MonotonicTime now, RunOutput& output) {
  if (is_open_) return !has_cleared_;
  // Even without a backlog, the load needs a moment to add and to read.
  if (healed_ && now > *healed_ + seconds(1))
    recorder_.append(make_op(kNemesisProcess, kCaughtUp, {}), now, output);
  healed_.reset();
  return true;
}

}  // namespace ordeal
