#include "nemesis/agent/wait.h"

#include "os/clocks.h"

#include <algorithm>
#include <chrono>
#include <thread>

namespace ordeal::agent {

bool wait_until(const std::function<bool()>& done, Duration limit) {
  const MonotonicTime end = os::monotonic_now() + limit;
  std::int64_t pause_ms = 1;
  while (!done()) {
    if (os::monotonic_now() >= end) return false;
    std::this_thread::sleep_for(std::chrono::milliseconds(pause_ms));
    pause_ms = std::min<std::int64_t>(pause_ms * 2, 20);
  }
  return true;
}

}  // namespace ordeal::agent
