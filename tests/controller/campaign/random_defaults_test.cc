#include "controller/campaign/make_plan.h"
#include "controller/campaign/stored_run.h"
#include "controller/sim/simulation.h"
#include "tests/support/program.h"

#include <fmt/format.h>
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <filesystem>
#include <set>

namespace ordeal::campaign {
namespace {

using ::testing::HasSubstr;
using ::testing::UnorderedElementsAre;

class RandomDefaults : public ::testing::Test {
 protected:
  /// A system with a client of its own. `more` is added to its system.yaml.
  std::string system(const std::string& more = "") {
    const std::filesystem::path file =
        directory_.write("system.yaml",
                         "version: 1\nname: toy\nnode: {processes: {toy: [sleep, "
                         "'9']}}\nclient: [cat]\nworkloads: "
                         "{register: linearizable}\nroles: {web: {nodes: [n1]}, db: {}}\n" +
                             more);
    return file.parent_path();
  }

  Result<MadePlan> from_file(const std::string& keys, PlanOptions options = {},
                             const std::string& name = "plan.yaml") {
    options.plan_file = directory_.write(name, "version: 1\n" + keys);
    return make_plan(options);
  }

  RandomFaults random_of(const std::string& keys, const PlanOptions& options,
                         const std::string& name = "plan.yaml") {
    const Result<MadePlan> made = from_file(keys, options, name);
    EXPECT_TRUE(made.ok()) << made.error().message;
    return made.ok() ? made->plan.random_faults.value() : RandomFaults();
  }

  /// The shapes in a long schedule.
  static std::set<std::string> picked(const RandomFaults& random) {
    FaultSchedule schedule(random, {}, seconds(3600), 5, Rng(1));
    std::set<std::string> shapes;
    while (const std::optional<Duration> at = schedule.next()) {
      for (const DueFault& due : schedule.take(*at)) shapes.insert(due.request.shape);
      schedule.random_ended(*at);
    }
    return shapes;
  }

  static std::set<std::string> picked_by(const PlanOptions& options) {
    return picked(make_plan(options).value().plan.random_faults.value());
  }

