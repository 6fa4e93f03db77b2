#pragma once
// The container beside a controller in a Job. It outlives the controller, hands the store to `ordeal run`
// through its log, and serves the metrics.

namespace ordeal::cli {

/// Runs until SIGTERM, and returns the exit code.
[[nodiscard]] int job_store_command();

}  // namespace ordeal::cli
