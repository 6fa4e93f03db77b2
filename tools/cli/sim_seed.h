#pragma once
// What `ordeal sim` does with one seed, whether it was named or a search found it: simulates it, stores it
// with its report, shrinks it, and says what to do next. Functions that return an int return an exit code,
// and have printed their errors.

#include "common/time.h"
#include "controller/campaign/result.h"
#include "tools/cli/sim_command.h"

#include <cstdint>
#include <string>

namespace ordeal::cli {

/// The last lines of the output, where a reader looks first. Empty members are left out.
struct SimEnding {
  std::vector<Unchecked> unchecked;
  std::string verdict;
  std::string report;
  std::string shrunk_report;
  std::string next;  ///< what to do, with the command
};

/// "seed 3: failed the check linearizable". With --verbose, "seed 3: history: linearizable". Requires: the
/// outcome is not good.
[[nodiscard]] std::string failed_seed_words(const sim::SimResult& result);

void print_sim_ending(const SimEnding& ending);

[[nodiscard]] double wall_seconds_since(MonotonicTime begin);
/// For an error that came up after the flags and the plan were accepted.
[[nodiscard]] int sim_failed(const Error& error);

/// The plan of a seed: the one that was given, or the swarm's.
[[nodiscard]] Plan plan_of_seed(const SimCommandOptions& options, const Plan& given, std::uint64_t seed);
/// `store` empty: nothing is kept.
[[nodiscard]] Result<campaign::RunResult> simulate_seed(const SimCommandOptions& options, const Plan& plan,
                                                        std::uint64_t seed, const std::string& store);
/// Puts the run in the store, for somebody to look at. `explain` prints its headline. The exit code of a seed
/// that failed outranks this one.
int store_seed(const SimCommandOptions& options, const Plan& plan, std::uint64_t seed, bool explain,
               std::string& report_path);

/// Shrinks the failing seed if that was asked for, and otherwise says how to.
[[nodiscard]] int follow_up_failure(const SimCommandOptions& options, const Plan& plan, std::uint64_t seed,
                                    SimEnding& ending);
/// Says so if somebody asked for a shrunk plan.
void nothing_to_shrink(const SimCommandOptions& options);

}  // namespace ordeal::cli
