#include "node/redlock/lock_table.h"

#include "common/codec.h"

#include <fmt/format.h>

#include <algorithm>
#include <limits>

namespace ordeal::redlock {
namespace {

constexpr const char* kLockPrefix = "l";
constexpr const char* kLockPrefixEnd = "m";
constexpr const char* kFloorKey = "floor";
/// A few locks that are taken again and again keep their own counters.
constexpr std::size_t kFreeLocksMax = 64;
/// A lock that a client has advanced beyond this is kept, or it would use up the counters of all others.
constexpr std::int64_t kFloorMax = std::numeric_limits<std::int64_t>::max() / 2;

}  // namespace

Status LockTable::load(const StoreView& store) {
  const auto floor = store.get(Space::kLog, kFloorKey);
  if (!floor.ok()) return floor.error();
  if (floor->has_value()) floor_ = Decoder(**floor).i64();
  bool sound = true;
  Status status = store.scan(Space::kLog, kLockPrefix, kLockPrefixEnd,
                             [&](std::string_view key, std::string_view record) {
                               Decoder in(record);
                               Entry& lock = locks_[Bytes(key.substr(1))];
                               lock.owner = in.bytes();
                               lock.ttl = Duration(in.i64());
                               // A monotonic clock does not tell how long the server was down, so the lock
                               // gets its full time again.
                               lock.expiry = {start_ + lock.ttl, WallTime(in.i64())};
                               lock.counter = in.i64();
                               sound = in.finished();
                               return sound;
                             });
  if (!sound) return Error{ErrorCode::kCorruption, "the stored record of a lock cannot be decoded"};
  return status;
}

kv::StepResult LockTable::apply(const kv::Step& step, Now now, Batch& batch, std::vector<Event>& events) {
  const auto [place, is_new] = locks_.try_emplace(step.key);
  Entry& lock = place->second;
  if (is_new) lock.counter = floor_;
  if (has_expired(lock, now)) {
    events.push_back({"lock-expired", "a lock expired before its owner released it"});
    lock.owner.clear();
  }
  if (!change(lock, step, now)) {
    if (is_new) locks_.erase(place);  // Asking about a lock does not make one.
    return {};
  }
  Encoder record;
  record.bytes(lock.owner);
  record.i64(lock.ttl.ns());
  record.i64(lock.expiry.wall.ns());
  record.i64(lock.counter);
  batch.put(Space::kLog, kLockPrefix + step.key, std::move(record).take());
  return {true, fmt::to_string(lock.counter), Version()};
}

bool LockTable::is_crowded() const {
  return locks_.size() > kFreeLocksMax;
}

void LockTable::forget_free(Now now, Batch& batch) {
  const std::size_t forgotten = std::erase_if(locks_, [&](const auto& named) {
    const auto& [name, lock] = named;
    if ((!lock.owner.empty() && !has_expired(lock, now)) || lock.counter > kFloorMax) return false;
    floor_ = std::max(floor_, lock.counter);
    batch.erase(Space::kLog, kLockPrefix + name);
    return true;
  });
  if (forgotten == 0) return;
  Encoder floor;
  floor.i64(floor_);
  batch.put(Space::kLog, kFloorKey, std::move(floor).take());
}

bool LockTable::change(Entry& lock, const kv::Step& step, Now now) const {
  const bool free = lock.owner.empty();
  const bool owned = !free && lock.owner == step.value;
  if (step.kind == kv::StepKind::kAdvance) {
    lock.counter = std::max(lock.counter, *kv::read_number(step.value));
    return true;
  }
  if (step.kind == kv::StepKind::kRelease) {
    if (!owned && !rules_.release_ignores_owner) return false;  // PLANT L2
    lock.owner.clear();
    return true;
  }
  if (step.kind == kv::StepKind::kAcquire) {
    const bool exhausted = lock.counter == std::numeric_limits<std::int64_t>::max();
    if (!free || exhausted || now.monotonic < start_ + rules_.restart_delay) return false;
    ++lock.counter;
  } else if (!owned && !(free && rules_.extend_recreates)) {  // PLANT L7
    return false;
  }
  lock.owner = step.value;
  lock.ttl = milliseconds(*kv::read_number(*step.expected));
  lock.expiry = {now.monotonic + lock.ttl, now.wall + lock.ttl};
  return true;
}

std::vector<kv::StateView::Timer> LockTable::view(Now now) const {
  std::vector<kv::StateView::Timer> timers;
  for (const auto& [name, lock] : locks_) {
    const Duration left =
        rules_.wall_clock ? lock.expiry.wall - now.wall : lock.expiry.monotonic - now.monotonic;
    if (!lock.owner.empty()) timers.push_back({name + " for " + lock.owner, left, lock.ttl});
  }
  return timers;
}

kv::StateView::Pairs LockTable::view_counters() const {
  constexpr std::size_t kShownMax = 4;
  kv::StateView::Pairs counters;
  for (const auto& [name, lock] : locks_) {
    if (counters.size() < kShownMax)
      counters.emplace_back("token counter of " + name, fmt::to_string(lock.counter));
  }
  return counters;
}

bool LockTable::has_expired(const Entry& lock, Now now) const {
  if (lock.owner.empty()) return false;
  return rules_.wall_clock ? lock.expiry.wall <= now.wall : lock.expiry.monotonic <= now.monotonic;
}

}  // namespace ordeal::redlock
