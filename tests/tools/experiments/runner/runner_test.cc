// Simulated runs of an experiment on several threads. ThreadSanitizer runs this too.

#include "tools/experiments/runner/runner.h"

#include "tests/support/program.h"
#include "tools/experiments/runner/experiment_files.h"

#include <gtest/gtest.h>

#include <map>
#include <set>
#include <thread>

namespace ordeal::experiments {
namespace {

constexpr const char* kTwoProtocols = R"(version: 1
name: threads
question: Do the threads disturb each other?
plan:
  nodes: 3
  time_limit: 3s
  load: {concurrency: 3, rate: 50}
  expect: {operations: 1, faults: 1}
  faults: {events: [{at: 1s, for: 500ms, fault: kill, target: n1}]}
factors:
  protocol: [raft, multipaxos]
runs: {sim: 8}
checks:
  - {measure: invalid, most: 0, in: all}
  - {measure: p50, most: 1s}
)";

using Measured = std::map<RunKey, std::map<std::string, double>>;

/// Makes all runs in a new store, and reads their measures back. `threads` gets those that took a run.
Measured measure_with(std::uint32_t jobs, std::set<std::thread::id>& threads) {
  const test::TemporaryDirectory store;
  const Experiment experiment = load_experiment({store.write("e.yaml", kTwoProtocols)}).value();
  const ResultFolder folder(store.path(), experiment);
  Runner runner(experiment, folder, {.rounds = experiment.simulated_rounds, .jobs = jobs});
  EXPECT_TRUE(folder.create().ok());
  EXPECT_TRUE(runner.prepare().ok());
  const Status ran = runner.run([&](const RunnerProgress&) { threads.insert(std::this_thread::get_id()); });
  EXPECT_TRUE(ran.ok()) << ran.error().message;
  EXPECT_TRUE(runner.missing().empty());
  Measured measured;
  for (const auto& [run, record] : folder.read_records(runner.environment())) {
    EXPECT_EQ(record.vacuous, "");
    measured[run] = record.values;
  }
  EXPECT_EQ(runner.done(), measured.size());
  return measured;
}

TEST(ExperimentRunner, MeasuresTheSameOnFourThreadsAsOnOne) {
  std::set<std::thread::id> threads;
  // The threads come first, so that they also meet whatever is initialised on first use.
  const Measured on_four = measure_with(4, threads);
  EXPECT_GT(threads.size(), 1U);
  EXPECT_EQ(on_four.size(), 16U);
  EXPECT_EQ(on_four, measure_with(1, threads));
}

}  // namespace
}  // namespace ordeal::experiments
