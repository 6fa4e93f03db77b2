#pragma once
// Exit codes of the `ordeal` program (docs/ARCHITECTURE.md, section 7).

#include "common/result.h"

#include <cstdint>

namespace ordeal {

inline constexpr int kExitValid = 0;
inline constexpr int kExitInvalid = 1;
inline constexpr int kExitUnknown = 2;  ///< unknown or vacuous: nothing was shown
inline constexpr int kExitArguments = 254;
inline constexpr int kExitInternal = 255;

/// Of several runs the code that matters most: 1 outranks 255, 255 outranks 2, 2 outranks 0. 254 outranks
/// all: nothing was run.
[[nodiscard]] int worst_exit(int a, int b);

/// Where an error came up. That decides whether it is the user's input or the machine that has to change.
enum class Stage : std::uint8_t {
  kNoRun,      ///< in a command that needs nothing of the machine: all but an internal error is the input's
  kBeforeRun,  ///< the same, but what is unsupported is missing on the machine
  kRun,        ///< the input was accepted, so only an invalid argument is the input's
};
[[nodiscard]] int exit_code_of(const Error& error, Stage stage);

}  // namespace ordeal
