#pragma once
// Holds a replica and all processes that it has started to a CpuQuota, with SIGSTOP and SIGCONT.

#include "common/time.h"
#include "nemesis/agent/cpu_quota.h"
#include "nemesis/agent/replica.h"

#include <condition_variable>
#include <cstdint>
#include <mutex>
#include <thread>

namespace ordeal::agent {

class CpuLimiter {
 public:
  explicit CpuLimiter(Replica replica) : replica_(std::move(replica)) {}
  CpuLimiter(const CpuLimiter&) = delete;
  CpuLimiter& operator=(const CpuLimiter&) = delete;
  ~CpuLimiter() { stop(); }

  /// In millionths. Requires: nobody else stops the replica meanwhile.
  void start(std::uint32_t share);
  /// The replica runs again when this returns.
  void stop();

  /// Since start().
  [[nodiscard]] Throttling seen() const;

 private:
  void run(std::uint32_t share);
  /// False: stop() was called meanwhile.
  bool wait(Duration length);

  Replica replica_;
  std::thread thread_;
  mutable std::mutex mutex_;  ///< guards the rest
  std::condition_variable wake_;
  bool stopping_ = false;
  Throttling seen_;
};

}  // namespace ordeal::agent
