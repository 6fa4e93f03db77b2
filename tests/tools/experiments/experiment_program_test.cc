// `ordeal experiment` and `ordeal claims` in the simulator.

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <chrono>
#include <csignal>
#include <filesystem>
#include <fstream>
#include <iterator>
#include <sstream>
#include <string>
#include <thread>
#include <vector>

#include "tests/paths.h"
#include "tests/support/program.h"

namespace ordeal::test {
namespace {

namespace fs = std::filesystem;
using ::testing::AllOf, ::testing::HasSubstr;
using ::testing::Not;

constexpr std::chrono::seconds kPatience(500);

constexpr const char* kHead = R"(version: 1
name: far
question: Is a larger cluster about as fast?
plan: {nodes: 5, time_limit: 1s, load: {concurrency: 3, rate: 100}}
factors: {protocol: [raft, multipaxos]}
checks:
  - {measure: p50, against: {nodes: 3}, most: 3}
)";

class ExperimentProgram : public ::testing::Test {
 protected:
  [[nodiscard]] std::vector<std::string> command(const std::string& store,
                                                 const std::vector<std::string>& flags = {}) const {
    std::vector<std::string> words = {"ordeal", "experiment", file, "--env", "sim", "--store", path(store)};
    words.insert(words.end(), flags.begin(), flags.end());
    return words;
  }
  Finished run(const std::string& store, const std::vector<std::string>& flags = {}) const {
    return run_program(command(store, flags), kPatience);
  }
  [[nodiscard]] std::string path(const std::string& name) const { return folder.path() + "/" + name; }

  /// Below experiments/ of a store, those whose names begin so.
  [[nodiscard]] std::vector<fs::path> files(const std::string& store, const std::string& prefix) const {
    std::vector<fs::path> found;
    std::error_code error;
    for (fs::recursive_directory_iterator at(path(store) + "/experiments", error), end; !error && at != end;
         at.increment(error)) {
      if (at->path().filename().string().starts_with(prefix)) found.push_back(at->path());
    }
    return found;
  }
  [[nodiscard]] std::string result(const std::string& store) const {
    return read_file(files(store, "result.json").at(0));
  }

  /// Starts thousands of runs, and sends the signal after the first few.
  Finished stop_early(const std::string& store, int signal) {
    file = folder.write("e.yaml", std::string(kHead) + "runs: {sim: 5000}");
    Program program(command(store, {"--jobs", "2"}));
    const auto deadline = std::chrono::steady_clock::now() + kPatience;
    while (files(store, "sim-").size() < 5 && std::chrono::steady_clock::now() < deadline)
      std::this_thread::yield();
    program.send(signal);
    return program.wait(kPatience);
  }

  TemporaryDirectory folder;
  std::string file = folder.write("e.yaml", std::string(kHead) + "runs: {sim: 7}");
};

TEST_F(ExperimentProgram, CountsRunsWithAViolationOrATotalOutage) {
  for (const bool violation : {true, false}) {
    const std::string text = violation ? R"(plan:
  protocol: crdt
  nodes: 3
  time_limit: 2s
  stop_at_violation: true
  workload: {name: register, keys: 1, mix: {read: 1, write: 1}}
  load: {concurrency: 4, rate: 150}
checks: [{measure: invalid, most: 0, in: all}, {measure: served, from: 1900ms, least: 90%}]
)"
                                       : R"(plan:
  protocol: single-copy
  time_limit: 2s
  workload: {keys: 1, operations_per_key: 100000, concurrency_per_key: 64, mix: {read: 1, write: 1}}
  load: {concurrency: 4, rate: 50}
  client: {operation_timeout: 200ms}
  faults: {standing: [{fault: kill, target: one}]}
  expect: {operations: 0}
checks: [{measure: served, least: 20%, in: all}]
)";
    file = folder.write("e.yaml", "version: 1\nname: lost\nquestion: Is all well?\nruns: {sim: 12}\n" + text);
    const Finished finished = run(violation ? "violation" : "outage");
    EXPECT_EQ(finished.exit_code, 1) << finished.out << finished.err;
    EXPECT_THAT(finished.out, HasSubstr("refuted"));
  }
}

