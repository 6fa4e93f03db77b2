#pragma once
// `ordeal run`: a plan on a cluster of real processes, from the flags to the report.

#include "controller/cli/command_line.h"
#include "controller/cli/parallel_options.h"
#include "controller/cli/run_printer.h"
#include "controller/cli/shard_printer.h"

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

namespace ordeal::cli {

struct RunCommandOptions {
  PlanOptions plan;
  std::string environment;  ///< empty: that of the system's application, or else the default
  std::string attach;       ///< a cluster that runs already; empty: one is started
  bool dry_run = false;     ///< say what would be done, and start nothing
  bool yes = false;         ///< use the user's nodes or machines without asking
  bool records_replies = false;
  env::PlaceSettings places;
  std::string store = "store";
  std::uint32_t test_count = 1;
  std::optional<std::string> seeds;  ///< in place of the plan's seed and `test_count`, until one is invalid
  std::optional<Shard> shard;        ///< of those runs; none: all
  ParallelOptions parallel;
  double check_seconds = 120;
  MetricsOptions metrics;
  std::vector<std::string> argv;  ///< as typed, for run.json
};

void add_run_options(CLI::App& command, RunCommandOptions& options);
/// Runs `test_count` times, with seed, seed + 1, ...; prints each verdict and the path of its report. Returns
/// the exit code that outranks the others.
[[nodiscard]] int run_command(const RunCommandOptions& options);

}  // namespace ordeal::cli
