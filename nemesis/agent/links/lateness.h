#pragma once
// How much later than it should each packet was let go: what a busy machine adds to a delay.

#include "common/time.h"

#include <algorithm>
#include <array>
#include <cstdint>

namespace ordeal::agent {

class Lateness {
 public:
  void add(Duration late) {
    const std::int64_t us = std::max<std::int64_t>(late.us(), 0);
    ++counts_[static_cast<std::size_t>(std::min<std::int64_t>(us / kGrainUs, kBuckets - 1))];
    ++total_;
    max_us_ = std::max(max_us_, us);
  }
  [[nodiscard]] std::int64_t max_us() const { return max_us_; }
  /// An upper bound of what `percent` of all packets stayed below, to 20 us; 0 when there was none.
  [[nodiscard]] std::int64_t percentile_us(std::uint64_t percent) const {
    std::uint64_t seen = 0;
    for (std::size_t i = 0; i < counts_.size(); ++i) {
      seen += counts_[i];
      if (seen == 0 || seen * 100 < total_ * percent) continue;
      // The last bucket has no upper bound of its own.
      const bool last = i + 1 == counts_.size();
      return last ? max_us_ : std::min(max_us_, static_cast<std::int64_t>(i + 1) * kGrainUs);
    }
    return 0;
  }

 private:
  static constexpr std::int64_t kGrainUs = 20;
  static constexpr std::int64_t kBuckets = 5'000;  // the last is for 0.1 s and more

  std::array<std::uint64_t, kBuckets> counts_{};
  std::uint64_t total_ = 0;
  std::int64_t max_us_ = 0;
};

}  // namespace ordeal::agent
