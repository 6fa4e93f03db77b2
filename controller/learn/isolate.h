#pragma once
// Runs a function in a process of its own, so that a hang, a crash or a stray child ends with it. This
// protects against mistakes. It is not a sandbox: the function has all the rights of the caller.

#include "common/result.h"
#include "common/time.h"

#include <filesystem>
#include <functional>
#include <string>

namespace ordeal::learn {

/// The longest text that `job` can return. It must fit into a pipe that nobody reads yet.
inline constexpr std::size_t kIsolatedBytesMax = 16'000;

/// `job` gets an empty folder. On return the folder and all descendants of the job are gone, also those that
/// left its session. kUnavailable: the limit passed. kIndeterminate: the job crashed or was killed. Any other
/// error: it could not be started. Requires: no other thread.
[[nodiscard]] Result<std::string> run_isolated(
    const std::function<std::string(const std::filesystem::path&)>& job, Duration limit);

}  // namespace ordeal::learn
