#pragma once
// Confidence bounds for independent runs. None of them assumes a distribution.

#include <cstddef>
#include <utility>

namespace ordeal {

/// The fewest values whose range covers the median with 95 %.
inline constexpr std::size_t kMedianSamplesMin = 6;

/// The ranks, counted from 0, between which the median lies with 95 %: the largest k with
/// P(Binomial(n, 1/2) < k) <= 2.5 %, and its mirror image. Below kMedianSamplesMin the whole range.
/// Requires: n > 0.
[[nodiscard]] std::pair<std::size_t, std::size_t> median_ranks(std::size_t n);

/// How often something may happen that happened in none of n runs: the one-sided 95 % bound of Clopper and
/// Pearson (1934), from 0 to 1. Requires: n > 0.
[[nodiscard]] double unseen_rate_max(std::size_t n);

}  // namespace ordeal
