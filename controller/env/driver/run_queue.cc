#include "controller/env/driver/run_queue.h"

#include <unistd.h>

#include <fstream>
#include <string>
#include <utility>

namespace ordeal::env {

std::optional<Duration> RunQueue::run_due(MonotonicTime now) {
  constexpr double kThreadsPerProcessorMax = 8;
  if (now < looked_ + seconds(1)) return std::nullopt;
  // The load averages take a minute to rise, and count waits for the disk. Ignored: without the file, it
  // stays 0.
  std::string average;
  int runnable = 0;
  std::ifstream("/proc/loadavg") >> average >> average >> average >> runnable;
  length_ += (runnable - length_) / 10;
  const Duration passed = now - std::exchange(looked_, now);
  if (length_ <= kThreadsPerProcessorMax * static_cast<double>(::sysconf(_SC_NPROCESSORS_ONLN)))
    return std::nullopt;
  return passed;
}

}  // namespace ordeal::env
