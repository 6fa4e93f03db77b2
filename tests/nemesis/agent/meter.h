#pragma once
// Datagrams from one network namespace to another, with the time that each took, by threads that other
// processes do not keep waiting: what is measured is the network, not the machine's load. Without the agents'
// help.

#include <cstdint>
#include <string>
#include <vector>

namespace ordeal::agent::test {

struct MeterPlan {
  std::string from;  ///< namespaces, as `ip netns` names them
  std::string to;
  std::string to_address;  ///< IPv4 or IPv6
  int packets = 100;
  int gap_us = 0;       ///< between two packets
  int size = 40;        ///< of the data
  int settle_ms = 100;  ///< from the last packet sent to the end
};

struct Metered {
  double sent = 0;
  double arrived = 0;  ///< distinct ones
  double twice = 0;
  double overtaken = 0;  ///< that came after a later one
  double late_ms = 0;    ///< mean
  double late_ms_max = 0;
  double bytes_per_second = 0;  ///< with headers, from the first send to the last arrival
};

[[nodiscard]] Metered meter(const MeterPlan& plan);

}  // namespace ordeal::agent::test
