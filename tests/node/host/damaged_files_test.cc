// A storage that moves its damaged files aside, on a machine that dies at each file call.

#include "node/host/rocks_storage.h"
#include "tests/node/host/faulty_file_system.h"
#include "tests/node/host/recording_sink.h"

#include <fmt/format.h>
#include <gtest/gtest.h>
#include <spdlog/spdlog.h>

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
    options.directory = "/data";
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
      if (name.ends_with(".log") && content.size() > 2000) disk.flip_bit("/data/" + name, 2000, 0);
    }
    return data_in("/data");
  }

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
  for (bool died = true; died; ++call) {
    DamagedStorage node(call);
    const auto first = node.damage_log();
    node.fill();
    node.damage_log();
    died = dies_at(call, node, /*retires=*/false);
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

TEST(DamagedFiles, AUsersFileIsNeitherMovedNorDeleted) {
  for (const auto& [name, is_refused] : {std::pair("/data/20270107.log", true),
                                         {"/data/1.log", true},
                                         {"/data/2027-01-07.log", false},
                                         {"/data/OPTIONS-mine", false}}) {
    DamagedStorage node(1);
    node.damage_log();
    test::FaultyDisk::Handle file;
    ASSERT_EQ(node.disk.create(name, file), test::DiskError::kNone);
    EXPECT_EQ(node.open().ok(), !is_refused) << name;
    EXPECT_TRUE(node.disk.content(name)) << name;
  }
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

}  // namespace
}  // namespace ordeal::host
