// Which files of a system's folder an export takes for private, and which of their values it masks.

#include "tools/reproduce/private_files.h"

#include "tests/support/program.h"
#include "tools/reproduce/learn_secrets.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace ordeal::reproduce {
namespace {

namespace fs = std::filesystem;

using ::testing::ElementsAre;
using ::testing::HasSubstr;
using ::testing::Not;

constexpr const char* kDescription = R"(version: 1
name: shop
node: {processes: {server: [python3, "{{folder}}/server.py"]}}
client: [python3, client.py]
workloads: {register: linearizable}
)";

/// It has a system's own folder `shop`, and a run whose copy of that folder is `run/system`.
class ExportedFiles : public ::testing::Test {
 protected:
  ExportedFiles() {
    run_.directory = root_ / "run";
    run_.plan.system.folder = "system";
    write_both("system.yaml", kDescription);
    write_both("server.py", "import wire\nopen('users.csv')\nopen('motd.txt')\n");
    write_both("client.py", "print('ready')\n");
  }

  void write(const fs::path& path, const std::string& text) const {
    fs::create_directories((root_ / path).parent_path());
    static_cast<void>(folder_.write(path, text));
  }
  void write_both(const fs::path& path, const std::string& text) const {
    write("shop" / path, text);
    write("run/system" / path, text);
  }

  [[nodiscard]] Result<PrivateFiles> list(std::set<Private> with = {}) const {
    return PrivateFiles::of_run(run_, root_ / "shop", root_ / "shop/draft", std::move(with));
  }
  /// Returns the word of `--with`, or else "public" or "unlisted".
  [[nodiscard]] std::string kind_at(const fs::path& place, std::set<Private> with = {}) const {
    const PrivateFiles files = list(std::move(with)).value();
    if (!files.all().contains(place)) return "unlisted";
    const std::optional<Private> kind = files.all().at(place).kind;
    return kind ? std::string(to_text(*kind)) : "public";
  }

  const test::TemporaryDirectory folder_;
  const fs::path root_ = folder_.path();
  FailedRun run_;
};

TEST_F(ExportedFiles, ArePublicOnlyIfTheyStartTheNodesOrTheClient) {
  write_both("wire.py", "PORT = 1\n");
  write_both("old/server.py", "PORT = 2\n");
  write_both("plans.txt", "our next product\n");
  for (const char* place : {"system/system.yaml", "system/server.py", "system/client.py", "system/wire.py"})
    EXPECT_EQ(kind_at(place), "public") << place;
  EXPECT_EQ(kind_at("system/old/server.py"), "files");
  EXPECT_EQ(kind_at("system/plans.txt"), "files");
  EXPECT_FALSE(list().value().is_shipped());
}

TEST_F(ExportedFiles, ThatAProgramOnlyMentionsStayPrivate) {
  write_both("users.csv", "name, city\nAda, London\n");
  write_both("motd.txt", "good morning\n");
  write_both("plans.txt", "our next product\n");
  EXPECT_EQ(kind_at("system/users.csv"), "rows");
  EXPECT_EQ(kind_at("system/motd.txt"), "files");
  const PrivateFiles files = list().value();
  EXPECT_FALSE(files.all().at("system/motd.txt").is_unrelated());
  EXPECT_TRUE(files.all().at("system/plans.txt").is_unrelated());
}

TEST_F(ExportedFiles, AreIncludedOnlyWithTheirOwnKind) {
  write_both("shop.sqlite", "some rows");
  write("shop/.env", "MODE=test\n");
  const PrivateFiles files = list({Private::kEnv}).value();
  EXPECT_FALSE(files.is_left_out(files.all().at("system/.env")));
  EXPECT_FALSE(files.is_left_out(files.all().at("system/server.py")));
  EXPECT_TRUE(files.is_left_out(files.all().at("system/shop.sqlite")));
}

TEST_F(ExportedFiles, ComeFromTheRunsCopyUnlessTheStoreLeavesThemOut) {
  write("shop/.env", "MODE=test\n");
  write("shop/later.py", "PORT = 3\n");
  write("shop/draft/.env", "MODE=test\n");
  EXPECT_EQ(list().value().all().at("system/server.py").from, root_ / "run/system/server.py");
  EXPECT_EQ(kind_at("system/.env"), "env");
  EXPECT_EQ(kind_at("system/later.py"), "unlisted");
  EXPECT_EQ(kind_at("system/draft/.env"), "unlisted");
}

TEST_F(ExportedFiles, HaveTheSavedDataOnlyOnRequest) {
  write("run/saved-data/n1/wal", "some entries");
  EXPECT_EQ(kind_at("saved-data/n1/wal"), "unlisted");
  EXPECT_EQ(kind_at("saved-data/n1/wal", {Private::kData}), "data");
}

TEST_F(ExportedFiles, DoNotFollowALinkToAFolder) {
  write("elsewhere/server.py", "PORT = 4\n");
  fs::create_directory_symlink(root_ / "elsewhere", root_ / "run/system/linked");
  EXPECT_EQ(kind_at("system/linked/server.py"), "unlisted");
  EXPECT_THAT(list().value().linked_folders(), ElementsAre("system/linked"));
}

TEST_F(ExportedFiles, OfAnApplicationMoveIntoTheSystemsFolder) {
  write_both("system.yaml",
             "version: 1\nname: shop\nmanifests: ../project/web.yaml\nentry: web\noptions: {port: 80}\n");
  write("project/web.yaml",
        "kind: Deployment\nmetadata: {name: web}\n"
        "spec: {template: {spec: {containers: [{name: web, image: web}]}}}\n");
  write("project/.gitignore", "out/\n");
  write("project/out/web.js", "let port = 80;\n");
  EXPECT_EQ(kind_at("system/application/web.yaml"), "application");
  EXPECT_EQ(kind_at("system/application/out/web.js"), "unlisted");
  EXPECT_THAT(list().value().moved_paths(),
              ElementsAre(::testing::Pair("../project/web.yaml", "application/web.yaml")));
}

TEST_F(ExportedFiles, AreRefusedWithoutTheFolderThatHasTheSecrets) {
  fs::remove_all(root_ / "shop");
  EXPECT_THAT(list().error().message, HasSubstr("Name it with --system"));
}

TEST_F(ExportedFiles, ThatAreLeftOutHaveTheirValuesMaskedElsewhere) {
  write("shop/.env", "GREETING=quince0815\n");
  PrivateFiles without = list().value();
  EXPECT_THAT(learn_secrets(run_, {}, "", without).clean("got quince0815"), Not(HasSubstr("quince0815")));
  PrivateFiles with = list({Private::kEnv}).value();
  EXPECT_EQ(learn_secrets(run_, {}, "", with).clean("got quince0815"), "got quince0815");
}

TEST_F(ExportedFiles, NeverHaveTheFileOfASecretOption) {
  write_both("system.yaml", std::string(kDescription) + "options: {key: {secret: true, file: key.env}}\n");
  write("shop/key.env", "quince0815\n");
  PrivateFiles files = list({Private::kEnv}).value();
  ASSERT_TRUE(files.all().contains("system/key.env"));
  EXPECT_THAT(learn_secrets(run_, {}, "", files).clean("got quince0815"), Not(HasSubstr("quince0815")));
  EXPECT_FALSE(files.all().contains("system/key.env"));
}

}  // namespace
}  // namespace ordeal::reproduce
