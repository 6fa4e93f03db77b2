#include "tools/search/pacer.h"

#include <algorithm>

namespace ordeal::search {
namespace {

constexpr double kBusyWanted = 0.9;
constexpr std::uint32_t kJobsPerCoreMax = 4;
constexpr std::uint64_t kBytesPerJob = std::uint64_t{2} << 30U;
constexpr Duration kMeasurement = seconds(4);

}  // namespace

Pacer::Pacer(std::uint32_t jobs, std::uint32_t cores, std::uint64_t memory_bytes)
    : is_fixed_(jobs > 0),
      jobs_max_(static_cast<double>(std::clamp<std::uint64_t>(
          std::min<std::uint64_t>(std::uint64_t{cores} * kJobsPerCoreMax, memory_bytes / kBytesPerJob), 1,
          64))),
      target_(is_fixed_ ? jobs : std::clamp<double>(cores, 1, jobs_max_)) {}

void Pacer::observe(MonotonicTime now, std::size_t running, report::ProcessorTime used) {
  running_sum_ += static_cast<double>(running);
  ++looks_;
  if (is_fixed_ || (since_ && now < *since_ + kMeasurement)) return;
  if (since_ && used.all > before_.all && running_sum_ > 0) {
    // Other programs count as part of the runs, so a busy machine gets fewer.
    const double busy =
        static_cast<double>(used.busy - before_.busy) / static_cast<double>(used.all - before_.all);
    // A machine that is never idle does not show how much more is asked of it.
    const double demand = busy > 0.97 ? 1.15 : std::max(busy, 0.01);
    const double room = running_sum_ / looks_ * kBusyWanted / demand;
    target_ = std::clamp(target_ + 0.4 * (std::min(room + 0.5, 2 * target_) - target_), 1.0, jobs_max_);
  }
  since_ = now;
  before_ = used;
  running_sum_ = looks_ = 0;
}

}  // namespace ordeal::search
