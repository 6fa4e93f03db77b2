#include "checkers/list_pool.h"

#include "checkers/mix.h"
#include "common/check.h"

#include <algorithm>
#include <bit>

namespace ordeal {
namespace {

std::uint32_t hash_cells(std::span<const Cell> items) {
  constexpr std::uint64_t kOddFactor = 0x9e3779b97f4a7c15;
  std::uint64_t hash = items.size();
  for (const Cell item : items) hash = (std::rotl(hash, 29) ^ item.bits) * kOddFactor;
  return static_cast<std::uint32_t>(mix(hash));
}

}  // namespace

inline std::size_t ListPool::slot_of(std::span<const Cell> items, std::uint32_t hash) const {
  const std::size_t mask = slots_.size() - 1;
  for (std::size_t place = hash & mask;; place = (place + 1) & mask) {
    const Slot slot = slots_[place];
    if (slot.end == 0 || (slot.hash == hash && std::ranges::equal(at(slot.end - 1), items))) return place;
  }
}

inline std::uint32_t ListPool::append(std::span<const Cell> items) {
  ORDEAL_CHECK(ends_.size() < UINT32_MAX / 2);
  for (const Cell item : items) items_.push_back(item);
  ends_.push_back(items_.size());
  first_outer_.push_back(kNoList);
  return static_cast<std::uint32_t>(first_outer_.size() - 1);
}

std::uint32_t ListPool::add(std::span<const Cell> items, std::uint32_t inner) {
  if (inner != kNoList) {
    const std::uint32_t outer = first_outer_[inner];
    if (outer == kNoList) return first_outer_[inner] = append(items);
    if (std::ranges::equal(at(outer), items)) return outer;
  }
  const std::uint32_t hash = hash_cells(items);
  Slot& slot = slots_[slot_of(items, hash)];
  if (slot.end != 0) return slot.end - 1;
  const std::uint32_t number = append(items);
  slot = {hash, number + 1};
  if (3 * ++slots_used_ > 2 * slots_.size()) grow();
  return number;
}

std::optional<std::uint32_t> ListPool::find(std::span<const Cell> items, std::uint32_t inner) const {
  const std::uint32_t outer = inner == kNoList ? kNoList : first_outer_[inner];
  if (outer != kNoList && std::ranges::equal(at(outer), items)) return outer;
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
  return items_.size() * sizeof(Cell) + ends_.size() * (sizeof(ends_[0]) + sizeof(first_outer_[0])) +
         slots_.size() * sizeof(Slot);
}

}  // namespace ordeal
