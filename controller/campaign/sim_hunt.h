#pragma once
// A hunt: workers, one thread each, take the next seed until there is none, the time is up, or one failed.

#include "common/result.h"
#include "controller/sim/search/hunt.h"

#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <string>
#include <vector>

namespace ordeal::campaign {

struct SeedRange {
  std::uint64_t first = 1;
  std::uint64_t last = 1;
};

using SeedRunner = std::function<Result<sim::SimResult>(std::uint64_t seed)>;

struct HuntOptions {
  std::function<Plan(std::uint64_t seed)> plan_of;  ///< called from several threads at once
  std::uint32_t jobs = 0;                           ///< threads; 0: one for each core
  double budget_seconds = 0;                        ///< 0: no limit
  bool processor_time = false;                      ///< the budget and the result count processor seconds
  bool keep_going = false;                          ///< do not stop at the first seed that fails
  bool for_real_nodes = false;                      ///< judge by the history alone
  /// Called after each seed with the tally so far, by one thread at a time. May be null.
  std::function<void(const sim::SimResult&, const sim::HuntTally&)> on_seed = nullptr;
  /// Picks a part of the range: the distance from the first seed of the one with this number, from 0. It must
  /// grow with the number. Null: every seed.
  std::function<std::uint64_t(std::uint64_t number)> offset_of = nullptr;
  /// Called once by each thread. Its runner replaces `plan_of`, and repeats some seeds itself. May be null.
  std::function<SeedRunner()> make_runner = nullptr;
};

/// By which two builds, or two machines, can be seen to have run the same.
struct SeedTrace {
  std::uint64_t seed = 0;
  std::uint64_t hash = 0;
  std::uint64_t events = 0;
  sim::Outcome outcome = sim::Outcome::kGood;
};

struct SeedsOfCode {
  std::uint64_t count = 0;
  std::uint64_t lowest = 0;
};

struct HuntResult {
  std::map<std::string, SeedsOfCode> unchecked;  ///< by the code of what those seeds left unchecked
  sim::HuntTally tally;
  double seconds = 0;                      ///< that it took; of a campaign those of the processor
  std::optional<std::uint64_t> first_bad;  ///< the lowest seed that failed
  std::string first_kind;                  ///< "invariant election-safety"
  std::vector<SeedTrace> traces;           ///< of every seed that ran, ascending
  std::optional<Error> refused;            ///< the plan cannot be run, or the threads not be started

  /// `traces` stay in the order of the calls.
  void add(const sim::SimResult& result);
};

/// Ends early when the command is interrupted (interrupt.h). Unless it is refused, no seed is skipped: all
/// before the last one that ran have run.
[[nodiscard]] HuntResult run_hunt_over(const HuntOptions& options, SeedRange seeds);

}  // namespace ordeal::campaign
