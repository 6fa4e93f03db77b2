#pragma once
// How much a comparison with a naive twin covers. By default each test has a fixed seed and size; for a
// longer run, ORDEAL_FUZZ_SEED and ORDEAL_FUZZ_HISTORIES say others. ORDEAL_FUZZ_DIVISOR divides each
// test's own size, for a shorter run.

#include <algorithm>
#include <cstdint>
#include <cstdlib>
#include <string>

namespace ordeal::testing {

#if defined(__SANITIZE_ADDRESS__) || defined(__SANITIZE_THREAD__)
#define ORDEAL_INSTRUMENTED 1
#elif defined(__has_feature)  // clang++
#define ORDEAL_INSTRUMENTED (__has_feature(address_sanitizer) || __has_feature(thread_sanitizer))
#else
#define ORDEAL_INSTRUMENTED 0
#endif

inline constexpr std::uint64_t kFuzzDivisor = ORDEAL_INSTRUMENTED ? 10 : 1;

/// Random histories on which every checker is compared with its twin, each time the tests run.
inline constexpr std::uint64_t kTwinHistories = 200'000;

struct FuzzRange {
  std::uint64_t seed = 0;
  std::uint64_t histories = 0;
};

[[nodiscard]] inline FuzzRange fuzz_range(std::uint64_t seed, std::uint64_t histories = kTwinHistories) {
  const char* const other_seed = std::getenv("ORDEAL_FUZZ_SEED");
  const char* const other_size = std::getenv("ORDEAL_FUZZ_HISTORIES");
  const char* const other_divisor = std::getenv("ORDEAL_FUZZ_DIVISOR");
  const std::uint64_t divisor = other_divisor != nullptr
                                    ? std::max<std::uint64_t>(1, std::strtoull(other_divisor, nullptr, 10))
                                    : kFuzzDivisor;
  return {.seed = other_seed != nullptr ? std::stoull(other_seed) : seed,
          .histories = other_size != nullptr ? std::stoull(other_size)
                                             : std::max<std::uint64_t>(1, histories / divisor)};
}

}  // namespace ordeal::testing
