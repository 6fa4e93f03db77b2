#pragma once
// The metrics of the runs in a store that are going on or have just ended, in Prometheus's text format.
// docs/guides/metrics.md lists them.

#include "controller/store/store.h"

#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <set>
#include <string>
#include <vector>

namespace ordeal::report {

class RunMeter;

/// A run is exported for this long after its end, so that a slow scraper still sees its verdict.
inline constexpr Duration kRunExportedFor = seconds(300);
/// Of the runs that have ended, only this many of the newest are exported.
inline constexpr std::size_t kEndedRunsExportedMax = 20;

/// Gives the ids of runs, newest first.
using RunChoice = std::function<std::vector<std::string>()>;

class RunMetrics {
 public:
  /// An empty `choice` stands for all runs of the store. One call reads at most `read_bytes_max` of
  /// histories, so that a scrape is answered in time.
  explicit RunMetrics(Store store, RunChoice choice = {}, std::uint64_t read_bytes_max = 4 << 20);
  RunMetrics(const RunMetrics&) = delete;
  RunMetrics& operator=(const RunMetrics&) = delete;
  ~RunMetrics();

  [[nodiscard]] std::string text(WallTime now);
  /// The same, for a request whose answer carries the text.
  [[nodiscard]] std::string scrape(WallTime now);

  /// Reads on in the histories of the runs in the last text. True: there may be more to read.
  [[nodiscard]] bool read_ahead();

  [[nodiscard]] bool ever_scraped() const { return ever_scraped_; }
  /// Whether a scrape has had the final values of every run that is exported.
  [[nodiscard]] bool delivered(WallTime now) const;

 private:
  struct Exported;
  [[nodiscard]] std::vector<Exported> exported(WallTime now) const;

  Store store_;
  RunChoice choice_;
  std::uint64_t read_bytes_max_;
  std::map<std::string, std::unique_ptr<RunMeter>> meters_;  ///< of the runs in the last text, by id
  std::set<std::string> delivered_;  ///< the runs that were complete in the last scrape
  bool ever_scraped_ = false;
};

}  // namespace ordeal::report
