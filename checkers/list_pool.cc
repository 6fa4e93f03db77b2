#include "checkers/list_pool.h"

#include "checkers/mix.h"
#include "common/check.h"

#include <algorithm>

namespace ordeal {
namespace {

std::uint32_t hash_cells(std::span<const Cell> items) {
  std::uint64_t hash = items.size();
  for (const Cell item : items) hash = mix(hash ^ item.bits);
  return static_cast<std::uint32_t>(hash);
}

}  // namespace

inline std::size_t ListPool::slot_of(std::span<const Cell> items, std::uint32_t hash) const {
  const std::size_t mask = slots_.size() - 1;
  for (std::size_t place = hash & mask;; place = (place + 1) & mask) {
    const Slot slot = slots_[place];
    if (slot.end == 0 || (slot.hash == hash && std::ranges::equal(at(slot.end - 1), items))) return place;
  }
}

std::uint32_t ListPool::add(std::span<const Cell> items) {
  const std::uint32_t hash = hash_cells(items);
  Slot& slot = slots_[slot_of(items, hash)];
  if (slot.end != 0) return slot.end - 1;
  ORDEAL_CHECK(ends_.size() < UINT32_MAX / 2);
  const auto end = static_cast<std::uint32_t>(ends_.size());
  slot = {hash, end};
  for (const Cell item : items) items_.push_back(item);
  ends_.push_back(items_.size());
  if (3 * ends_.size() > 2 * slots_.size()) grow();
  return end - 1;
}

std::optional<std::uint32_t> ListPool::find(std::span<const Cell> items) const {
  const Slot slot = slots_[slot_of(items, hash_cells(items))];
  return slot.end == 0 ? std::nullopt : std::optional(slot.end - 1);
}

void ListPool::grow() {
  std::vector<Slot> old(2 * slots_.size());
  old.swap(slots_);
  const std::size_t mask = slots_.size() - 1;
  for (const Slot slot : old) {
    if (slot.end == 0) continue;
    std::size_t place = slot.hash & mask;
    while (slots_[place].end != 0) place = (place + 1) & mask;
    slots_[place] = slot;
  }
}

std::uint64_t ListPool::bytes() const {
  return items_.size() * sizeof(Cell) + ends_.size() * sizeof(ends_[0]) + slots_.size() * sizeof(Slot);
}

}  // namespace ordeal
