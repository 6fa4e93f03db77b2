#pragma once
// The record of libordeal_shim.so (nemesis/shim/record.h), from the side of whoever strikes.

#include "common/result.h"
#include "common/time.h"
#include "nemesis/agent/cpu_quota.h"
#include "nemesis/shim/record.h"

#include <memory>
#include <string>

namespace ordeal::agent {

/// What the clocks of a program are to be like, all faults together.
struct WantedClocks {
  Duration wall_jump;
  Duration strobe;
  std::int64_t rate_ppm = 0;
  MonotonicTime until;

  friend bool operator==(const WantedClocks&, const WantedClocks&) = default;
  [[nodiscard]] bool is_right() const { return wall_jump == Duration() && rate_ppm == 0; }
};

/// The record's clocks from `now` on. What the monotonic clock has gained stays, so that it never goes back.
/// Pure.
[[nodiscard]] shim::Clocks next_clocks(const shim::Clocks& before, const WantedClocks& wanted,
                                       MonotonicTime now);

class ShimRecord {
 public:
  /// Maps the file, and makes it when there is none: a record of zeros strikes nothing.
  [[nodiscard]] static Result<ShimRecord> open(const std::string& path);

  [[nodiscard]] const shim::Record& look() const { return *record_; }
  /// For whoever strikes in the library's place.
  [[nodiscard]] shim::Evidence& evidence() { return record_->evidence; }
  [[nodiscard]] shim::Readers& wall_readers() { return record_->wall_readers; }
  /// Whatever each file holds now counts as synced.
  void forget_writes() {
    for (auto& slot : record_->written) slot.store(0);
  }
  /// From now on the program notes what it has synced. False: it did so already.
  bool watch_losses() { return !record_->watches_losses.exchange(true); }
  void set_clocks(const WantedClocks& wanted, MonotonicTime now);
  /// `folder`: on the disk that is struck.
  void set_disk(const shim::Disk& disk, const std::string& folder);
  void set_cpu(const shim::Cpu& cpu);
  void forget_throttling() { record_->cpu_periods = record_->cpu_periods_held = 0; }
  /// Adds what a tracer's quota has seen since `before`.
  void add_throttling(const Throttling& before, const Throttling& now);
  [[nodiscard]] Throttling throttling() const {
    return {record_->cpu_periods, record_->cpu_periods_held, record_->cpu_used_permille};
  }

 private:
  explicit ShimRecord(std::shared_ptr<shim::Record> record) : record_(std::move(record)) {}

  std::shared_ptr<shim::Record> record_;
};

}  // namespace ordeal::agent
