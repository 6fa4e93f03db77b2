#pragma once
// The process that cleans up after a run whose controller was killed.

#include "os/fd.h"

#include <sys/types.h>

#include <functional>

namespace ordeal::env::docker {

/// A process that lives as long as this one, and then does `duty` once.
class Caretaker {
 public:
  Caretaker() = default;
  /// Requires: no other thread.
  explicit Caretaker(const std::function<void()>& duty);
  Caretaker(Caretaker&& other) noexcept = default;
  Caretaker& operator=(Caretaker&& other) noexcept = default;
  ~Caretaker() { dismiss(); }

  /// It has nothing more to do.
  void dismiss();

 private:
  os::Fd lifeline_;
  pid_t pid_ = -1;
};

}  // namespace ordeal::env::docker
