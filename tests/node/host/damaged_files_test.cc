// A storage that moves its damaged files aside, on a machine that dies at each file call. It shares its
// folder with a user's files.

#include "node/host/rocks_storage.h"
#include "tests/node/host/faulty_file_system.h"
#include "tests/node/host/recording_sink.h"

#include <fmt/format.h>
#include <gtest/gtest.h>
#include <spdlog/spdlog.h>

#include <array>
#include <map>

namespace ordeal::host {
namespace {

using test::DiskFault;

class DamagedStorage {
 public:
  explicit DamagedStorage(std::uint64_t seed) : disk(Rng(seed)) {
    spdlog::set_level(spdlog::level::off);
    fill();
  }

  [[nodiscard]] Result<std::unique_ptr<Storage>> open(const std::string& identity = "test/n1") {
    RocksOptions options;
    options.directory = directory;
    options.identity = identity;
    options.file_system = test::make_faulty_file_system(disk);
    options.free_bytes = [](const std::string& /*directory*/) { return UINT64_MAX; };
    options.repairs = true;
    return open_rocks_storage(options);
  }

  void fill() {
    const auto storage = open().value();
    RecordingSink sink;
    storage->start(sink);
    for (Ticket ticket(1); ticket <= Ticket(5); ++ticket) {
      Batch batch;
      batch.put(Space::kLog, "key", Bytes(1000, 'v'));
      storage->write(ticket, std::move(batch));
      storage->flush();
      ASSERT_TRUE(sink.settle_until(*storage, [&](RecordingSink& seen) { return seen.durable >= ticket; }));
    }
    storage->stop();
  }

  /// The log files and the tables of a folder, by name.
  [[nodiscard]] std::map<std::string, Bytes> data_in(const std::string& folder) {
    std::vector<std::string> names;
    std::map<std::string, Bytes> files;
    if (disk.list(folder, names) != test::DiskError::kNone) return files;
    for (const std::string& name : names) {
      if (name.ends_with(".log") || name.ends_with(".sst"))
        files[name] = *disk.content(fmt::format("{}/{}", folder, name));
    }
    return files;
  }

  /// Returns the files as they are then.
  std::map<std::string, Bytes> damage_log() {
    for (const auto& [name, content] : data_in("/data")) {
      const bool is_log = name.ends_with(".log") && content.contains(Bytes(1000, 'v'));
      if (is_log && name != "270107.log") disk.flip_bit("/data/" + name, 2000, 0);
    }
    return data_in("/data");
  }

  /// Damages the node, and takes it through a whole repair.
  void repair() {
    fill();
    damage_log();
    const auto storage = open().value();
    EXPECT_TRUE(storage->replaces_damaged());
    storage->retire_damaged();
  }

  void put_file(const std::string& path, const Bytes& content) {
    test::FaultyDisk::Handle file;
    ASSERT_EQ(disk.create(path, file), test::DiskError::kNone);
    ASSERT_EQ(disk.append(file, content), test::DiskError::kNone);
  }

  /// Makes the folder one that an earlier release has written.
  void forget_marks() {
    static_cast<void>(disk.remove("/data/ordeal-files"));  // Ignored: they are gone either way.
    ASSERT_EQ(disk.sync_directory("/data"), test::DiskError::kNone);
  }

