#pragma once
// `--metrics`: exports the Prometheus metrics of this command's runs. The server is a process of its own,
// because a command that starts real runs may have no threads. It stays in the caller's network namespace,
// which a local run leaves, and reads everything from the store.

#include "common/result.h"
#include "os/fd.h"

#include <sys/types.h>

#include <cstdint>
#include <filesystem>
#include <functional>
#include <string>
#include <string_view>

namespace ordeal::report {

struct MetricsOptions {
  std::string address;  ///< [HOST:]PORT; empty: no metrics
  double wait_seconds = 70;
};

struct MetricsAddress {
  std::string host;  ///< without the brackets of an IPv6 address
  std::uint16_t port = 0;
};
[[nodiscard]] Result<MetricsAddress> parse_metrics_address(std::string_view text);

/// Does nothing until it is started with an address.
class MetricsExport {
 public:
  MetricsExport() = default;
  MetricsExport(const MetricsExport&) = delete;
  MetricsExport& operator=(const MetricsExport&) = delete;
  ~MetricsExport();

  /// Returns the URL, or nothing without an address. kInvalidArgument: the address cannot be used. Requires:
  /// no other thread.
  [[nodiscard]] Result<std::string> start(const MetricsOptions& options, const std::filesystem::path& store);
  /// Exports the run in this directory of the store from now on.
  void add(const std::filesystem::path& run);
  /// Waits until the last verdict has been scraped, the time for that is over, or `stop` says so. `on_wait`
  /// is told the seconds first, if there is anything to wait for.
  void finish(const std::function<void(double seconds)>& on_wait, const std::function<bool()>& stop);

 private:
  pid_t server_ = -1;
  os::Fd runs_;  ///< a file in memory that the server reads, with a line for each run
  double wait_seconds_ = 0;
  bool has_runs_ = false;
};

}  // namespace ordeal::report
