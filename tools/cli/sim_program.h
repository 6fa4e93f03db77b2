#pragma once
// `ordeal sim --bin` and `ordeal serve --bin`: a user's own node in virtual time. Functions that return an
// int return an exit code, and have printed their errors.

#include "controller/campaign/sim_hunt.h"
#include "tools/cli/sim_seed.h"
#include "tools/learn/isolate.h"
#include "tools/ticks/node.h"
#include "tools/ticks/schedule.h"

#include <memory>

namespace ordeal::cli {

struct UsersProgram {
  learn::ScratchFolders scratch;
  ticks::Program program;
  ticks::Schedule schedule;
};

using ScheduleReader = std::function<Result<ticks::Schedule>(const ticks::OwnParts& own)>;
/// `bin` is a program, or a folder with a program.yaml, which this builds. Requires: no other thread.
[[nodiscard]] Result<std::shared_ptr<UsersProgram>> open_program(const std::string& bin,
                                                                 const ScheduleReader& read);

/// Runs a plan that has the section `maelstrom`.
[[nodiscard]] int sim_timed_command(const SimCommandOptions& options, const campaign::MadePlan& made);

/// Requires: options.bin.
[[nodiscard]] int sim_program_command(SimCommandOptions options);

// These require: options.program.

/// For one thread of a search.
[[nodiscard]] campaign::SeedRunner make_seed_runner(const SimCommandOptions& options);
/// Explains and stores a seed that failed, and shrinks it if that was asked for.
[[nodiscard]] int follow_up_program_failure(const SimCommandOptions& options, std::uint64_t seed,
                                            SimEnding& ending);

}  // namespace ordeal::cli