TEST_F(ExperimentProgram, IsVoidWhenAControlFails) {
  EXPECT_EQ(run("store").exit_code, 0);
  file = folder.write("e.yaml", read_file(file) + "\ncontrols: [{measure: goodput, least: 500}]");
  const Finished finished = run("store");
  EXPECT_EQ(finished.exit_code, 2);
  EXPECT_THAT(finished.out, HasSubstr("A control failed"));
  EXPECT_THAT(finished.out, HasSubstr("verdict: void"));
}

TEST_F(ExperimentProgram, IsVoidWhenAFaultHasNoEffect) {
  file = folder.write("e.yaml", R"(version: 1
name: never
question: Does it survive a crash after a snapshot?
plan:
  time_limit: 1s
  faults: {events: [{when: snapshot-installed, for: 100ms, fault: kill, target: that-node}]}
checks: [{measure: invalid, most: 0, in: all}]
)");
  const Finished finished = run("store", {"--runs", "6"});
  EXPECT_EQ(finished.exit_code, 2);
  EXPECT_THAT(finished.out, HasSubstr("were vacuous"));
  EXPECT_THAT(finished.out, HasSubstr("verdict: void"));
}

TEST_F(ExperimentProgram, ResumesToTheSameResultAfterItWasKilled) {
  ASSERT_EQ(stop_early("killed", SIGKILL).signal, SIGKILL);
  const std::vector<fs::path> kept = files("killed", "sim-");
  std::ofstream(kept.at(0)) << R"({"format": 1, "val)";  // as a loss of power may leave it
  const std::size_t rounds = 6 + kept.size();
  const Finished resumed = run("killed", {"--runs", std::to_string(rounds)});
  EXPECT_EQ(resumed.exit_code, 0);
  EXPECT_THAT(resumed.out, HasSubstr("sim: " + std::to_string(4 * rounds - kept.size() + 1) + " runs to do"));
  EXPECT_EQ(run("whole", {"--runs", std::to_string(rounds)}).exit_code, 0);
  EXPECT_EQ(result("killed"), result("whole"));
}

TEST_F(ExperimentProgram, SaysHowToResumeAfterCtrlC) {
  const Finished finished = stop_early("store", SIGINT);
  EXPECT_EQ(finished.exit_code, 2);
  EXPECT_THAT(finished.out, HasSubstr("verdict: incomplete"));
  EXPECT_THAT(finished.err, HasSubstr("resume"));
}

TEST_F(ExperimentProgram, MergesThreeShardsToTheResultOfOne) {
  std::size_t runs = 0;
  for (const std::string shard : {"1", "2", "3"}) {
    EXPECT_EQ(run("merged", {"--judge"}).exit_code, 2);
    EXPECT_EQ(run(shard, {"--shard", shard + "/3"}).exit_code, 0);
    runs += files(shard, "sim-").size();
    fs::copy(path(shard), path("merged"), fs::copy_options::recursive | fs::copy_options::skip_existing);
  }
  EXPECT_EQ(runs, 4U * 7);
  EXPECT_EQ(run("merged", {"--judge"}).exit_code, 0);
  EXPECT_EQ(run("whole").exit_code, 0);
  EXPECT_EQ(result("merged"), result("whole"));
}

TEST_F(ExperimentProgram, WritesNothingForADryRunOrABadFile) {
  EXPECT_THAT(run("store", {"--dry-run"}).out, HasSubstr("sim: 28 runs to do"));
  for (const char* shard : {"4/3", "0/0", "1", "1/3x"})
    EXPECT_EQ(run("store", {"--shard", shard}).exit_code, 254);
  file = folder.write("e.yaml", std::string(kHead) + "  - {measure: p99, most: 1s, with: {load.rte: 5}}");
  const Finished finished = run("store");
  EXPECT_EQ(finished.exit_code, 254);
  EXPECT_THAT(finished.err, HasSubstr("e.yaml:8: unknown key 'rte'"));
  EXPECT_FALSE(fs::exists(path("store")));
}

