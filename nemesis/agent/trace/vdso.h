#pragma once
// The wall clock of a program that no preloaded library reaches. The code that the kernel gives each process
// for its clocks (the vDSO) is replaced, in this process alone, by code of ours that adds an error to the
// wall clock. A tracer can give that error with each call, and then it ends with the tracer. Or the code
// keeps it until a given time, with no other process alive. x86-64 alone.

#include "common/result.h"
#include "common/time.h"
#include "os/fd.h"

#include <sys/types.h>

#include <cstddef>
#include <cstdint>

namespace ordeal::agent {

class VdsoClock {
 public:
  /// The argument of our code's system call into which a tracer may put an error, in nanoseconds.
  static constexpr std::size_t kErrorArgument = 4;

  /// kUnsupported says why no program's clock can be changed on this machine.
  [[nodiscard]] static Status possible();
  /// kUnsupported: the process has no such code, or other code than we know how to replace.
  [[nodiscard]] static Result<VdsoClock> find(pid_t process);

  /// Whether a thread that is at this address is in the code that `set_replaced` changes.
  [[nodiscard]] bool contains(std::uint64_t address) const { return address >= begin_ && address < end_; }
  /// A forked process inherits our code, and a killed tracer leaves it behind.
  [[nodiscard]] bool is_replaced() const { return is_replaced_; }
  /// Requires: every thread stands still, and none is in that code or returns to it.
  [[nodiscard]] Status set_replaced(bool is_replaced);
  /// Requires: is_replaced(). Says how far the clock is ahead, until it says `until`.
  [[nodiscard]] Status set(Duration error, WallTime until);

 private:
  explicit VdsoClock(os::Fd memory, std::uint64_t begin, std::uint64_t end, bool is_replaced)
      : memory_(std::move(memory)), begin_(begin), end_(end), is_replaced_(is_replaced) {}

  os::Fd memory_;  ///< of the process
  std::uint64_t begin_;
  std::uint64_t end_;
  bool is_replaced_;
};

}  // namespace ordeal::agent
