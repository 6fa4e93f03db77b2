#pragma once
// The variables by which Ordeal knows that it runs in a pod or a guest that another Ordeal has started.

#include "os/process.h"

namespace ordeal::env {

inline constexpr const char* kJobVariable = "ORDEAL_JOB";  ///< has the Job's name in its containers
inline constexpr const char* kShardJobVariable = "ORDEAL_SHARD_JOB";
inline constexpr const char* kGuestVariable = "ORDEAL_GUEST";

/// Then its variables come from an image and from Ordeal, and not from the user's shell.
[[nodiscard]] inline bool is_on_own_machine() {
  return !(os::variable(kJobVariable) + os::variable(kShardJobVariable) + os::variable(kGuestVariable))
              .empty();
}

}  // namespace ordeal::env
