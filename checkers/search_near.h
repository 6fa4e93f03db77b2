#pragma once
// A binary search that starts from a guess, for answers that are known to be close to it.

#include <algorithm>
#include <cstddef>
#include <utility>
#include <vector>

namespace ordeal {

/// The position that std::partition_point finds. The steps away from `guess` double until they pass it.
/// Requires: guess < items.size().
template <class T, class Before>
[[nodiscard]] inline std::size_t partition_point_near(const std::vector<T>& items, std::size_t guess,
                                                      const Before& is_before) {
  constexpr std::size_t kFirstStep = 4;
  std::size_t low = guess;
  std::size_t high = guess;
  for (std::size_t step = kFirstStep; low > 0 && !is_before(items[low]); step *= 2)
    high = std::exchange(low, low - std::min(low, step));
  for (std::size_t step = kFirstStep; high < items.size() && is_before(items[high]); step *= 2)
    low = std::exchange(high, std::min(high + step, items.size()));
  // Counting has no branches to mispredict.
  if (high - low > 2 * kFirstStep)
    return static_cast<std::size_t>(std::partition_point(items.data() + low, items.data() + high, is_before) -
                                    items.data());
  std::size_t point = low;
  for (std::size_t i = low; i < high; ++i) point += static_cast<std::size_t>(is_before(items[i]));
  return point;
}

}  // namespace ordeal
