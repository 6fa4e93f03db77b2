#pragma once
// `ordeal init FOLDER`: copies the bundled system `starter`, as the beginning of the user's own.

#include <string>

namespace ordeal::cli {

/// Refuses a folder that is not empty. Returns the exit code.
[[nodiscard]] int init_command(const std::string& folder);

}  // namespace ordeal::cli
