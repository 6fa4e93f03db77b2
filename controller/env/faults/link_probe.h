#pragma once
// Whether links are as bad as the packet faults in force should make them: datagrams between agents, their
// arrival times, and what may be expected of them. Pure but for the JSON of the agents.

#include "common/environment.h"
#include "common/result.h"
#include "controller/env/wire/transport.h"

#include <cstdint>
#include <map>
#include <string>
#include <vector>

namespace ordeal::env {

/// What one probe saw on a link, IPv4 and IPv6 together.
struct LinkSeen {
  std::uint64_t arrived = 0;
  std::uint64_t twice = 0;
  std::uint64_t overtaken = 0;
  Duration late_mean;
  Duration late_min;
  std::uint64_t bytes_per_second = 0;  ///< of those that came after the first; 0: too few to tell
};
using LinkMatrix = std::map<Cut, LinkSeen>;

/// How many datagrams go out on each link and in each family, and how long they may take.
struct LinkBurst {
  std::uint32_t count = 0;
  std::uint32_t padding = 0;
  Duration wait;
};

/// What all these faults together do to the link.
[[nodiscard]] PacketFault weather_of(const Cut& link, const std::vector<PacketFault>& faults);
/// Enough datagrams to see it, and few enough to get through.
[[nodiscard]] LinkBurst burst_for(const std::map<Cut, PacketFault>& expected);
/// Few enough datagrams for each of that many links that they do not queue behind each other.
[[nodiscard]] std::uint32_t timing_burst_count(std::size_t links);
/// Whether each link is as expected, apart from a mean delay that the burst itself may have caused.
[[nodiscard]] bool only_too_late(const LinkMatrix& matrix, const std::map<Cut, PacketFault>& expected,
                                 const std::map<Cut, std::uint64_t>& sent);

/// Whether the datagrams show that `healed` no longer holds packets back on a link that keeps `weather`. If
/// they are late all the same, the machine is busy.
[[nodiscard]] bool no_longer_delays(const PacketFault& healed, const LinkSeen& seen,
                                    const PacketFault& weather);

/// Adds what came to `to`, of a `collect` that its agent answered.
[[nodiscard]] Status parse_timings(const HttpAnswer& answer, NodeId to, LinkMatrix& matrix);

/// Empty: the link is as `weather` makes it. `sent`: in all families together.
[[nodiscard]] std::string difference(const Cut& link, const LinkSeen& seen, const PacketFault& weather,
                                     std::uint64_t sent);

/// For the history: {links: 4, sent: 200, arrived: 190, ...}, sums and means over these links.
[[nodiscard]] Value to_value(const LinkMatrix& matrix, const std::map<Cut, PacketFault>& expected,
                             std::uint64_t sent);

/// Two of those, of the same links, as one. The first may be nil.
[[nodiscard]] Value add_link_measures(const Value& one, const Value& other);

}  // namespace ordeal::env