  test::TemporaryDirectory directory_;
};

TEST_F(RandomDefaults, PickEveryShapeThatACorrectSystemMustSurvive) {
  EXPECT_THAT(picked_by({.nemesis = "power"}), UnorderedElementsAre("", "torn", "strict"));
  EXPECT_THAT(picked_by({.nemesis = "clock"}),
              UnorderedElementsAre("jump-forward", "jump-back", "fast", "slow", "freeze", "strobe"));
  EXPECT_THAT(picked_by({.nemesis = "disk"}),
              UnorderedElementsAre("slow", "full", "sync-error", "lie", "unreadable", "error", "short-write",
                                   "read-error"));
  EXPECT_THAT(picked_by({.nemesis = "request"}),
              UnorderedElementsAre("lose-reply", "status", "delay", "hold"));
}

TEST_F(RandomDefaults, GiveAStatusOnlyToASystemThatIsKnownToSpeakHttp) {
  EXPECT_THAT(picked_by({.system = system(), .nemesis = "request"}),
              UnorderedElementsAre("lose-reply", "delay", "hold"));
}

TEST_F(RandomDefaults, PickOnlyTheListedShapes) {
  EXPECT_THAT(
      picked(random_of(
          "faults: {random: {kinds: [power, partition], shapes: {power: [plain, torn], partition: halves}}}",
          {})),
      UnorderedElementsAre("", "torn", "halves"));
}

TEST_F(RandomDefaults, RefuseShapesThatCannotBePicked) {
  for (const auto& [shapes, reason] : {std::pair("{disk: [flip-bit]}", "Write it as an event"),
                                       {"{power: [thorn]}", "plain, torn, strict"},
                                       {"{powr: [torn]}", "powr"},
                                       {"{disk: [plain]}", "slow, full"},
                                       {"{power: []}", "is empty"}}) {
    const Result<MadePlan> made =
        from_file(fmt::format("faults: {{random: {{kinds: [power, disk], shapes: {}}}}}", shapes));
    ASSERT_FALSE(made.ok()) << shapes;
    EXPECT_THAT(made.error().message, HasSubstr(reason));
  }
}

TEST_F(RandomDefaults, LeaveOutInTheSimulatorWhatOnlyRealNodesGet) {
  const Result<MadePlan> made =
      make_plan({.simulated = true, .nodes = 3, .rate = 20, .time_limit = "60s", .nemesis = "power,clock"});
  ASSERT_TRUE(made.ok()) << made.error().message;
  const Result<sim::SimResult> result = sim::simulate(made->plan, 1, {});
  ASSERT_TRUE(result.ok()) << result.error().message;
  EXPECT_GE(result->summary.progress.faults_verified, 10U);
  EXPECT_FALSE(
      from_file("faults: {random: {kinds: [power], shapes: {power: [torn]}}}", {.simulated = true}).ok());
}

TEST_F(RandomDefaults, GiveAPlanFileItsRounds) {
  const PlanOptions options{.system = system()};
  EXPECT_TRUE(random_of("faults: {random: {}}", options).in_rounds);
  EXPECT_FALSE(random_of("faults: {random: {rounds: false}}", options).in_rounds);
  EXPECT_FALSE(random_of("faults: {random: {overlap: 2}}", options).in_rounds);
  EXPECT_FALSE(random_of("faults: {random: {}}", {}).in_rounds);
}

TEST_F(RandomDefaults, GiveAPlanFileItsLongOutages) {
  const PlanOptions options{.system = system()};
  const std::string faults = "faults: {random: {kinds: [kill], dependencies: true}}\n";
  EXPECT_EQ(random_of(faults, options).outage, seconds(40));
  EXPECT_TRUE(random_of(faults, options).overtime);
  EXPECT_FALSE(random_of(faults + "time_limit: 2m", options).overtime);
  EXPECT_EQ(random_of("faults: {random: {kinds: [pause], dependencies: true}}", options).outage, Duration());
  EXPECT_EQ(random_of("faults: {random: {kinds: [kill], dependencies: true, outage: 0}}", options).outage,
            Duration());
}

TEST_F(RandomDefaults, ComeAfterThoseOfTheSystem) {
  EXPECT_FALSE(
      random_of("faults: {random: {}}", {.system = system("plan: {faults: {random: {rounds: false}}}")})
          .in_rounds);
  const PlanOptions options{.system = system("plan: {faults: {random: {dependencies: true, outage: 7s}}}")};
  EXPECT_EQ(random_of("faults: {random: {dependencies: true}}", options).outage, seconds(7));
}

TEST_F(RandomDefaults, TakeTheShapesOfTheSystemUnlessThePlanFileListsItsOwn) {
  const PlanOptions options{
      .system = system("plan: {faults: {random: {kinds: [power], shapes: {power: [plain]}}}}")};
  EXPECT_THAT(picked(random_of("faults: {random: {kinds: [power]}}", options)), UnorderedElementsAre(""));
  EXPECT_THAT(picked(random_of("faults: {random: {kinds: [power], shapes: {power: [torn]}}}", options)),
              UnorderedElementsAre("torn"));
}

TEST_F(RandomDefaults, AreStatedInThePrintedPlan) {
  for (const char* keys :
       {"kinds: [kill, power, disk], dependencies: true, rounds: false", "dependencies: true, outage: 0",
        "dependencies: true, overtime: false", "kinds: [power], shapes: {power: [plain]}"}) {
    const Plan plan =
        from_file(fmt::format("faults: {{random: {{{}}}}}", keys), {.system = system()}).value().plan;
    EXPECT_EQ(make_plan({.text = print_plan(plan)}).value().plan.random_faults, plan.random_faults) << keys;
  }
}

TEST_F(RandomDefaults, DoNotChangeTheScheduleOfARunThatStatesNone) {
  const RandomFaults random = random_of(
      fmt::format("system: {{folder: {}}}\nfaults: {{random: {{kinds: [kill, power], dependencies: true}}}}",
                  system()),
      {}, "plan.executed.yaml");
  EXPECT_FALSE(random.in_rounds);
  EXPECT_EQ(random.outage, Duration());
  EXPECT_THAT(picked(random), UnorderedElementsAre(""));
  EXPECT_THAT(picked(executed_plan(directory_.path()).value().random_faults.value()),
              UnorderedElementsAre(""));
}

}  // namespace
}  // namespace ordeal::campaign
