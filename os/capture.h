#pragma once
// Runs a program to its end, feeds it its input and captures its output.

#include "common/result.h"
#include "common/time.h"
#include "os/spawn.h"

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

namespace ordeal::os {

struct CaptureOptions {
  std::string_view input = {};
  bool errors_apart = false;  ///< false: standard error goes to Captured::output too
  /// A program that still has an output open after this time is killed.
  std::optional<Duration> limit = {};
  /// Once this much of an output is kept, the rest is read and dropped. The last read may exceed it.
  std::size_t bytes_max = SIZE_MAX;
};

struct Captured {
  int status = 0;  ///< as wait_for_child gives it
  bool timed_out = false;
  std::string output;
  std::string errors;
};

/// Replaces the three standard descriptors of `program` with pipes. Errors are those of spawn and make_pipe:
/// a program that fails or times out is not an error.
[[nodiscard]] Result<Captured> capture(SpawnOptions program, const CaptureOptions& options);

}  // namespace ordeal::os
