#pragma once
// Pipes whose ends are closed with their owner, and are not inherited by programs that this process starts.

#include "common/result.h"
#include "os/fd.h"

namespace ordeal::os {

struct Pipe {
  Fd read;
  Fd write;
};

/// kResourceExhausted: too many files are open.
[[nodiscard]] Result<Pipe> make_pipe();

}  // namespace ordeal::os
