#pragma once
// The tracer as the agent sees it, and which programs need one.

#include "common/result.h"
#include "nemesis/agent/helper_process.h"
#include "nemesis/agent/proc.h"
#include "nemesis/agent/trace/tracer.h"
#include "os/fd.h"

#include <sys/types.h>

#include <string>

namespace ordeal::agent {

/// Whether the program asks the kernel by itself, so that a preloaded library sees nothing: it is static, or
/// written in Go.
[[nodiscard]] bool bypasses_c_library(pid_t process);

class TracerProcess {
 public:
  explicit TracerProcess(TracerReach reach = TracerReach::kProcess) : reach_(reach) {}
  TracerProcess(const TracerProcess&) = delete;
  TracerProcess& operator=(const TracerProcess&) = delete;
  ~TracerProcess() { stop(); }

  /// Does nothing when it traces this program already. Else done when the program is struck as the record
  /// says. kUnsupported: it cannot be.
  [[nodiscard]] Status start(const ProcessRef& program, const std::string& record);
  /// Done when the program is as it was.
  void stop();

 private:
  TracerReach reach_;
  HelperProcess helper_;
  os::Fd answers_;  ///< the tracer ends when this pipe is closed
  ProcessRef program_;
};

}  // namespace ordeal::agent