TEST_F(ExperimentProgram, AcceptsTheExamplesOfTheManual) {
  for (const char* page : {"/docs/formats/experiment.md", "/docs/guides/experiments.md"}) {
    const std::string text = read_file(std::string(ORDEAL_SOURCE_DIR) + page);
    const std::size_t from = text.find("version: 1\n");
    file = folder.write("e.yaml", text.substr(from, text.find("```", from) - from));
    const Finished finished =
        run_program({"ordeal", "experiment", file, "--judge", "--store", path("store")});
    EXPECT_THAT(finished.out, HasSubstr("runs are missing")) << finished.err;
  }
}

TEST_F(ExperimentProgram, ReportsResultsOfAnotherBuildOnlyWhenAskedAndForTheSameFile) {
  ASSERT_EQ(run_program({"ordeal", "claims", "run", "pick-two", "--env", "sim", "--runs", "10", "--store",
                         path("store")})
                .exit_code,
            0);
  const std::filesystem::path versions = path("store/experiments/pick-two");
  const std::filesystem::path measured = std::filesystem::directory_iterator(versions)->path();
  std::filesystem::rename(measured, versions / "0123456789ab");
  EXPECT_EQ(run_program({"ordeal", "claims", "report", "--store", path("store")}).exit_code, 254);

  const auto report = [&] {
    return run_program({"ordeal", "claims", "report", "--other-builds", "--store", path("store")});
  };
  EXPECT_EQ(report().exit_code, 254) << "these results are of this build, so something else has changed";
  std::ofstream(versions / "0123456789ab/origin.txt") << "0.0.1\n";
  EXPECT_THAT(report().out, HasSubstr("pick-two: measured by another build"));
  EXPECT_THAT(read_file(path("store/experiments/index.html")), HasSubstr("pick-two/0123456789ab/"));
  std::ofstream(versions / "0123456789ab/experiment.yaml", std::ios::app) << "runs: 7\n";
  EXPECT_EQ(report().exit_code, 254);
}

TEST_F(ExperimentProgram, GivesEachClaimItsExpectedVerdictInTheSimulator) {
  std::vector<std::string> all = {"ordeal", "claims", "run",     "--env",      "sim",
                                  "--runs", "10",     "--store", path("store")};
  // Those with a program take minutes, and claim_programs_test runs them.
  for (const auto& entry : fs::directory_iterator(fs::path(ORDEAL_SOURCE_DIR) / "claims")) {
    if (entry.path().extension() == ".yaml" &&
        read_file(entry.path()).find("bin: programs/") == std::string::npos)
      all.push_back(entry.path().stem());
  }
  const Finished finished = run_program(all, kPatience);
  EXPECT_EQ(finished.exit_code, 0) << finished.out << finished.err;
  EXPECT_GE(files("store", "result.json").size(), 26U);

  ASSERT_EQ(
      run_program({"ordeal", "claims", "report", "--store", path("store"), "--markdown", path("all.md")})
          .exit_code,
      0);
  EXPECT_THAT(read_file(path("all.md")), HasSubstr("](all/pick-two.md)"));
  EXPECT_THAT(read_file(path("all/pick-two.md")), HasSubstr("](pick-two.svg)"));
  EXPECT_THAT(read_file(path("all/pick-two.svg")), HasSubstr("of 10 runs"));
  EXPECT_THAT(read_file(path("store/experiments/index.html")), HasSubstr("S1b.E09"));
  EXPECT_THAT(run_program({"ordeal", "claims", "S1.E09", "--store", path("store")}).out,
              AllOf(HasSubstr("pick-two: In a partition, "), HasSubstr("Yours: No. With two of five"),
                    HasSubstr("Published: No.")));
}

