#include "nemesis/agent/links/weather.h"

#include <boost/json/value.hpp>

#include <algorithm>

namespace ordeal::agent {
namespace {

constexpr std::int64_t kDelayUsMax = 60'000'000;
constexpr std::int64_t kRateMin = 1'000;  // a full packet takes a second and a half
constexpr std::int64_t kSizeMin = 60;     // below that not even a connection over IPv4 is made
constexpr std::int64_t kSizeMax = 65'535;
constexpr std::int64_t kRateMax = 10'000'000'000;

/// The lower of two limits, of which 0 is none.
template <class Number>
Number lower_limit(Number one, Number other) {
  return one == 0 || other == 0 ? one + other : std::min(one, other);
}

/// That at least one of two independent things happens.
std::uint32_t either(std::uint32_t one, std::uint32_t other) {
  const std::uint64_t both = std::uint64_t{one} * other / kWhole;
  return static_cast<std::uint32_t>(one + other - both);
}

}  // namespace

Weather combine(const Weather& one, const Weather& other) {
  Weather both;
  both.delay = one.delay + other.delay;
  both.jitter = one.jitter + other.jitter;
  both.loss = either(one.loss, other.loss);
  both.duplicates = either(one.duplicates, other.duplicates);
  both.early = either(one.early, other.early);
  both.corrupt = either(one.corrupt, other.corrupt);
  both.overtaking = one.overtaking || other.overtaking;
  both.size_max = lower_limit(one.size_max, other.size_max);
  both.bytes_per_second = lower_limit(one.bytes_per_second, other.bytes_per_second);
  both.clogged = one.clogged || other.clogged;
  return both;
}

Weather read_weather(JsonObject& body) {
  const auto delay = [&](std::string_view name) {
    return microseconds(body.integer_or(name, 1, kDelayUsMax, 0));
  };
  const auto share = [&](std::string_view name) {
    return static_cast<std::uint32_t>(body.integer_or(name, 1, kWhole, 0));
  };
  Weather weather;
  weather.bytes_per_second =
      static_cast<std::uint64_t>(body.integer_or("bytes_per_second", kRateMin, kRateMax, 0));
  weather.size_max = static_cast<std::uint32_t>(body.integer_or("size_max", kSizeMin, kSizeMax, 0));
  weather.delay = delay("delay_us");
  weather.jitter = delay("jitter_us");
  weather.loss = share("loss_ppm");
  weather.duplicates = share("duplicates_ppm");
  weather.early = share("early_ppm");
  weather.corrupt = share("corrupt_ppm");
  weather.overtaking = body.flag("overtaking");
  weather.clogged = body.flag("clogged");
  if (weather.is_calm())
    body.refuse(
        "packets needs at least one of delay_us, jitter_us, loss_ppm, duplicates_ppm, corrupt_ppm, "
        "bytes_per_second, size_max, clogged");
  if (weather.early > 0 && weather.delay == Duration())
    body.refuse("early_ppm needs delay_us, the time by which a packet overtakes the others");
  if (weather.overtaking && weather.jitter == Duration())
    body.refuse("overtaking needs jitter_us, because packets with the same delay keep their order");
  return weather;
}

boost::json::object to_json(const Weather& weather) {
  boost::json::object object;
  const auto add = [&](const char* name, auto figure) {
    if (figure != 0) object[name] = figure;
  };
  add("delay_us", weather.delay.us());
  add("jitter_us", weather.jitter.us());
  add("loss_ppm", std::int64_t{weather.loss});
  add("duplicates_ppm", std::int64_t{weather.duplicates});
  add("early_ppm", std::int64_t{weather.early});
  add("corrupt_ppm", std::int64_t{weather.corrupt});
  add("size_max", std::int64_t{weather.size_max});
  add("bytes_per_second", static_cast<std::int64_t>(weather.bytes_per_second));
  if (weather.overtaking) object["overtaking"] = true;
  if (weather.clogged) object["clogged"] = true;
  return object;
}

}  // namespace ordeal::agent
