// Which engine is chosen. Nothing here connects to one.

#include "controller/env/docker/context.h"

#include "tests/support/program.h"

#include <fmt/format.h>
#include <gmock/gmock.h>

#include <filesystem>

namespace ordeal::env::docker {
namespace {

class DockerContexts : public testing::Test {
 protected:
  DockerContexts() {
    add("1", "lab", "unix:///lab.sock");
    add("2", "other", "unix:///other.sock");
    add("3", "build", "ssh://build");
    add("4", "empty", "");
  }

  void add(const std::string& hash, const char* name, const char* host) const {
    std::filesystem::create_directories(folder.path() + "/contexts/meta/" + hash);
    static_cast<void>(folder.write(
        "contexts/meta/" + hash + "/meta.json",
        fmt::format(R"({{"Name":"{}","Metadata":{{}},"Endpoints":{{"docker":{{"Host":"{}"}}}}}})", name,
                    host)));
  }
  void configure(const char* text) const { static_cast<void>(folder.write("config.json", text)); }
  [[nodiscard]] Result<EngineChoice> choose(const char* host, const char* context) const {
    return choose_engine({host, context, folder.path()});
  }

  test::TemporaryDirectory folder;
};

TEST_F(DockerContexts, TheHostWinsOverTheVariableWhichWinsOverTheFile) {
  configure(R"({"currentContext":"lab"})");
  EXPECT_EQ(choose("", "")->socket, "/lab.sock");
  EXPECT_EQ(choose("", "")->context, "lab");
  EXPECT_EQ(choose("", "other")->socket, "/other.sock");
  EXPECT_EQ(choose("", "default")->socket, "/var/run/docker.sock");
  EXPECT_EQ(choose("unix:///own.sock", "absent")->socket, "/own.sock");
}

TEST_F(DockerContexts, AConfigurationThatNamesNoneMeansTheDefault) {
  EXPECT_EQ(choose("", "")->socket, "/var/run/docker.sock");
  for (const char* text : {"", "{", "{}", R"({"currentContext":"default"})"}) {
    configure(text);
    EXPECT_EQ(choose("", "")->socket, "/var/run/docker.sock") << text;
  }
}

TEST_F(DockerContexts, OneThatCannotBeUsedNeverFallsBackToTheDefault) {
  EXPECT_EQ(choose("", "absent").error().code, ErrorCode::kInvalidArgument);
  EXPECT_EQ(choose("", "empty").error().code, ErrorCode::kInvalidArgument);
  EXPECT_THAT(choose("", "build").error().message, testing::HasSubstr("'build' points to ssh://build"));
}

}  // namespace
}  // namespace ordeal::env::docker