TEST_F(ExperimentProgram, ShowsAPublishedResultOfEveryClaimOnANewInstall) {
  const std::string listed = run_program({"ordeal", "claims", "list", "--store", path("empty")}).out;
  EXPECT_THAT(listed, Not(HasSubstr("Is this true?"))) << "Give the claim a `question`";
  EXPECT_THAT(listed, HasSubstr("Ran on etcd and "));
  EXPECT_THAT(listed, Not(HasSubstr("Not measured")))
      << "Measure it, and run `ordeal claims report --publish`";
  EXPECT_THAT(listed, Not(HasSubstr("Yours:")));
}

TEST_F(ExperimentProgram, GivesEveryClaimASourceAndARivalThatWasMeasuredAsItsFindingSays) {
  for (const auto& page : fs::directory_iterator(fs::path(ORDEAL_SOURCE_DIR) / "docs/claims")) {
    if (page.path().extension() != ".md" || page.path().stem().has_extension()) continue;
    const bool is_outage = page.path().stem().string().starts_with("outage-");
    EXPECT_THAT(
        read_file(page.path()),
        AllOf(HasSubstr("Source: "), HasSubstr(is_outage ? "## With the cure" : "## The rival setting"),
              Not(HasSubstr("): True")), Not(HasSubstr("): False"))))
        << page.path();
  }
}

TEST_F(ExperimentProgram, MeasuresARivalApartFromItsClaim) {
  const Finished finished = run_program(
      {"ordeal", "claims", "run", "long-timeouts-stall", "--rival", "--runs", "6", "--store", path("store")});
  EXPECT_THAT(finished.out, HasSubstr("verdict: refuted, as predicted")) << finished.err;
  EXPECT_TRUE(fs::exists(path("store/experiments/long-timeouts-stall-rival")));
  EXPECT_THAT(run_program({"ordeal", "claims", "S2.E20", "--setup", "--store", path("store")}).out,
              AllOf(HasSubstr("A different verdict in another setting"), Not(HasSubstr("Yours:"))));
}

TEST_F(ExperimentProgram, ShowsASetupThatGivesTheRunOfTheClaim) {
  const std::string page = read_file(fs::path(ORDEAL_SOURCE_DIR) / "docs/claims/breaker-ends-overload.md");
  const std::size_t from = page.find("```yaml\n") + 8;
  std::ofstream(path("shown.yaml")) << page.substr(from, page.find("```", from) - from);
  const std::string claim = read_file(fs::path(ORDEAL_SOURCE_DIR) / "claims/breaker-ends-overload.yaml");
  const std::size_t plan = claim.find("\nplan:\n") + 7;
  std::ofstream(path("written.yaml")) << "  version: 1\n"
                                      << claim.substr(plan, claim.find("factors:") - plan);
  const auto history = [&](const std::string& name) {
    run_program({"ordeal", "sim", "--plan", path(name + ".yaml"), "--seed", "1", "--store", path(name)});
    return read_file(path(name + "/latest/history.jsonl"));
  };
  const std::string shown = history("shown");
  EXPECT_THAT(shown, HasSubstr("pause"));
  EXPECT_TRUE(shown == history("written"));
}

TEST_F(ExperimentProgram, ShowsTheRivalOnThePageOfAPublishedClaim) {
  ASSERT_EQ(run_program({"ordeal", "claims", "report", "--published", "--store", path("store")}).exit_code,
            0);
  EXPECT_THAT(
      read_file(path("store/experiments/published/cliff-at-71.html")),
      AllOf(HasSubstr("The rival setting"), HasSubstr("N % load"), Not(HasSubstr("Goodput over time"))));
}

