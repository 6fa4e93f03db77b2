#pragma once
// The holder: a process of its own that stops or kills a program by ptrace. The first process of a container
// ignores SIGSTOP and SIGKILL from inside that container, but it cannot ignore a tracer. A held program goes
// on by itself when the holder ends, and the holder ends with its agent.

#include "common/result.h"
#include "nemesis/agent/helper_process.h"
#include "nemesis/agent/proc.h"
#include "os/fd.h"

namespace ordeal::agent {

/// The first argument with which ordeal-agent becomes the holder.
inline constexpr const char* kHolderArgument = "--holder";

/// Takes orders from this socket until it is closed. Gives the exit code.
[[nodiscard]] int run_holder(int socket);

/// The holder as the agent sees it.
class Holder {
 public:
  Holder() = default;
  Holder(const Holder&) = delete;
  Holder& operator=(const Holder&) = delete;
  ~Holder() { release(); }

  /// Starts the holder unless it was started, and gives its process. Nothing is held yet.
  [[nodiscard]] Result<ProcessRef> start();
  /// Done when every thread of the program and of its descendants stands still. With `fatal`, they get
  /// SIGKILL when they are released. kUnsupported: we may not trace it. Requires: start().
  [[nodiscard]] Status hold(const ProcessRef& program, bool fatal);
  /// Ends the holder, if there is one.
  void release();

 private:
  HelperProcess helper_;
  os::Fd socket_;
};

}  // namespace ordeal::agent
