#pragma once
// Watches what a confined node tries to reach. It only reads copies of a few packets, so it can neither delay
// nor lose one. It sees IPv4 alone.

#include "os/fd.h"

#include <map>
#include <mutex>
#include <set>
#include <string>
#include <string_view>
#include <thread>

namespace ordeal::agent {

/// Each list stops growing at a few hundred entries.
struct SeenTraffic {
  std::map<std::string, std::set<std::string>> lookups;  ///< the addresses that each name got
  std::set<std::string> refused;                         ///< ADDRESS:PORT, by the node's own packet filter
  std::set<std::string> http;                            ///< ADDRESS:PORT that got a request of plain HTTP

  /// Takes an IPv4 packet, which may be cut. Safe for any bytes.
  void add(std::string_view packet, bool on_loopback);
  /// Removes the names that a resolver has made by adding a search domain of this resolv.conf.
  void drop_searched_names(std::string_view resolver_settings);
};

class TrafficWatch {
 public:
  /// Logs why if it cannot watch.
  void start();
  [[nodiscard]] SeenTraffic seen() const;

 private:
  void read_packets(const std::stop_token& stop);

  os::Fd socket_;
  mutable std::mutex mutex_;
  SeenTraffic seen_;  ///< under `mutex_`
  std::jthread reader_;
};

}  // namespace ordeal::agent
