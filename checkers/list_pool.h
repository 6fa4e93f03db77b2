#pragma once
// The lists of a ValuePool: sequences of words, each kept once and numbered from 0.

#include <compare>
#include <cstdint>
#include <optional>
#include <span>
#include <vector>

namespace ordeal {

/// A value of a ValuePool. The default is nil. The order means nothing but is always the same.
struct Cell {
  std::uint64_t bits = 0;

  [[nodiscard]] bool is_nil() const { return bits == 0; }
  friend auto operator<=>(const Cell&, const Cell&) = default;
};

class ListPool {
 public:
  static constexpr std::uint32_t kNoList = UINT32_MAX;

  /// The number of the list. A new one gets the next number. `inner`: the highest number of a list among the
  /// items. Requires: `items` is not of this pool.
  [[nodiscard]] std::uint32_t add(std::span<const Cell> items, std::uint32_t inner);
  [[nodiscard]] std::optional<std::uint32_t> find(std::span<const Cell> items, std::uint32_t inner) const;
  /// Valid until the next list is added.
  [[nodiscard]] std::span<const Cell> at(std::uint64_t number) const {
    return {items_.data() + ends_[number], items_.data() + ends_[number + 1]};
  }
  /// Memory used.
  [[nodiscard]] std::uint64_t bytes() const;

 private:
  /// A slot has the hash too, so that neither a miss nor growth reads the lists, which are rarely cached.
  struct Slot {
    std::uint32_t hash = 0;
    std::uint32_t end = 0;  ///< the list's number plus one; 0: the slot is free
  };

  /// The slot of the list, or the free one where it belongs.
  [[nodiscard]] std::size_t slot_of(std::span<const Cell> items, std::uint32_t hash) const;
  [[nodiscard]] std::uint32_t append(std::span<const Cell> items);
  void grow();

  std::vector<Cell> items_;                ///< of all lists, one after the other
  std::vector<std::uint64_t> ends_ = {0};  ///< where each begins, and at last where the last one ends
  /// For each list, the first one that had it as `inner`, or kNoList. That one has no slot, which saves a
  /// cache miss, because an inner list is usually a recent one.
  std::vector<std::uint32_t> first_outer_;
  std::vector<Slot> slots_ = std::vector<Slot>(16);
  std::size_t slots_used_ = 0;
};

}  // namespace ordeal
