#include "controller/statistics/intervals.h"

#include <cmath>
#include <vector>

namespace ordeal {

std::pair<std::size_t, std::size_t> median_ranks(std::size_t n) {
  // C(n, i) as shares of C(n, n/2): 2^n is beyond a double for a thousand hunts, and what becomes 0 far from
  // the middle would not count anyway.
  const std::size_t middle = n / 2;
  std::vector<double> share(middle + 1, 1.0);
  for (std::size_t i = middle; i > 0; --i)
    share[i - 1] = share[i] * static_cast<double>(i) / static_cast<double>(n - i + 1);
  double half = 0;  // of those below the middle; the others mirror them
  for (std::size_t i = 0; i < middle; ++i) half += share[i];
  const double all = 2 * half + (n % 2 == 0 ? 1 : 2);
  std::size_t k = 0;
  double below = share[0];
  while (k < middle && below <= 0.025 * all) below += share[++k];
  const std::size_t low = k == 0 ? 0 : k - 1;
  return {low, n - 1 - low};
}

double unseen_rate_max(std::size_t n) {
  return 1 - std::pow(0.05, 1 / static_cast<double>(n));
}

}  // namespace ordeal