TEST_F(ExperimentProgram, AChartCountsTheRunsThatBreakABoundOnEveryRun) {
  EXPECT_THAT(
      read_file(fs::path(ORDEAL_SOURCE_DIR) / "docs/claims/cliff-at-71.svg"),
      AllOf(HasSubstr(">runs outside the green area<"), HasSubstr(">11 of 30<"), Not(HasSubstr("median"))));
}

TEST_F(ExperimentProgram, AnEpisodeNeedsNoCapitals) {
  const auto listed = [&](const std::string& id) {
    return run_program({"ordeal", "claims", id, "--store", path("store")}).out;
  };
  EXPECT_THAT(listed("s1.e05"), AllOf(listed("S1.E05"), HasSubstr("cliff-at-71")));
}

TEST_F(ExperimentProgram, LeadsFromTheOverviewToTheOutagesAndTheirCures) {
  EXPECT_THAT(run_program({"ordeal", "claims", "--store", path("store")}).out,
              HasSubstr("`ordeal claims outages`"));
  EXPECT_THAT(
      run_program({"ordeal", "claims", "outages", "--store", path("store")}).out,
      AllOf(HasSubstr("outage-knight-capital: "), HasSubstr("With --rival"), Not(HasSubstr("pick-two"))));
  const Finished cure = run_program(
      {"ordeal", "claims", "run", "outage-ebs-storm", "--rival", "--judge", "--store", path("store")});
  EXPECT_THAT(cure.out + cure.err, HasSubstr("the cure sets system.backlog to 80kb"));
}

TEST_F(ExperimentProgram, DropsAPublishedResultWhoseProgramHasChanged) {
  fs::copy(fs::path(ORDEAL_SOURCE_DIR) / "claims", path("claims"), fs::copy_options::recursive);
  const auto listed = [&] {
    return run_program({"ordeal", "claims", "list", "--folder", path("claims"), "--store", path("empty")})
        .out;
  };
  EXPECT_THAT(listed(), HasSubstr("to within 10 ms?\n    It depends on "));
  std::ofstream(path("claims/programs/ntp.py"), std::ios::app) << "# changed\n";
  EXPECT_THAT(listed(), HasSubstr("to within 10 ms?\n    Not measured"));
}

TEST_F(ExperimentProgram, KeepsTheManualEqualToThePublishedResults) {
  const std::filesystem::path docs = std::filesystem::path(ORDEAL_SOURCE_DIR) / "docs";
  ASSERT_EQ(run_program({"ordeal", "claims", "report", "--published", "--store", path("store"), "--markdown",
                         path("claims.md")})
                .exit_code,
            0);
  EXPECT_EQ(read_file(path("claims.md")), read_file(docs / "claims.md"));
  for (const auto& page : std::filesystem::directory_iterator(path("claims")))
    EXPECT_EQ(read_file(page.path()), read_file(docs / "claims" / page.path().filename())) << page.path();
  std::istringstream index(read_file(path("claims.md")));
  EXPECT_LE(std::distance(std::istream_iterator<std::string>(index), {}), 3000) << "words";
}

TEST_F(ExperimentProgram, RefutesTheQuorumDialWithQuorumsThatDoNotIntersect) {
  std::string claim = read_file(std::filesystem::path(ORDEAL_SOURCE_DIR) / "claims/quorums-are-a-dial.yaml");
  claim.replace(claim.find("\nplan:\n"), 7, "\nplan:\n  plants: [P11]\n");
  claim.erase(claim.find("controls:"));  // They would fail too, and only make the experiment void.
  std::ofstream(path("broken.yaml")) << claim;
  const Finished finished = run_program(
      {"ordeal", "experiment", path("broken.yaml"), "--env", "sim", "--runs", "6", "--store", path("store")});
  EXPECT_EQ(finished.exit_code, 1) << finished.err;
  EXPECT_THAT(finished.out,
              AllOf(HasSubstr("verdict: refuted"), HasSubstr("a consistency violation occurred")));
}

}  // namespace
}  // namespace ordeal::test
