#pragma once
// Decides how many runs go on side by side. Runs mostly wait, so a core can serve several. A starved node
// misses its timeouts, though, and its run is then no fair test.

#include "controller/store/machine.h"

#include <algorithm>
#include <cstdint>
#include <optional>

namespace ordeal::search {

class Pacer {
 public:
  /// `jobs` 0: as many as the machine has room for.
  Pacer(std::uint32_t jobs, std::uint32_t cores, std::uint64_t memory_bytes);

  /// To be told a few times a second.
  void observe(MonotonicTime now, std::size_t running, report::ProcessorTime used);
  /// The controller of a run was late.
  void starved() { target_ = is_fixed_ ? target_ : std::max(1.0, target_ - 1); }
  [[nodiscard]] std::uint32_t jobs() const { return static_cast<std::uint32_t>(target_); }

 private:
  const bool is_fixed_;
  const double jobs_max_;
  double target_;
  std::optional<MonotonicTime> since_;  ///< the start of the present measurement
  report::ProcessorTime before_;
  double running_sum_ = 0;
  double looks_ = 0;
};

}  // namespace ordeal::search
