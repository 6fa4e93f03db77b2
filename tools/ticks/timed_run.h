#pragma once
// A plan for Maelstrom nodes, run in virtual time. Unlike a search, it is for measuring: messages take the
// plan's latency, and timers fire on time. The run loop, the network and the services are those of a run in
// real time. All times are rounded up to whole milliseconds, which is all that a node's clock can show.

#include "controller/run/counts.h"
#include "controller/run/run_loop.h"
#include "controller/run/samples.h"
#include "tools/ticks/program_file.h"

namespace ordeal::ticks {

struct TimedRun {
  History history;
  RunSummary summary;
  std::vector<Finding> findings;
  NodeCounts counts;
  std::vector<NodeSample> samples;
  std::string journal;              ///< docs/formats/messages.md
  std::optional<Violation> broken;  ///< it has cut the run short
  bool ran_out = false;             ///< the user's workload had too few operations
  std::string unserved_final;       ///< the name of one of its final operations; empty: all were served
};

struct TimedOptions {
  std::filesystem::path scratch;
  bool keeps_journal = false;
  bool checks_determinism = false;
};

/// kInvalidArgument: the plan cannot be run with this program. Requires: the plan has a seed, and only faults
/// that the environment `pipes` has.
[[nodiscard]] Result<TimedRun> run_timed(const Plan& plan, const ProgramFile& file,
                                         const TimedOptions& options);

}  // namespace ordeal::ticks
