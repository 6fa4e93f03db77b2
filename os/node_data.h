#pragma once
// The data folder of an external system's node, and the two files beside it. Their names are the folder's
// with a suffix. The controller, the agent and the supervisor all use them.

#include "os/files.h"

#include <filesystem>
#include <string>

namespace ordeal::os {

/// It exists once the node's first start has gone well.
inline constexpr const char* kStartedSuffix = ".started";
/// A task that replaces the first one, which Kubernetes writes anew at each start of the container.
inline constexpr const char* kLaterTaskSuffix = ".task";

/// Makes the node's next start a first one. The folder itself stays, because a disk may be mounted there.
[[nodiscard]] inline Status wipe_node_data(const std::string& data) {
  std::error_code error;
  for (std::filesystem::directory_iterator it(data, error), end; !error && it != end;) {
    std::filesystem::remove_all(it->path(), error);
    if (!error) it.increment(error);
  }
  if (!error) std::filesystem::remove(data + kStartedSuffix, error);
  return error ? Status(path_error("wipe", data, error.value())) : sync_file(data);
}

}  // namespace ordeal::os
