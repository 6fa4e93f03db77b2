#include "controller/systems/external/description.h"

#include "tests/paths.h"
#include "tests/support/program.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <filesystem>

namespace ordeal {
namespace {

using ::testing::ElementsAre;
using ::testing::HasSubstr;
using ::testing::StartsWith;

/// Complete, so that a test adds only what it is about.
const std::string kSmall =
    "version: 1\n"
    "name: toy\n"
    "node:\n"
    "  processes: {toy: [toy, --port, 1]}\n"
    "client: [python3, client.py]\n"
    "workloads: [register]\n";

SystemDescription read(const std::string& text) {
  auto system = parse_system(text, "system.yaml");
  EXPECT_TRUE(system.ok()) << system.error().message;
  return system.ok() ? *std::move(system) : SystemDescription();
}

std::string error_of(const std::string& text) {
  const auto system = parse_system(text, "system.yaml");
  EXPECT_FALSE(system.ok());
  return system.ok() ? "" : system.error().message;
}

std::string with(const std::string& line) {
  return kSmall + line + "\n";
}

std::string replaced(std::string text, const std::string& part, const std::string& by) {
  const std::size_t at = text.find(part);
  EXPECT_NE(at, std::string::npos) << part;
  return text.replace(at, part.size(), by);
}

std::vector<NodeWords> three_nodes() {
  return {{"n1", 1, "h1", "10.0.0.1", "/d1", "/f"},
          {"n2", 2, "h2", "10.0.0.2", "/d2", "/f"},
          {"n3", 3, "h3", "10.0.0.3", "/d3", "/f"}};
}

TEST(SystemDescription, SmallOneHasTheDefaults) {
  const SystemDescription system = read(kSmall);
  EXPECT_EQ(system.name, "toy");
  EXPECT_EQ(system.nodes, 3u);
  EXPECT_EQ(system.stop, "TERM");
  ASSERT_EQ(system.processes.size(), 1u);
  EXPECT_EQ(system.processes[0].name, "toy");
  EXPECT_THAT(system.processes[0].command, ElementsAre("toy", "--port", "1"));
  EXPECT_EQ(system.workloads.at("register"), "");
}

TEST(SystemDescription, ListsAreMadeOfEveryNodeInOrder) {
  const SystemDescription system =
      read(with("lists: {members: {each: \"{{name}}=http://{{host}}:1\", between: \",\"}}"));
  const Words words = words_at(system, three_nodes(), 1, {});
  EXPECT_EQ(fill_in("{{members}}", words), "n1=http://h1:1,n2=http://h2:1,n3=http://h3:1");
  EXPECT_EQ(fill_in("{{name}} {{id}} {{host}} {{ip}} {{first}} {{data}} {{folder}}", words),
            "n2 2 h2 10.0.0.2 h1 /d2 /f");
}

TEST(SystemDescription, SingleBracesStay) {
  EXPECT_EQ(fill_in("{a: {{name}}} }} {{", {{"name", "n1"}}), "{a: n1} }} {{");
}

TEST(SystemDescription, FirstValueOfAnOptionIsTheDefault) {
  const SystemDescription system = read(with("options: {reads: [strict, stale], port: 80}"));
  EXPECT_EQ(words_at(system, three_nodes(), 0, {}).at("reads"), "strict");
  EXPECT_EQ(words_at(system, three_nodes(), 0, {{"reads", "stale"}}).at("reads"), "stale");
  EXPECT_TRUE(check_options(system, {{"reads", "stale"}, {"port", "81"}}).ok());
  EXPECT_THAT(check_options(system, {{"reads", "odd"}}).error().message, HasSubstr("allowed: strict, stale"));
  EXPECT_THAT(check_options(system, {{"raeds", "stale"}}).error().message,
              HasSubstr("no option 'raeds'; there are port, reads"));
}

TEST(SystemDescription, ErrorsSayTheLineAndWhatIsAllowed) {
  EXPECT_THAT(error_of(with("colour: red")), AllOf(StartsWith("system.yaml:7: "), HasSubstr("colour")));
  EXPECT_THAT(error_of(with("nodes: 12")),
              AllOf(StartsWith("system.yaml:7: "), HasSubstr("allowed: 1 to 9")));
  EXPECT_THAT(error_of(with("lists: {all: {between: \",\"}}")),
              AllOf(StartsWith("system.yaml:7: "), HasSubstr("lacks 'each'")));
  EXPECT_THAT(error_of(replaced(kSmall, "--port", "\"{{prot}}\"")),
              AllOf(StartsWith("system.yaml:4: "), HasSubstr("'{{prot}}' is no word here; there are "),
                    HasSubstr("folder")));
  EXPECT_THAT(error_of(replaced(kSmall, "[register]", "[regster]")),
              AllOf(StartsWith("system.yaml:6: "), HasSubstr("'regster'"), HasSubstr("register")));
  EXPECT_THAT(error_of(replaced(kSmall, "[register]", "{register: linear}")),
              AllOf(StartsWith("system.yaml:6: "), HasSubstr("linearizable")));
  EXPECT_THAT(error_of(replaced(kSmall, "version: 1", "version: 2")),
              AllOf(StartsWith("system.yaml:1: "), HasSubstr("must be 1")));
  EXPECT_THAT(error_of(replaced(kSmall, "client: [python3, client.py]\n", "")),
              HasSubstr("client is missing"));
  EXPECT_THAT(error_of("- 1"), HasSubstr("must be one map"));
  EXPECT_THAT(error_of("a: ["), StartsWith("system.yaml:"));
}

TEST(SystemDescription, WordsHaveOneMeaning) {
  EXPECT_THAT(error_of(with("options: {host: [a, b]}")), HasSubstr("has the name of another word"));
  EXPECT_THAT(error_of(with("options: {a: 1}\nlists: {a: {each: b}}")),
              HasSubstr("has the name of another word"));
}

TEST(SystemDescription, ThoseThatComeWithOrdealAreRead) {
  int found = 0;
  for (const auto& entry : std::filesystem::directory_iterator(ORDEAL_SOURCE_DIR "/systems")) {
    const std::string file = entry.path() / "system.yaml";
    const auto system = parse_system(test::read_file(file), file);
    EXPECT_TRUE(system.ok()) << system.error().message;
    ++found;
  }
  EXPECT_GE(found, 4);
}

}  // namespace
}  // namespace ordeal
