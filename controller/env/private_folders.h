#pragma once
// A /tmp and a /run for each local node, as it would have on a machine of its own. Many servers keep a socket
// or a lock at a fixed path there.

#include "common/result.h"
#include "os/spawn.h"

#include <filesystem>
#include <string>
#include <vector>

namespace ordeal::env {

/// Makes `tmp` and `run` in the node's folder, and returns the mounts that put them in place. `run` begins
/// with the top folders of /run, empty. Both also show the entries of the machine that contain one of the
/// `needed` paths. `tmp` shows those that `text` names too, and `run` the files that it names, because a
/// system may use them.
[[nodiscard]] Result<std::vector<os::BindMount>> make_private_folders(const std::filesystem::path& node,
                                                                      const std::vector<std::string>& needed,
                                                                      const std::string& text);

/// Whether the node has a file of its own at this path, and does not see the machine's.
[[nodiscard]] bool is_private(const std::filesystem::path& node, const std::filesystem::path& path);

/// Where the machine has a file that the node sees at this path, if it is in a private folder.
[[nodiscard]] std::filesystem::path in_private_folder(const std::filesystem::path& node,
                                                      const std::filesystem::path& path);

}  // namespace ordeal::env
