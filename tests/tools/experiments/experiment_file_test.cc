#include "tools/experiments/experiment.h"
#include "tools/experiments/schedule.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <string>

namespace ordeal::experiments {
namespace {

using ::testing::HasSubstr;
using ::testing::StartsWith;

constexpr const char* kFile = R"(version: 1
name: example
question: Is it fast?
plan:
  nodes: 3
  time_limit: 4s
  faults:
    events:
      - {at: 1s, for: 1s, fault: kill, target: n1}
factors:
  protocol: [raft, multipaxos]
  network: {struck: {faults.events.0.for: 2s}, calm: {faults: ~}}
checks:
  - {measure: p50, against: {nodes: 5}, most: 1.5}
controls:
  - {measure: served, to: 500ms, least: 90%}
)";

std::string edited(const std::string& from, const std::string& to, std::string text = kFile) {
  return text.replace(text.find(from), from.size(), to);
}

Result<Experiment> parse_example(const std::string& text) {
  Surroundings surroundings;
  surroundings.read_plan = [](const std::string& name, const std::string&) {
    return read_tree("version: 1\n\nnodez: 3\n", name + ".yaml");
  };
  surroundings.make_plan = [](const Plan& written, const std::string&, const std::string&) {
    return Result<CompletedPlan>({written, nullptr, "a system"});
  };
  return parse_experiment(text, "e.yaml", surroundings);
}

std::string refusal_of(const std::string& text) {
  const Result<Experiment> experiment = parse_example(text);
  return experiment.ok() ? "accepted" : experiment.error().message;
}

TEST(ExperimentFile, CrossesFactorsInTheOrderInWhichTheyAreWritten) {
  const Experiment experiment = parse_example(kFile).value();
  ASSERT_EQ(experiment.cells.size(), 4U);
  EXPECT_EQ(experiment.cells[0].label(), "protocol = raft, struck");
  EXPECT_EQ(experiment.cells[3].label(), "protocol = multipaxos, calm");
  const Trial& first = experiment.trials.front();
  EXPECT_EQ(experiment.plans[first.plan].plan.fault_events.at(0).length, seconds(2));
  EXPECT_EQ(experiment.plans[*first.baseline].plan.nodes, 5U);
  const Plan& last = experiment.plans[experiment.trials[3].plan].plan;
  EXPECT_EQ(last.protocol, "multipaxos");
  EXPECT_TRUE(last.fault_events.empty());
}

TEST(ExperimentFile, RunsAPlanThatSeveralRulesNeedOnlyOnce) {
  const Experiment experiment = parse_example(kFile).value();
  EXPECT_EQ(experiment.trials.back().plan, experiment.trials.front().plan);
  EXPECT_EQ(planned_runs(experiment, 6), 8U * 6);
  EXPECT_EQ(planned_runs(parse_example(edited("to: 500ms", "with: {nodes: 1}")).value(), 6), 8U * 6 + 2);
}

TEST(ExperimentFile, RefusesAMistakeWithItsLine) {
  struct Mistake {
    const char* from;
    const char* to;
    int line;
    const char* says;
  };
  for (const Mistake& mistake : std::vector<Mistake>{
           {"version: 1", "version: 2", 1, "version must be 1"},
           {"name: example", "name: ../up", 2, "letters, digits"},
           {"question:", "qestion:", 3, "unknown key 'qestion'"},
           {"  nodes: 3", "  nodes: three", 5, "whole number"},
           {"fault: kill", "fault: maim", 9, "maim"},
           {"[raft, multipaxos]", "[raft, zab]", 11, "(in the cell 'protocol = zab, struck')"},
           {"[raft, multipaxos]", "[raft, raft]", 11, "twice"},
           {"[raft, multipaxos]", "raft", 11, "a list of values"},
           {"protocol: [", "seed: [", 11, "chooses the seeds"},
           {"events.0.for", "events.7.for", 12, "not an index"},
           {"{faults: ~}", "{fault: ~}", 12, "no such setting to remove"},
           {"measure: p50", "measure: speed", 14, "allowed: served"},
           {"measure: p50", "measure: gray", 14, "the simulator has no health checks"},
           {"measure: p50", "measure: invalid", 14, "no ratio"},
           {", most: 1.5", "", 14, "a bound is missing"},
           {"most: 1.5", "most: 15ms", 14, "the bound is a ratio"},
           {"most: 1.5", "most: nan", 14, "a number of at least 0"},
           {"most: 1.5", "least: 2, most: 1", 14, "greater"},
           {"most: 1.5", "most: 1, node: n4", 14, "no node n4"},
           {"most: 1.5", "most: 1, where: {network: clam}", 14, "matches no cell"},
           {"most: 1.5", "most: 1, where: {network: calm}", 13, "no check applies"},
           {"{nodes: 5}", "{nodes: 3}", 14, "changes nothing"},
           {"{nodes: 5}", "{nodes.x: 5}", 14, "a single value"},
           {"least: 90%", "least: 90", 16, "at most 1"},
           {"least: 90%", "most: 100%", 16, "test nothing"},
           {"least: 90%", "least: 90%, where: {network: calm}", 16, "unknown key 'where'"},
           {"to: 500ms", "to: 5s", 16, "beyond the load"},
           {"served, to: 500ms, least: 90%", "invalid, checker: lock-harm, most: 0", 16, "are: linearizable"},
           {"controls:", "runs: {real: 5}\ncontrols:", 15, "from 6"},
           {"controls:", "name: again\ncontrols:", 15, "duplicate key"},
           {"controls:", "setup: &a [*a]\ncontrols:", 15, "inside its own anchor"},
           {"controls:", "setup: a: b\ncontrols:", 15, "not YAML"},
       }) {
    const std::string message = refusal_of(edited(mistake.from, mistake.to));
    EXPECT_THAT(message, StartsWith("e.yaml:" + std::to_string(mistake.line) + ": ")) << mistake.to;
    EXPECT_THAT(message, HasSubstr(mistake.says));
  }
  EXPECT_THAT(refusal_of(""), StartsWith("e.yaml:1: "));
}

TEST(ExperimentFile, NamesTheLineOfAMistakeInANamedPlan) {
  EXPECT_THAT(
      refusal_of("{version: 1, name: a, question: b, plan: other, checks: [{measure: p50, most: 1s}]}"),
      StartsWith("other.yaml:3: unknown key 'nodez'"));
}

TEST(ExperimentFile, RefusesMoreRunsThanTheLimit) {
  const std::string file = kFile;
  EXPECT_EQ(refusal_of(file + "runs: {sim: 2500, real: 125}"), "accepted");
  EXPECT_THAT(refusal_of(file + "runs: {sim: 2501}"),
              StartsWith("e.yaml:17: the experiment needs 20008 simulated runs"));
  EXPECT_THAT(refusal_of(file + "runs: {real: 126}"), HasSubstr("1008 real runs, and the limit is 1000"));
  EXPECT_THAT(refusal_of(edited("checks:", "  a: [1, 2, 3, 4, 5]\n  b: [1, 2, 3, 4]\nchecks:")),
              StartsWith("e.yaml:14: the factors make more than 64 cells"));
}

TEST(ExperimentFile, KeepsAnExternalSystemOutOfTheSimulator) {
  const std::string file =
      "version: 1\nname: a\nquestion: b\nplan: {system: db}\nfactors: {system.reads: [x, y]}\n";
  const Experiment experiment = parse_example(file + "checks: [{measure: p50, most: 1s}]").value();
  EXPECT_EQ(experiment.simulated_rounds, 0U);
  EXPECT_EQ(experiment.plans.at(1).plan.system.options.at("reads"), "y");
  EXPECT_THAT(refusal_of(file + "checks: [{measure: p50, most: 1s}]\nenvironments: [sim]"),
              StartsWith("e.yaml:7: "));
  EXPECT_THAT(refusal_of(file + "checks: [{measure: syncs, most: 1}]"), HasSubstr("only built-in protocols"));
}

TEST(ExperimentFile, HasAHashThatFollowsPlansAndBoundsButNotWords) {
  const auto hash = [](const std::string& text) { return parse_example(text).value().hash; };
  std::string windows = "\xEF\xBB\xBF";
  for (const char c : std::string(kFile)) windows += c == '\n' ? std::string("\r\n") : std::string(1, c);
  EXPECT_EQ(hash(windows), hash(kFile));
  EXPECT_EQ(hash(edited("Is it fast?", "Quick? # comment")), hash(kFile));
  EXPECT_NE(hash(edited("most: 1.5", "most: 1.6")), hash(kFile));
  EXPECT_NE(hash(edited("target: n1", "target: n2")), hash(kFile));
  EXPECT_NE(hash(edited("to: 500ms", "to: 600ms")), hash(kFile));
}

TEST(ExperimentFile, RefusesALevelThatNeverRuns) {
  EXPECT_THAT(refusal_of(edited("protocol: [raft, multipaxos]", "faults.events.0.for: [1s, 3s]")),
              HasSubstr("faults.events.0.for overwrites faults.events.0.for of the factor"));
  EXPECT_THAT(refusal_of(edited("against: {nodes: 5}", "against: {nodes: 5}, with: {protocol: raft}")),
              HasSubstr("the 'with' of every check overwrites protocol"));
}

}  // namespace
}  // namespace ordeal::experiments
