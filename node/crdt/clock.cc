#include "node/crdt/clock.h"

#include <fmt/format.h>

#include <algorithm>

namespace ordeal::crdt {
namespace {

constexpr std::int64_t k2020 = 1'577'836'800'000;  // milliseconds since the Unix epoch
constexpr unsigned kNodeBits = 8;
constexpr unsigned kBelowMilliseconds = 22;

}  // namespace

Stamp stamp_at(WallTime wall) {
  const std::int64_t since = std::max<std::int64_t>(0, wall.ns() / 1'000'000 - k2020);
  return Stamp(static_cast<std::uint64_t>(since) << kBelowMilliseconds);
}

std::string stamp_text(Stamp stamp) {
  const std::uint64_t ms = stamp.value() >> kBelowMilliseconds;
  const std::uint64_t later = (stamp.value() - (ms << kBelowMilliseconds)) >> kNodeBits;
  return fmt::format("{:02}:{:02}:{:02}.{:03}{}", ms / 3'600'000 % 24, ms / 60'000 % 60, ms / 1000 % 60,
                     ms % 1000, later == 0 ? "" : fmt::format("+{}", later));
}

Stamp HybridClock::tick(WallTime wall) {
  const std::uint64_t physical = stamp_at(wall).value();
  const std::uint64_t next = ((last_.value() >> kNodeBits) + 1) << kNodeBits;
  const bool same_millisecond = last_.value() >> kBelowMilliseconds == physical >> kBelowMilliseconds;
  // PLANT C7: the clock follows the wall wherever it goes.
  const bool follows = !rules_.logical && !same_millisecond;
  const std::uint64_t name = rules_.named ? self_.value() : 0;  // PLANT C6: equal stamps are possible.
  last_ = Stamp((follows ? physical : std::max(physical, next)) | name);
  return last_;
}

}  // namespace ordeal::crdt
