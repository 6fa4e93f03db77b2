#pragma once
// What the packets of a link suffer, put together from all faults that name the link. Pure.

#include "common/result.h"
#include "common/time.h"
#include "nemesis/agent/json.h"

#include <boost/json/object.hpp>

#include <cstdint>
#include <vector>

namespace ordeal::agent {

inline constexpr std::uint32_t kWhole = 1'000'000;  ///< shares are of a million

struct Weather {
  Duration delay;
  Duration jitter;                     ///< later by up to this much, evenly
  std::uint32_t loss = 0;              ///< share that never arrives
  std::uint32_t duplicates = 0;        ///< share that arrives twice
  std::uint32_t early = 0;             ///< share that is spared the delay, and so overtakes the others
  std::uint32_t corrupt = 0;           ///< share with a bit flipped on the way
  bool overtaking = false;             ///< jitter may change the order
  std::uint32_t size_max = 0;          ///< larger ones are lost, headers included; 0: none for its size
  std::uint64_t bytes_per_second = 0;  ///< of the link, headers included; 0: without limit
  bool clogged = false;                ///< stuck until this is over, and none lost

  friend bool operator==(const Weather&, const Weather&) = default;

  [[nodiscard]] bool is_calm() const { return *this == Weather(); }
  /// Whether bytes of a packet are needed, and not only its header.
  [[nodiscard]] bool needs_payload() const { return duplicates > 0 || corrupt > 0; }
};

/// Both at once: delays add up, a packet survives only if it survives each, the narrower line counts.
[[nodiscard]] Weather combine(const Weather& one, const Weather& other);

/// The members of the API's `packets` but for `from`. They must ask for something.
[[nodiscard]] Weather read_weather(JsonObject& body);
/// Those that are not zero.
[[nodiscard]] boost::json::object to_json(const Weather& weather);

}  // namespace ordeal::agent
