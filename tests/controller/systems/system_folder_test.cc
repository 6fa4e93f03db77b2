// What the store keeps of a system's folder, and of its secrets.

#include "controller/systems/external/system_folder.h"
#include "common/byte_text.h"

#include "tests/support/program.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <filesystem>

namespace ordeal::env {
namespace {

namespace fs = std::filesystem;

Secrets secret_of(const std::string& value) {
  Secrets secrets;
  secrets.add("password", value);
  return secrets;
}

TEST(Secrets, AreMaskedInTheirUsualSpellings) {
  const Secrets secrets = secret_of(R"(p@ss "word")");
  for (const char* spelling :
       {R"(p@ss "word")", R"(p@ss \"word\")", "p%40ss%20%22word%22", "cEBzcyAid29yZCI"})
    EXPECT_EQ(secrets.mask(std::string("<") + spelling + ">"), "<***>");
  EXPECT_EQ(secret_of("first line\nsecond line").mask("    first line\n    second line"), "    ***\n    ***");
  EXPECT_EQ(secret_of("k\xc3\xa4se\xf0\x9f\xa7\x80").mask("k\\u00e4se\\ud83e\\uddc0"), "***");
  EXPECT_EQ(secret_of("abab").mask("ababab ab"), "*** ab");
}

TEST(Secrets, AreMaskedAsShellsAndServersPrintThem) {
  const Secrets secrets = secret_of("salt'n&pepper");
  for (const char* spelling : {R"(salt'\''n&pepper)", R"(salt'"'"'n&pepper)", R"(salt\'n&pepper)",
                               "salt''n&pepper", R"(salt'n\u0026pepper)"})
    EXPECT_EQ(secrets.mask(spelling), "***");
  for (const std::string user : {"admin:", "reader:", "root:"}) {
    const std::string masked = secrets.mask(to_base64(user + "salt'n&pepper\n"));
    EXPECT_NE(masked.find("***"), std::string::npos) << user;
  }
}

TEST(Secrets, AreMaskedWhereATextWasCutThroughThem) {
  const Secrets secrets = secret_of("tangerine-4711");
  EXPECT_EQ(secrets.mask("login tanger... (90 bytes)"), "login ***... (90 bytes)");
  EXPECT_EQ(secrets.mask("...ne-4711 was refused"), "...*** was refused");
  EXPECT_EQ(secrets.mask("a tangerine"), "a tangerine");
}

TEST(Secrets, NeverChangeWhatTheCheckersRead) {
  Op op;
  op.error = "mismatch";
  op.value = Value::List{1234, "1234", "append", "pin 1234"};
  for (const char* value : {"match", "append", "1234"}) secret_of(value).mask(op);
  EXPECT_EQ(op.error, "mismatch");
  EXPECT_EQ(op.value, Value(Value::List{1234, "1234", "append", "pin ***"}));
}

TEST(IgnoreRules, FollowTheSyntaxOfGitignore) {
  IgnoreRules rules;
  rules.add_patterns("# build output\r\n*.o \r\nbuild/\n/top\ndocs/**/*.pdf\n!keep.o\n!.env.example\n\n/\n");
  for (const char* file : {"a.o", "src/a.o", "top", "docs/a.pdf", "docs/x/y/a.pdf", ".env", "a/.env.local"})
    EXPECT_TRUE(rules.covers(file, false)) << file;
  for (const char* file : {"keep.o", "build", "src/top", "a.pdf", ".env.example", ".envoy", "client.py"})
    EXPECT_FALSE(rules.covers(file, false)) << file;
  EXPECT_TRUE(rules.covers("src/build", true));
  EXPECT_TRUE(rules.covers(".git", true));
}

TEST(IgnoreRules, AreReadAsWindowsSavesThem) {
  using std::string_literals::operator""s;
  for (const std::string& text : {"\xef\xbb\xbfx\r\n"s, "\xff\xfex\0\r\0\n\0"s}) {
    const test::TemporaryDirectory folder;
    static_cast<void>(folder.write(".ordealignore", text));
    EXPECT_TRUE(IgnoreRules::of_folder(folder.path())->covers("x", false));
  }
}

TEST(SystemFolder, KeepsLinksUsable) {
  const test::TemporaryDirectory top;
  const fs::path from = top.path() + "/from";
  const fs::path to = top.path() + "/to";
  fs::create_directories(from / "src");
  static_cast<void>(top.write("from/src/client.py", "inside"));
  fs::create_symlink(from / "src", from / "lib");
  fs::create_symlink(".", from / "cycle");
  fs::create_symlink("nowhere", from / ".#client.py");
  fs::create_symlink("itself", from / "itself");
  fs::create_symlink(top.write("outside", "outside"), from / "shared");
  const Status copied = copy_system_folder(from, to);
  ASSERT_TRUE(copied.ok()) << copied.error().message;
  fs::remove_all(from);
  fs::remove(top.path() + "/outside");
  EXPECT_EQ(test::read_file(to / "cycle/lib/client.py"), "inside");
  EXPECT_EQ(test::read_file(to / "shared"), "outside");
}

TEST(SystemFolder, StoresNoPrivateFileAndNoSecret) {
  const test::TemporaryDirectory from;
  const test::TemporaryDirectory to;
  fs::create_symlink(from.write(".env", "TOKEN=1"), from.path() + "/settings");
  // The secret lies across the end of the first block that is read.
  const std::string padding(1024 * 1024 - 3, 'x');
  fs::permissions(from.write("start.sh", padding + "tangerine\nend"), fs::perms::owner_all);
  const IgnoreRules rules;
  const Secrets secrets = secret_of("tangerine");
  ASSERT_TRUE(copy_system_folder(from.path(), to.path(), {&rules, &secrets}).ok());
  EXPECT_FALSE(fs::exists(to.path() + "/.env"));
  EXPECT_FALSE(fs::exists(to.path() + "/settings"));
  EXPECT_TRUE(test::read_file(to.path() + "/start.sh") == padding + "***\nend");
  EXPECT_EQ(fs::status(to.path() + "/start.sh").permissions(), fs::perms::owner_all);
}

}  // namespace
}  // namespace ordeal::env
