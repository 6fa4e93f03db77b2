#include "tools/experiments/runner/experiment_files.h"

#include "controller/campaign/campaign.h"
#include "controller/campaign/make_plan.h"
#include "controller/env/places.h"
#include "controller/store/store.h"
#include "tests/support/program.h"
#include "tools/experiments/runner/result_folder.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <filesystem>
#include <fstream>
#include <set>

namespace ordeal::experiments {
namespace {

class ExperimentOnASystem : public testing::Test {
 protected:
  ExperimentOnASystem() {
    write("system.yaml", R"(version: 1
name: mine
nodes: 2
options: {timeout: 2s}
node:
  version: [cat, "{{folder}}/../installed"]
  processes: {server: [python3, "{{folder}}/server.py", "{{folder}}/target/db"]}
client: [python3, client.py]
workloads: {register: linearizable}
plan:
  load: {concurrency: 6, rate: 60}
  client: {operation_timeout: "{{timeout}}"}
)");
    for (const char* name :
         {"server.py", "lib/table.py", "target/db", "target/db.o", "../installed", "../common/a.py"})
      write(name, "1\n");
    write(".ordealignore", "*.log\ntarget/\n*.yaml\n");
    std::filesystem::create_directory_symlink("../common", folder / "common");
    std::filesystem::create_directory_symlink(".", folder / "lib/again");
    write_experiment("Is it fast?");
  }

  void write(const std::string& name, const std::string& text) const {
    std::filesystem::create_directories((folder / name).parent_path());
    std::ofstream(folder / name) << text;
  }
  void write_experiment(const std::string& question) const {
    write("e.yaml", "version: 1\nname: e\nquestion: " + question + "\nplan: " + plan +
                        "\nchecks: [{measure: served, least: 95%}]\n");
  }
  [[nodiscard]] Experiment load() const {
    Result<Experiment> experiment = load_experiment({folder / "e.yaml"});
    EXPECT_TRUE(experiment.ok()) << experiment.error().message;
    return *std::move(experiment);
  }

  const test::TemporaryDirectory top;
  const std::filesystem::path folder = std::filesystem::path(top.path()) / "mine";
  const std::string plan = "{version: 1, name: e, system: {folder: ., timeout: 100ms}, time_limit: 1s}";
};

TEST_F(ExperimentOnASystem, RunsThePlanThatARunWould) {
  write("plan.yaml", plan);
  const Plan made = load().plans.at(0).plan;
  EXPECT_EQ(made.client.operation_timeout, milliseconds(100));
  EXPECT_EQ(made.load.rate, 60U);
  EXPECT_EQ(made.nodes, 2U);
  EXPECT_EQ(made, campaign::make_plan({.plan_file = folder / "plan.yaml"})->plan);
}

TEST_F(ExperimentOnASystem, APlanThatIgnoresItsSystemDoesNotRun) {
  campaign::CampaignOptions run;
  run.plan = *parse_plan(plan, "plan");
  run.plan.system.folder = folder;
  run.place = env::find_place("local");
  const Status prepared = campaign::prepare_campaign(run);
  ASSERT_FALSE(prepared.ok());
  EXPECT_EQ(prepared.error().code, ErrorCode::kInternal);
}

TEST_F(ExperimentOnASystem, RunsAgainAfterAnyFileOrTheVersionHasChanged) {
  std::set<std::string> hashes = {load().hash};
  for (const char* name :
       {"server.py", "lib/table.py", "lib/new.py", "target/db", "../common/a.py", "../installed"}) {
    write(name, "2\n");
    EXPECT_TRUE(hashes.insert(load().hash).second) << name;
  }
  std::filesystem::rename(folder / "lib/new.py", folder / "lib/newer.py");
  EXPECT_TRUE(hashes.insert(load().hash).second);
  std::filesystem::remove(folder / "lib/table.py");
  EXPECT_TRUE(hashes.insert(load().hash).second);
  std::ofstream(folder / "system.yaml", std::ios::app) << "start_timeout: 9s\n";
  EXPECT_TRUE(hashes.insert(load().hash).second);
  std::filesystem::create_directory_symlink("..", folder / "project");
  for (const char* text : {"1\n", "2\n"}) {
    write("../module.py", text);
    EXPECT_TRUE(hashes.insert(load().hash).second);
  }
}

TEST_F(ExperimentOnASystem, ResumesBesideStoresIgnoredFilesAndItsOwnNewWording) {
  const Experiment before = load();
  for (const char* name :
       {"out.log", "target/db.o", ".git/index", "lib/__pycache__/table.pyc", "s1/shards/1-of-2.json"})
    write(name, "2\n");
  for (const std::string store : {"store", "s1", "."}) {
    EXPECT_TRUE(report::Store(folder / store).create("e", WallTime(0))->write_plan_given("a plan").ok());
    EXPECT_TRUE(ResultFolder(folder / store, before).create().ok());
  }
  write_experiment("Is it quick?");
  EXPECT_EQ(load().hash, before.hash);
}

TEST_F(ExperimentOnASystem, AdoptsOnlyResultsOfAnotherBuildWithTheSameFlags) {
  const auto adopts = [&](const std::string& build, const std::vector<std::string>& settings) {
    const test::TemporaryDirectory store;
    Experiment measured = load();
    measured.hash = "000000000000";
    measured.build = build;
    const ResultFolder results(store.path(), measured);
    EXPECT_TRUE(results.create().ok());
    if (build.empty()) std::filesystem::remove(results.path() / "origin.txt");
    RunRecord record;
    record.values[measured.rules.at(0).measure.key()] = 1;
    for (std::uint64_t seed = 1; seed <= 6; ++seed)
      EXPECT_TRUE(results.write_record("local", {0, seed}, record).ok());
    const ExperimentFile file{folder / "e.yaml", "", settings};
    Experiment asked = *load_experiment(file);
    return adopt_other_build(file, asked, store.path()).has_value();
  };
  for (const char* older : {"0.0.1", ""}) {
    EXPECT_TRUE(adopts(older, {}));
    EXPECT_FALSE(adopts(older, {"timeout=1s"}));
  }
  EXPECT_FALSE(adopts(load().build, {})) << "this build measured another version of the system";
}

}  // namespace
}  // namespace ordeal::experiments
