#pragma once
// The one-time commands of `ordeal-node`. All but `backup` make a stopped node the only voter of a new
// cluster, in one durable write. They are commands and not flags, because a flag would stay in a service
// definition and found another cluster at each start.

#include "node/host/duties/storage.h"
#include "node/host/options.h"

#include <functional>
#include <memory>
#include <string>

namespace ordeal::host {

using OpenFolder = std::function<Result<std::unique_ptr<Storage>>(const NodeOptions& options)>;

/// Returns what to tell the operator. Requires: the command is not kServe.
[[nodiscard]] Result<std::string> run_command(const NodeOptions& options, const OpenFolder& open_folder);

}  // namespace ordeal::host
