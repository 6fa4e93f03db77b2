#include "node/service/cache.h"

#include "common/check.h"

namespace ordeal::service {

const Bytes* Cache::find(const Bytes& key, MonotonicTime now) {
  for (; !expiries_.empty() && expiries_.front().first <= now; expiries_.pop_front()) {
    const auto old = entries_.find(expiries_.front().second);
    if (old != entries_.end() && old->second.expires <= now) entries_.erase(old);
  }
  const auto entry = entries_.find(key);
  return entry == entries_.end() ? nullptr : &entry->second.reply;
}

std::optional<std::uint64_t> Cache::open_fetch(const Bytes& key) const {
  const auto open = fetches_.find(key);
  if (open == fetches_.end()) return std::nullopt;
  return *open->second.begin();
}

void Cache::begin_fetch(const Bytes& key, std::uint64_t request) {
  if (!writes_.contains(key)) fetches_[key].insert(request);
}

void Cache::end_fetch(const Bytes& key, std::uint64_t request, const Bytes* reply, MonotonicTime now) {
  const auto open = fetches_.find(key);
  if (open == fetches_.end() || open->second.erase(request) == 0) return;
  if (open->second.empty()) fetches_.erase(open);
  if (reply == nullptr || ttl_ == Duration()) return;
  entries_[key] = {*reply, now + ttl_};
  expiries_.emplace_back(now + ttl_, key);
}

void Cache::begin_write(const Bytes& key) {
  entries_.erase(key);
  fetches_.erase(key);
  ++writes_[key];
}

void Cache::end_write(const Bytes& key) {
  const auto open = writes_.find(key);
  ORDEAL_CHECK(open != writes_.end());
  if (--open->second == 0) writes_.erase(open);
}

}  // namespace ordeal::service
