#pragma once
// The wall clock of a program that asks the kernel past the C library, as those in Go do. The code that the
// kernel gives each process for its clocks (the vDSO) is replaced, in this process alone, by code of ours
// that adds an error to the wall clock. That code stops doing so by itself at a given time, with no other
// process alive. x86-64 alone.

#include "common/result.h"
#include "common/time.h"
#include "os/fd.h"

#include <sys/types.h>

#include <cstdint>

namespace ordeal::agent {

class VdsoClock {
 public:
  /// kUnsupported says why no program's clock can be changed on this machine.
  [[nodiscard]] static Status possible();
  /// kUnsupported: the process has no such code, or other code than we know how to replace.
  [[nodiscard]] static Result<VdsoClock> find(pid_t process);

  /// Whether a thread that is at this address is in the code that `replace` and `restore` change.
  [[nodiscard]] bool contains(std::uint64_t address) const { return address >= begin_ && address < end_; }
  /// Requires, as `restore` does: every thread stands still, and none is in that code or returns to it.
  [[nodiscard]] Status replace() { return write_code(/*is_replaced=*/true); }
  [[nodiscard]] Status restore() { return write_code(/*is_replaced=*/false); }
  /// At any time after `replace`: how far the clock is ahead, until it says `until`.
  [[nodiscard]] Status set(Duration error, WallTime until);

 private:
  explicit VdsoClock(os::Fd memory, std::uint64_t begin, std::uint64_t end)
      : memory_(std::move(memory)), begin_(begin), end_(end) {}
  [[nodiscard]] Status write_code(bool is_replaced);

  os::Fd memory_;  ///< of the process
  std::uint64_t begin_;
  std::uint64_t end_;
};

}  // namespace ordeal::agent
