#include "nemesis/agent/links/line.h"

#include <algorithm>

namespace ordeal::agent {

bool is_caused_by(const Fate& fate, const Weather& part, MonotonicTime now, std::size_t bytes) {
  if (fate.stuck) return part.clogged;
  const bool narrow = part.bytes_per_second > 0;
  if (!fate.at) return part.loss > 0 || narrow || (part.size_max > 0 && bytes > part.size_max);
  const bool slow = narrow || part.delay > Duration() || part.jitter > Duration();
  return (*fate.at > now && slow) || (fate.again && part.duplicates > 0) ||
         (fate.corrupt && part.corrupt > 0);
}

void Line::set_weather(const Weather& weather) {
  if (weather == weather_) return;
  weather_ = weather;
  // What had piled up under the old weather is let go, so nothing waits for it.
  busy_until_ = last_arrival_ = MonotonicTime();
}

Fate Line::pass(MonotonicTime now, std::size_t bytes, Rng& rng) {
  Fate fate;
  ++counts_.seen;
  if (weather_.clogged) {
    fate.stuck = true;
    return fate;
  }
  const bool too_large = weather_.size_max > 0 && bytes > weather_.size_max;
  if (too_large || rng.chance(weather_.loss, kWhole)) {
    ++counts_.lost;
    return fate;
  }
  MonotonicTime sent = now;
  if (weather_.bytes_per_second > 0) {
    const auto length =
        Duration(static_cast<std::int64_t>(bytes * 1'000'000'000 / weather_.bytes_per_second));
    const MonotonicTime begin = std::max(busy_until_, now);
    if (begin - now > kBacklogMax) {
      ++counts_.overflowed;
      return fate;
    }
    sent = busy_until_ = begin + length;
  }
  if (rng.chance(weather_.early, kWhole)) {
    ++counts_.early;
    fate.at = sent;
  } else {
    fate.at = arrival(sent, rng);
  }
  fate.corrupt = rng.chance(weather_.corrupt, kWhole);
  if (fate.corrupt) ++counts_.corrupted;
  if (rng.chance(weather_.duplicates, kWhole)) {
    ++counts_.duplicated;
    fate.again = arrival(sent, rng);
  }
  return fate;
}

MonotonicTime Line::arrival(MonotonicTime sent, Rng& rng) {
  const MonotonicTime at = sent + weather_.delay + Duration(rng.between(0, weather_.jitter.ns()));
  if (weather_.overtaking) return at;
  last_arrival_ = std::max(last_arrival_, at);
  return last_arrival_;
}

}  // namespace ordeal::agent
