#pragma once
// `--metrics`: exports the Prometheus metrics of this command's runs. The server is a process of its own,
// because a command that starts real runs may have no threads. It stays in the caller's network namespace,
// which a local run leaves, and reads everything from the store.

#include "controller/campaign/private_run.h"
#include "os/fd.h"

#include <sys/types.h>
#include <CLI/CLI.hpp>

#include <cstdint>
#include <filesystem>
#include <string>
#include <string_view>

namespace ordeal::cli {

struct MetricsOptions {
  std::string address;  ///< [HOST:]PORT; empty: no metrics
  double wait_seconds = 70;
};

void add_metrics_options(CLI::App& command, MetricsOptions& options);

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

  /// Prints the URL. kInvalidArgument: the address cannot be used. Requires: no other thread.
  [[nodiscard]] Status start(const MetricsOptions& options, const std::filesystem::path& store);
  /// Exports the run in this directory of the store from now on.
  void add(const std::filesystem::path& run);
  /// Waits until the last verdict has been scraped, the time for that is over, or the user interrupts.
  void finish();

 private:
  pid_t server_ = -1;
  os::Fd runs_;  ///< a file in memory that the server reads, with a line for each run
  double wait_seconds_ = 0;
  bool has_runs_ = false;
};

/// Adds the run that it observes to the export.
class ExportingObserver final : public campaign::ForwardingObserver {
 public:
  ExportingObserver(campaign::Observer& next, MetricsExport& metrics)
      : ForwardingObserver(next), metrics_(metrics) {}

  void started(const report::RunInfo& info, const std::filesystem::path& directory) override {
    metrics_.add(directory);
    ForwardingObserver::started(info, directory);
  }

 private:
  MetricsExport& metrics_;
};

}  // namespace ordeal::cli
