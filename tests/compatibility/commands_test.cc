// Every flag, name and plan that an earlier release took is taken by the programs of this one.

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <algorithm>
#include <chrono>
#include <filesystem>
#include <map>
#include <sstream>
#include <string>
#include <vector>

#include "tests/compatibility/releases.h"
#include "tests/support/program.h"

namespace ordeal::test {
namespace {

using ::testing::AllOf;
using ::testing::AnyOf;
using ::testing::HasSubstr;
using ::testing::Not;

constexpr int kBadArguments = 254;

std::vector<std::string> lines_of(const std::string& text) {
  std::vector<std::string> lines;
  std::istringstream stream(text);
  for (std::string line; std::getline(stream, line);) lines.push_back(line);
  return lines;
}

std::vector<std::string> words_of(const std::string& line) {
  std::vector<std::string> words;
  std::istringstream stream(line);
  for (std::string word; stream >> word;) words.push_back(word);
  return words;
}

class Offered : public ::testing::TestWithParam<Release> {
 protected:
  static std::string file(const std::string& name) { return fixture(GetParam().path + ('/' + name)); }

  /// The YAML files below a folder of the release, if it has that folder.
  static std::vector<std::string> yaml_files(const std::string& folder) {
    std::vector<std::string> files;
    if (!std::filesystem::exists(file(folder))) return files;
    for (const auto& entry : std::filesystem::recursive_directory_iterator(file(folder))) {
      if (entry.path().extension() == ".yaml") files.push_back(entry.path());
    }
    return files;
  }

  /// The names of all plans, such as "plants/R5". Those that begin with "every-" were not shipped.
  static std::vector<std::string> plan_names() {
    std::vector<std::string> names;
    for (const std::filesystem::path plan : yaml_files("plans"))
      names.push_back(plan.lexically_relative(file("plans")).replace_extension());
    EXPECT_EQ(names.size(), GetParam().plans);
    return names;
  }
  static std::string plan_file(const std::string& name) { return file("plans/" + name + ".yaml"); }
};

// A flag that nobody knows ends each command before it does anything, and it is the only one to be refused.
TEST_P(Offered, EveryFlagIsAccepted) {
  const std::vector<std::string> commands = lines_of(read_file(file("commands.txt")));
  ASSERT_EQ(commands.size(), GetParam().commands);
  for (const std::string& line : commands) {
    std::vector<std::string> command = words_of(line);
    command.push_back("--not-a-flag");
    const Finished finished = run_program(command);
    EXPECT_EQ(finished.exit_code, kBadArguments) << line;
    EXPECT_THAT(finished.err, AnyOf(HasSubstr("The following argument was not expected: --not-a-flag\n"),
                                    HasSubstr("unknown argument '--not-a-flag'")))
        << line;
  }
  for (const char* program : {"ordeal", "ordeal-agent"})
    EXPECT_EQ(run_program({program, "--version"}).exit_code, 0) << program;
}

TEST_P(Offered, EveryNameIsListed) {
  std::map<std::string, std::string> lists;
  const std::vector<std::string> names = lines_of(read_file(file("names.txt")));
  ASSERT_EQ(names.size(), GetParam().names);
  for (const std::string& line : names) {
    const std::vector<std::string> topic_and_name = words_of(line);
    std::string& list = lists[topic_and_name[0]];
    if (list.empty()) list = '\n' + run_program({"ordeal", "list", topic_and_name[0]}).out;
    const std::string begin = '\n' + topic_and_name[1];
    EXPECT_TRUE(list.find(begin + ' ') != std::string::npos || list.find(begin + '\n') != std::string::npos)
        << line;
  }
}

TEST_P(Offered, EverySettingOfANodesFileIsAccepted) {
  std::vector<std::string> configs = yaml_files("node-configs");
  if (configs.empty()) configs.push_back(file("node-config.yaml"));
  for (const std::string& config : configs) {
    const Finished finished = run_program({"ordeal-node", "--config", config});
    EXPECT_THAT(finished.out + finished.err, HasSubstr("/dev/null/kept")) << config;
    EXPECT_EQ(finished.exit_code, 255) << finished.err;
  }
}

TEST_P(Offered, ShippedPlansAreFoundByName) {
  for (const std::string& name : plan_names()) {
    if (name.starts_with("every-")) continue;
    EXPECT_THAT(run_program({"ordeal", "run", "--plan", name, "--not-a-flag"}).err,
                HasSubstr("not expected: --not-a-flag\n"));
  }
}

// The store cannot be created, which Ordeal notices only after it has accepted the plan.
void expect_accepted(const std::string& plan, const Finished& finished) {
  const auto says = [&](const char* text) { return finished.err.find(text) != std::string::npos; };
  // This machine may lack a database or the means for a fault. "not supported on real nodes" is a refusal on
  // every machine.
  if ((finished.exit_code == 255 && says(" is missing: ")) ||
      (says("cannot be done here") && !says("not supported on real nodes")))
    return;
  EXPECT_THAT(finished.err, AllOf(HasSubstr("/dev/null/store"), Not(HasSubstr(plan)))) << plan;
  EXPECT_THAT(finished.err, HasSubstr("cannot create the directory")) << plan;
  EXPECT_EQ(finished.exit_code, kBadArguments) << plan;
}

TEST_P(Offered, RealNodesTakeEveryPlan) {
  constexpr std::size_t kAtOnce = 6;
  std::vector<std::string> plans;
  for (const std::string& name : plan_names()) {
    if (name.find("/sim/") == std::string::npos && name.find("simulated") == std::string::npos)
      plans.push_back(plan_file(name));
  }
  for (std::size_t first = 0; first < plans.size(); first += kAtOnce) {
    std::map<std::string, Program> running;
    for (std::size_t i = first; i < std::min(first + kAtOnce, plans.size()); ++i)
      running.try_emplace(plans[i], std::vector<std::string>{"ordeal", "run", "--plan", plans[i], "--store",
                                                             "/dev/null/store"});
    for (auto& [plan, program] : running) expect_accepted(plan, program.wait(std::chrono::seconds(60)));
  }
}

TEST_P(Offered, TheSimulatorRunsPlans) {
  for (const std::string& name : plan_names()) {
    const bool chosen = name.starts_with("every-") || name.starts_with("shrunk/") || name == "plants/R8";
    if (!chosen || name == "every-real-fault" || name == "every-system-key") continue;
    const Finished finished =
        run_program({"ordeal", "sim", "--plan", plan_file(name), "--seed", "1", "--no-store"});
    EXPECT_TRUE(finished.exit_code == 0 || finished.exit_code == 1) << name << '\n' << finished.err;
  }
}

INSTANTIATE_TEST_SUITE_P(Compatibility, Offered, releases(), NameByPath());

TEST(Compatibility, TheSupervisorFollowsOrders) {
  const Finished finished = run_program({"ordeal-supervisor", "--orders", fixture("0.2/orders.json")});
  EXPECT_EQ(finished.out, "hello\n") << finished.err;
}

}  // namespace
}  // namespace ordeal::test
