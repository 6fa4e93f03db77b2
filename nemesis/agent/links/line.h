#pragma once
// One direction of one link: when each packet arrives, how often, and whether at all. Pure: time and chance
// are arguments.

#include "common/prng.h"
#include "common/time.h"
#include "nemesis/agent/links/weather.h"

#include <cstddef>
#include <cstdint>
#include <optional>

namespace ordeal::agent {

/// What becomes of a packet.
struct Fate {
  std::optional<MonotonicTime> at;     ///< none: lost
  std::optional<MonotonicTime> again;  ///< a second copy
  bool corrupt = false;
  bool stuck = false;  ///< held until the weather changes; then `at` says nothing
};

/// Whether `part`, one of the weathers that make up a link's, may have given a packet of that size this fate.
/// False for a packet that passes at `now` as it came.
[[nodiscard]] bool is_caused_by(const Fate& fate, const Weather& part, MonotonicTime now, std::size_t bytes);

/// Packets by what became of them, since the link was struck.
struct LineCounts {
  std::uint64_t seen = 0;
  std::uint64_t lost = 0;
  std::uint64_t duplicated = 0;
  std::uint64_t early = 0;
  std::uint64_t corrupted = 0;
  std::uint64_t overflowed = 0;  ///< lost too: the narrow line had no room
};

class Line {
 public:
  /// What waits for a narrow line longer than this finds no room, as in a router; without that a sender that
  /// does not slow down would be minutes ahead.
  static constexpr Duration kBacklogMax = seconds(1);

  void set_weather(const Weather& weather);
  [[nodiscard]] const Weather& weather() const { return weather_; }
  [[nodiscard]] const LineCounts& counts() const { return counts_; }

  [[nodiscard]] Fate pass(MonotonicTime now, std::size_t bytes, Rng& rng);

 private:
  [[nodiscard]] MonotonicTime arrival(MonotonicTime sent, Rng& rng);

  Weather weather_;
  LineCounts counts_;
  MonotonicTime busy_until_;    ///< of a narrow line
  MonotonicTime last_arrival_;  ///< of packets that keep their order
};

}  // namespace ordeal::agent
