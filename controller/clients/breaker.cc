#include "controller/clients/breaker.h"

namespace ordeal {

bool Breaker::allows(MonotonicTime now) const {
  return !open_until_ || (!on_trial_ && now >= *open_until_);
}

Breaker::Pass Breaker::admit() {
  on_trial_ = open_until_.has_value();
  return openings_;
}

void Breaker::ended(Pass pass, bool failed, MonotonicTime now) {
  if (pass != openings_) return;
  if (on_trial_) {
    on_trial_ = false;
    open_until_.reset();
    if (failed) open(now);
    return;
  }
  results_.push_back(failed);
  if (failed) ++failures_;
  if (results_.size() > policy_.of) {
    if (results_.front()) --failures_;
    results_.pop_front();
  }
  if (failures_ >= policy_.failures) open(now);
}

void Breaker::open(MonotonicTime now) {
  open_until_ = now + policy_.open;
  ++openings_;
  results_.clear();
  failures_ = 0;
}

}  // namespace ordeal
