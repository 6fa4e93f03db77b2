// The seed search on several threads. ThreadSanitizer runs this too.

#include "controller/campaign/sim_hunt.h"

#include <gtest/gtest.h>

#include <set>
#include <thread>

namespace ordeal::campaign {
namespace {

/// Short, because ThreadSanitizer makes the simulator many times slower.
Plan short_plan(std::uint64_t seed) {
  const std::string text = R"(version: 1
nodes: 3
time_limit: 2s
load: {concurrency: 3, rate: 30}
faults: {events: [{at: 1s, for: 300ms, fault: kill, target: n1}]}
protocol: )";
  return parse_plan(text + (seed <= 6 ? "raft" : "multipaxos"), "plan").value();
}

/// The trace hashes of twelve seeds. `threads` gets those that ran a seed.
std::vector<std::uint64_t> hashes_with(std::uint32_t jobs, std::set<std::thread::id>& threads) {
  HuntOptions options;
  options.plan_of = short_plan;
  options.jobs = jobs;
  options.on_seed = [&](const sim::SimResult&, const sim::HuntTally&) {
    threads.insert(std::this_thread::get_id());
  };
  const HuntResult result = run_hunt_over(options, {1, 12});
  EXPECT_EQ(result.tally.seeds(), 12U);
  std::vector<std::uint64_t> hashes;
  hashes.reserve(result.traces.size());
  for (const SeedTrace& trace : result.traces) hashes.push_back(trace.hash);
  return hashes;
}

TEST(SimHunt, GivesTheSameTracesOnFourThreadsAsOnOne) {
  std::set<std::thread::id> threads;
  // The threads come first, so that they also meet whatever is initialised on first use.
  const std::vector<std::uint64_t> on_four = hashes_with(4, threads);
  EXPECT_GT(threads.size(), 1U);
  EXPECT_EQ(on_four.size(), 12U);
  EXPECT_EQ(on_four, hashes_with(1, threads));
}

}  // namespace
}  // namespace ordeal::campaign
