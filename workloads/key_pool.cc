#include "workloads/key_pool.h"

#include "common/check.h"

#include <fmt/format.h>

#include <algorithm>
#include <set>
#include <utility>

namespace ordeal {
namespace {

constexpr std::size_t kRetiredKeysMax = 64;  ///< remembered for the final reads

}  // namespace

std::deque<std::string> keys_to_read_back(const std::string& prefix, std::uint64_t made,
                                          const std::vector<std::string>& in_use, std::size_t keys_max) {
  std::deque<std::string> names(in_use.begin(), in_use.end());
  std::set<std::string> taken(in_use.begin(), in_use.end());
  const auto take = [&](std::uint64_t number) {
    std::string name = fmt::format("{}{}", prefix, number);
    if (taken.insert(name).second) names.push_back(std::move(name));
  };
  std::uint64_t older = made;
  for (; older > 0 && (made <= keys_max || names.size() < keys_max / 2); --older) take(older);
  const std::uint64_t room = keys_max - std::min(keys_max, names.size());
  for (std::uint64_t i = 0; older > 0 && i < room; ++i) take(1 + i * older / room);
  return names;
}

KeyPool::KeyPool(std::string prefix, std::uint32_t in_use, std::uint32_t uses_max)
    : prefix_(std::move(prefix)), uses_max_(uses_max) {
  ORDEAL_CHECK(in_use > 0);
  ORDEAL_CHECK(uses_max > 0);
  for (std::uint32_t i = 0; i < in_use; ++i) keys_.push_back(fresh());
}

KeyPool::Key KeyPool::fresh() {
  return {fmt::format("{}{}", prefix_, ++made_)};
}

std::string KeyPool::use(std::size_t place) {
  Key& key = keys_[place];
  std::string name = key.name;
  if (++key.uses < uses_max_) return name;
  retired_.push_back(std::move(key.name));
  if (retired_.size() > kRetiredKeysMax) retired_.pop_front();
  key = fresh();
  return name;
}

std::uint64_t KeyPool::read_back_all(std::size_t keys_max) {
  std::vector<std::string> in_use;
  for (const Key& key : keys_) in_use.push_back(key.name);
  unread_ = keys_to_read_back(prefix_, made_, in_use, keys_max);
  return made_ - unread_->size();
}

std::optional<std::string> KeyPool::next_final(Rng& rng) {
  if (!unread_) {
    std::vector<std::string> names(retired_.begin(), retired_.end());
    for (const Key& key : keys_) names.push_back(key.name);
    unread_.emplace();
    for (int round = 0; round < kFinalReadsPerKey; ++round) {
      rng.shuffle(names);
      unread_->insert(unread_->end(), names.begin(), names.end());
    }
  }
  if (unread_->empty()) return std::nullopt;
  std::string name = std::move(unread_->front());
  unread_->pop_front();
  return name;
}

std::optional<Op> PooledWorkload::next_final(Rng& rng, ProcessId process) {
  const auto key = keys_.next_final(rng);
  return key ? std::optional(make_op(process, "read", *key)) : std::nullopt;
}

}  // namespace ordeal