  std::string directory = "/data";
  test::FaultyDisk disk;
};

bool is_emptied(const Storage& storage) {
  return !storage.view().get(Space::kLog, "key").value().has_value();
}

/// The parameter says whether the power fails, or only the process dies.
class DeathDuringRepair : public ::testing::TestWithParam<bool> {
 protected:
  /// False: the work was done before that call.
  static bool dies_at(std::uint64_t call, DamagedStorage& node, bool retires) {
    node.disk.plan({.kind = DiskFault::Kind::kDie, .at = call});
    if (const auto storage = node.open(); storage.ok() && retires) (*storage)->retire_damaged();
    const bool died = node.disk.dead();
    node.disk.forget_deaths();
    if (GetParam()) {
      node.disk.lose_power();
    } else {
      node.disk.kill();
    }
    return died;
  }
};

TEST_P(DeathDuringRepair, LeavesTheWholeCopyAndAnEmptyStore) {
  std::uint64_t call = 0;
  for (bool died = true; died; ++call) {
    DamagedStorage node(call);
    const auto files = node.damage_log();
    died = dies_at(call, node, /*retires=*/true);
    const auto storage = node.open();
    ASSERT_TRUE(storage.ok()) << "call " << call << ": " << storage.error().message;
    EXPECT_TRUE(is_emptied(**storage)) << "call " << call;
    const bool is_retired = node.disk.is_directory("/data/damaged.old");
    EXPECT_TRUE(is_retired || (*storage)->replaces_damaged()) << "call " << call;
    EXPECT_EQ(node.data_in(is_retired ? "/data/damaged.old" : "/data/damaged"), files) << "call " << call;
  }
  EXPECT_GT(call, 20U);
}

TEST_P(DeathDuringRepair, KeepsTheFirstCopyWhenThereIsMoreDamage) {
  std::uint64_t call = 0;
  bool was_moving = false;
  for (bool died = true; died; ++call) {
    DamagedStorage node(call);
    const auto first = node.damage_log();
    node.fill();
    node.damage_log();
    died = dies_at(call, node, /*retires=*/false);
    // The test above covers the calls after the move.
    const bool is_moving = node.disk.is_directory("/data/damaged.moving");
    if (was_moving && node.disk.content("/data/IDENTITY") && !is_moving) died = false;
    was_moving = was_moving || (is_moving && !node.disk.content("/data/IDENTITY"));
    const auto storage = node.open();
    ASSERT_TRUE(storage.ok()) << "call " << call << ": " << storage.error().message;
    EXPECT_TRUE(is_emptied(**storage) && (*storage)->replaces_damaged()) << "call " << call;
    EXPECT_EQ(node.data_in("/data/damaged"), first) << "call " << call;
  }
  EXPECT_GT(call, 20U);
}

INSTANTIATE_TEST_SUITE_P(KillAndPowerLoss, DeathDuringRepair, ::testing::Bool());

TEST(DamagedFiles, AFailedReadMovesNothing) {
  std::uint64_t read = 0;
  for (bool failed = true; failed; ++read) {
    DamagedStorage node(read);
    node.disk.plan({.kind = DiskFault::Kind::kReadFails, .at = read});
    failed = !node.open().ok();
    EXPECT_FALSE(node.disk.is_directory("/data/damaged")) << "read " << read;
    if (failed) {
      EXPECT_FALSE(is_emptied(*node.open().value())) << "read " << read;
    }
  }
  EXPECT_GT(read, 3U);
}

TEST(DamagedFiles, TheFolderOfAnotherNodeIsLeftAlone) {
  DamagedStorage node(1);
  // Only the marker file shows this loss.
  for (const auto& [name, content] : node.data_in("/data")) {
    test::FaultyDisk::Handle file;
    ASSERT_EQ(node.disk.open("/data/" + name, file), test::DiskError::kNone);
    ASSERT_EQ(node.disk.truncate(file, content.size() / 2), test::DiskError::kNone);
  }
  EXPECT_EQ(node.open("test/n2").error().code, ErrorCode::kInvalidArgument);
  EXPECT_FALSE(node.disk.is_directory("/data/damaged"));
  EXPECT_TRUE(node.open().value()->replaces_damaged());
}

/// RocksDB would replay, delete or overwrite most of these.
constexpr std::array kUsersNames = {"270107.log", "20270107.log",    "1.log",          "000001.log",
                                    "000123.sst", "000002.blob",     "000003.ldb",     "LOG",
                                    "LOG.old.1",  "MANIFEST-000002", "OPTIONS-000001", "000099.dbtmp",
                                    "old.trash",  "notes.txt"};

void expect_users_files(DamagedStorage& node, const Bytes& content) {
  for (const char* name : kUsersNames)
    EXPECT_EQ(node.disk.content(fmt::format("/data/{}", name)), content) << name;
}

/// The parameter says whether an earlier release wrote the folder.
class UsersFiles : public ::testing::TestWithParam<bool> {
 protected:
  void SetUp() override {
    node_.fill();  // Now there are tables too.
    if (GetParam()) node_.forget_marks();
  }
  DamagedStorage node_{1};
};

TEST_P(UsersFiles, AreNotDamageAndSurviveRepairs) {
  const Bytes content(40'000, 'u');
  for (const char* name : kUsersNames) node_.put_file(fmt::format("/data/{}", name), content);
  const auto is_whole = [](const auto& storage) { return storage.ok() && !is_emptied(**storage); };
  ASSERT_TRUE(is_whole(node_.open()));
  expect_users_files(node_, content);
  for (int repairs = 0; repairs < 2; ++repairs) node_.repair();
  expect_users_files(node_, content);
}

TEST_P(UsersFiles, MayBeEmpty) {
  node_.put_file("/data/270107.log", "");
  node_.put_file("/data/000001.log", "");
  node_.fill();
  node_.fill();
  EXPECT_TRUE(node_.disk.content("/data/270107.log") && node_.disk.content("/data/000001.log"));
}

TEST_P(UsersFiles, MayBeTablesOfAnotherDatabase) {
  DamagedStorage other(2);
  for (int life = 0; life < 6; ++life) other.fill();
  auto tables = other.data_in("/data");
  std::erase_if(tables, [](const auto& file) { return !file.first.ends_with(".sst"); });
  const auto& [name, content] = *tables.rbegin();
  node_.put_file("/data/" + name, content);
  node_.fill();
  EXPECT_EQ(node_.disk.content("/data/" + name), content);
}

TEST_P(UsersFiles, AreRenamedWhenTheDatabaseNeedsTheirName) {
  std::vector<std::string> paths;
  for (int number = 1; number < 40; ++number) {
    for (const char* ending : {"log", "sst"}) {
      const std::string path = fmt::format("/data/{:06}.{}", number, ending);
      if (node_.disk.content(path)) continue;
      node_.put_file(path, path);
      paths.push_back(path);
    }
  }
  EXPECT_FALSE(is_emptied(*node_.open().value()));
  EXPECT_FALSE(is_emptied(*node_.open().value()));
  for (const std::string& path : paths)
    EXPECT_TRUE(node_.disk.content(path) == path || node_.disk.content(path + ".kept-1") == path) << path;
}

TEST_P(UsersFiles, MayLieInFoldersWithTheNamesOfARepair) {
  for (const std::string folder : {"/data/damaged", "/data/damaged.moving", "/data/damaged.old"}) {
    ASSERT_EQ(node_.disk.make_directory(folder), test::DiskError::kNone);
    node_.put_file(folder + "/000001.log", "mine");
  }
  ASSERT_FALSE(node_.open().value()->replaces_damaged());
  node_.repair();
  for (const char* folder : {"damaged", "damaged.moving", "damaged.old"})
    EXPECT_EQ(node_.disk.content(fmt::format("/data/{}.kept-1/000001.log", folder)), "mine") << folder;
}

INSTANTIATE_TEST_SUITE_P(NewAndOldFolders, UsersFiles, ::testing::Bool());

TEST(DamagedFiles, AUsersCopyOfALogFileIsNotReplayed) {
  DamagedStorage node(1);
  const Bytes log = node.data_in("/data").begin()->second;
  node.put_file("/data/270107.log", log);
  EXPECT_FALSE(is_emptied(*node.open().value()));
  node.repair();
  EXPECT_EQ(node.disk.content("/data/270107.log"), log);
}

TEST(DamagedFiles, AUsersFileInTheOldCopySurvivesTheNextRepair) {
  DamagedStorage node(1);
  node.repair();
  node.put_file("/data/damaged.old/notes.txt", "mine");
  node.repair();
  std::vector<std::string> left;
  EXPECT_EQ(node.disk.list("/data/damaged.old.kept-1", left), test::DiskError::kNone);
  EXPECT_EQ(left, std::vector<std::string>{"notes.txt"});
}

TEST(DamagedFiles, AFirstStartKeepsFilesWithTheFixedNames) {
  DamagedStorage node(1);
  node.directory = "/new";
  ASSERT_EQ(node.disk.make_directory("/new"), test::DiskError::kNone);
  const std::array paths = {"/new/CURRENT", "/new/IDENTITY", "/new/DURABLE"};
  for (const char* path : paths) node.put_file(path, "mine");
  EXPECT_FALSE(node.open().value()->replaces_damaged());
  for (const std::string path : paths) EXPECT_EQ(node.disk.content(path + ".kept-1"), "mine") << path;
}

using DeathDuringUpgrade = DeathDuringRepair;
INSTANTIATE_TEST_SUITE_P(KillAndPowerLoss, DeathDuringUpgrade, ::testing::Bool());

TEST_P(DeathDuringUpgrade, LosesNothing) {
  bool died = true;
  for (std::uint64_t call = 0; died && call < 16; ++call) {
    DamagedStorage node(call);
    node.forget_marks();
    died = dies_at(call, node, /*retires=*/false);
    EXPECT_FALSE(is_emptied(*node.open().value())) << "call " << call;
  }
}

}  // namespace
}  // namespace ordeal::host
