// The rules of the verdict against model stores. ORDEAL_SEEDS=A..B chooses the seeds. With one seed, as in
// ORDEAL_SEEDS=7..7, the test prints its plan and its history.

#include "os/process.h"
#include "tests/controller/verdict/virtual_run.h"

#include <fmt/format.h>
#include <gtest/gtest.h>

#include <algorithm>
#include <array>
#include <map>
#include <string>

namespace ordeal::testing {
namespace {

using report::RunVerdict;

constexpr std::array kTruthNames = {"correct", "harmless", "unseen", "unproven", "broken"};

bool is_wrong(Truth truth, const report::VerdictRecord& record) {
  const RunVerdict verdict = record.verdict;
  const auto names_a_node = [](const Unchecked& entry) {
    return entry.code == "every-node" || entry.code == "node-stopped";
  };
  if (verdict == RunVerdict::kValid && truth == Truth::kUnseen)
    return std::ranges::none_of(record.unchecked, names_a_node);
  if (verdict == RunVerdict::kValid) return truth == Truth::kBroken || truth == Truth::kUnproven;
  return verdict == RunVerdict::kInvalid && (truth == Truth::kCorrect || truth == Truth::kUnproven);
}

std::string outcome_words(const VirtualRun& run) {
  const report::VerdictRecord& verdict = run.result.verdict;
  const bool is_vacuous = verdict.verdict == RunVerdict::kVacuous;
  return fmt::format("{} store: {} {}", kTruthNames.at(static_cast<std::size_t>(run.truth)),
                     to_text(verdict.verdict), is_vacuous ? verdict.vacuous.front().code : "");
}

void print_run(const Scenario& scenario, const VirtualRun& run) {
  fmt::print("{}", print_plan(scenario.plan));
  for (std::size_t i = 0; i < run.result.history.size(); ++i) {
    const Op op = run.result.history.op(i);
    fmt::print("{:.3f} {} {} {}\n", op.time.seconds(), node_name(op.node), to_text(op),
               to_text(Value(op.extra)));
  }
  fmt::print("{}\n", describe_scenario(scenario));
  for (const VacuousReason& reason : run.result.verdict.vacuous) fmt::print("vacuous: {}\n", reason.text);
  for (const Unchecked& entry : run.result.verdict.unchecked) fmt::print("not checked: {}\n", entry.text);
  for (const Finding& finding : run.result.verdict.findings)
    fmt::print("{}: {}\n", finding.checker, finding.why);
}

TEST(Verdict, IsNeverWrongForAModelStoreAndIsMostlyDecided) {
  const std::string given = os::variable("ORDEAL_SEEDS");
  const std::string seeds = given.empty() ? "1..3000" : given;
  const std::uint64_t first = std::stoull(seeds);
  const std::uint64_t last = std::stoull(seeds.substr(seeds.rfind('.') + 1));
  std::map<std::string, std::vector<std::uint64_t>> outcomes;
  std::uint64_t correct = 0;
  std::uint64_t valid = 0;
  std::uint64_t broken = 0;
  std::uint64_t invalid = 0;
  for (std::uint64_t seed = first; seed <= last; ++seed) {
    const Scenario scenario = draw_scenario(seed);
    const Status allowed = check_plan(scenario.plan);
    ASSERT_TRUE(allowed.ok()) << "seed " << seed << ": " << allowed.error().message;
    const VirtualRun run = run_virtually(scenario, seed);
    const report::VerdictRecord& verdict = run.result.verdict;
    if (first == last) print_run(scenario, run);
    EXPECT_FALSE(is_wrong(run.truth, verdict))
        << fmt::format("seed {}: {}; {}, {}; {}", seed, outcome_words(run), scenario.plan.workload.name,
                       describe_scenario(scenario), verdict.findings.front().why);
    outcomes[outcome_words(run)].push_back(seed);
    broken += run.truth == Truth::kBroken ? 1 : 0;
    invalid += run.truth == Truth::kBroken && verdict.verdict == RunVerdict::kInvalid ? 1 : 0;
    correct += run.truth == Truth::kCorrect ? 1 : 0;
    valid += run.truth == Truth::kCorrect && verdict.verdict == RunVerdict::kValid ? 1 : 0;
  }
  for (const auto& [outcome, all] : outcomes)
    fmt::print("{:6} {} (seeds {} to {})\n", all.size(), outcome, all.front(), all.back());
  EXPECT_GE(valid * 10, correct * 9);
  EXPECT_GE(invalid * 10, broken * 9);
}

}  // namespace
}  // namespace ordeal::testing
