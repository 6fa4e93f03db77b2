#include "nemesis/agent/calls/exit_evidence.h"

#include "common/time.h"

#include <cstdint>
#include <string>

namespace ordeal::agent {

void ExitEvidence::set_disk_fault(bool is_active) {
  if (!is_active && stage_ != Stage::kFault) return;
  stage_ = is_active ? Stage::kFault : Stage::kHealed;
  syncs_.clear();
}

void ExitEvidence::count_sync(const std::string& path) {
  constexpr int kSyncsOfWork = 3;
  if (awaits_syncs() && ++syncs_[path] >= kSyncsOfWork) stage_ = Stage::kSyncedAgain;
}

void ExitEvidence::node_started() {
  last_id_.reset();
  interrupted_ = 0;
}

void ExitEvidence::count_call(std::uint64_t id, MonotonicTime now) {
  const std::uint64_t missed = id - last_id_.value_or(id - 1) - 1;  // Linux numbers the calls in order.
  interrupted_ += missed;
  if (missed > 0) last_interruption_ = now;
  last_id_ = id;
  last_call_ = now;
}

bool ExitEvidence::was_just_interrupted() const {
  constexpr std::uint64_t kSurvivedMax = 10;
  constexpr Duration kTimeToExit = milliseconds(500);
  return interrupted_ > 0 && interrupted_ <= kSurvivedMax && last_call_ - last_interruption_ <= kTimeToExit;
}

}  // namespace ordeal::agent
