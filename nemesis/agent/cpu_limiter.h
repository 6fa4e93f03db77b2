#pragma once
// A replica that limps, with all processes that it has started: in each tenth of a second it runs until it
// has used its share of one processor, and stands still for the rest. What a processor quota of the kernel
// does, without a control group, which would outlive a killed agent.

#include "common/time.h"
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

  struct Seen {
    std::uint64_t periods = 0;
    std::uint64_t held = 0;          ///< of these, in which it had to stand still
    std::int64_t used_permille = 0;  ///< of one processor, since start()
  };
  [[nodiscard]] Seen seen() const;

 private:
  void run(std::uint32_t share);
  /// False: stop() was called meanwhile.
  bool wait(Duration length);

  Replica replica_;
  std::thread thread_;
  mutable std::mutex mutex_;  ///< guards the rest
  std::condition_variable wake_;
  bool stopping_ = false;
  Seen seen_;
  Duration used_;
  Duration passed_;
};

}  // namespace ordeal::agent
