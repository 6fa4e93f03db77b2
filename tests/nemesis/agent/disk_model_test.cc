// The rules of docs/reference/disk-model.md, in both directions: what may be lost sometimes is, and the rest
// never is.

#include "os/clocks.h"
#include "os/files.h"
#include "tests/nemesis/agent/filtered_calls.h"

#include <fcntl.h>
#include <sys/mman.h>
#include <sys/wait.h>

#include <fstream>
#include <span>

namespace ordeal::agent {
namespace {

/// Null heals it.
void set_disk_fault(FileCallListener& listener, const char* effect) {
  std::vector<WantedFault> faults(effect == nullptr ? 0 : 1);
  for (WantedFault& fault : faults) {
    fault.body.members[effect] = true;
    fault.deadline = os::monotonic_now() + seconds(3600);
  }
  listener.set_faults(faults);
}

/// Random calls on one file of several blocks, beside a model of each byte.
class RangeProgram {
 public:
  enum class State : std::uint8_t { kSynced, kDirty, kPassedOver, kDropped, kRewritten, kRescued };
  struct Byte {
    char live = 0;
    char disk = 0;
    State state = State::kSynced;
  };
  static constexpr std::size_t kFirstSize = 3 * kBlockBytes;
  using SetFault = std::function<void(const char*)>;

  RangeProgram(const std::string& path, std::uint64_t seed)
      : rng_(seed), file_(open(path.c_str(), O_RDWR | O_CREAT | O_TRUNC, 0644)), is_mapped_(seed % 3 == 0) {
    EXPECT_EQ(::write(file_.get(), std::string(kFirstSize, 'o').data(), kFirstSize), kFirstSize);
  }

  void run(const SetFault& set_fault) {
    for (std::uint64_t steps = 2 + rng_.below(12); steps > 0; --steps) {
      const std::uint64_t choice = rng_.below(8);
      if (choice < 5) write(choice == 0 ? RWF_DSYNC : 0);
      if (choice == 5 && fdatasync(file_.get()) == 0) sync(0, bytes.size());
      if (choice > 5) is_mapped_ ? store_and_sync() : fail_sync(set_fault);
    }
  }

  std::vector<Byte> bytes = std::vector(kFirstSize, Byte{'o', 'o'});
  std::size_t synced_size = kFirstSize;

 private:
  void change(std::size_t at, char to) {
    Byte& byte = bytes[at];
    byte = {to, byte.disk, byte.state == State::kDropped ? State::kRewritten : State::kDirty};
  }

  void sync(std::size_t from, std::size_t to) {
    for (std::size_t at = 0; at < bytes.size(); ++at) {
      Byte& byte = bytes[at];
      if (at / kBlockBytes < from / kBlockBytes || at / kBlockBytes > (to - 1) / kBlockBytes) {
        if (byte.state == State::kDirty) byte.state = State::kPassedOver;
        continue;
      }
      synced_size = std::max(synced_size, at + 1);
      if (byte.state != State::kDropped)
        byte = {byte.live, byte.live, byte.state == State::kRewritten ? State::kRescued : State::kSynced};
    }
  }

  void write(int flags) {
    std::string data(1 + rng_.below(5000), static_cast<char>(1 + rng_.below(255)));
    const std::size_t from = rng_.chance(1, 3) ? bytes.size() : rng_.below(bytes.size());
    const iovec part{data.data(), data.size()};
    ASSERT_EQ(pwritev2(file_.get(), &part, 1, static_cast<off_t>(from), flags), std::ssize(data));
    bytes.resize(std::max(bytes.size(), from + data.size()));
    for (std::size_t i = 0; i < data.size(); ++i) change(from + i, data[i]);
    if (flags != 0) sync(from, from + data.size());
  }

  void store_and_sync() {
    const auto page = static_cast<std::size_t>(sysconf(_SC_PAGESIZE));
    const std::size_t first = rng_.below(bytes.size()) / page * page;
    const std::size_t size = bytes.size() - first;
    char* const memory = static_cast<char*>(
        mmap(nullptr, size, PROT_READ | PROT_WRITE, MAP_SHARED, file_.get(), static_cast<off_t>(first)));
    const std::size_t at = rng_.below(size);
    change(first + at, ++memory[at]);
    const std::size_t synced = rng_.below(size) / page * page;
    EXPECT_EQ(msync(memory + synced, 1, MS_SYNC), 0);
    sync(first + synced, first + synced + page);
    munmap(memory, size);
  }

  void fail_sync(const SetFault& set_fault) {
    set_fault("sync_fails");
    EXPECT_EQ(fsync(file_.get()), -1);
    set_fault(nullptr);
    for (Byte& byte : bytes) {
      if (byte.state != State::kSynced && byte.state != State::kRescued) byte.state = State::kDropped;
    }
  }

  Rng rng_;
  os::Fd file_;
  bool is_mapped_;
};

class DiskModel : public FilteredCalls {
 protected:
  /// An empty data folder, with a synced file `log`.
  os::Fd begin_with(const std::string& content, int flags = 0) {
    std::filesystem::remove_all(data_);
    std::filesystem::create_directory(data_);
    std::ofstream(log()) << content;
    return os::Fd(open(log().c_str(), O_RDWR | flags));
  }
  [[nodiscard]] std::string log() const { return data_ + "/log"; }
  [[nodiscard]] std::string left() const { return *os::read_file(log()); }
  void set_fault(const char* effect) {
    unfiltered([&] { set_disk_fault(*listener_, effect); });
  }
};

TEST_F(DiskModel, ASyncSavesItsOwnBlocksButNoBytesWhoseSyncHasFailed) {
  using enum RangeProgram::State;
  for (const PowerShape shape : {PowerShape::kPlain, PowerShape::kTorn, PowerShape::kStrict}) {
    std::set<RangeProgram::State> lost;
    std::set<RangeProgram::State> kept;
    for (std::uint64_t seed = 1; seed <= seeds(); ++seed) {
      begin_with("");
      RangeProgram program(log(), seed);
      lose_after([&] { program.run([&](const char* effect) { set_fault(effect); }); }, shape, seed);
      const std::string content = left();
      const bool tears = shape == PowerShape::kTorn;
      ASSERT_GE(content.size(), program.synced_size) << "seed " << seed;
      ASSERT_LE(content.size(), tears ? program.bytes.size() : program.synced_size) << "seed " << seed;
      for (std::size_t at = 0; at < content.size(); ++at) {
        const auto [live, disk, state] = program.bytes[at];
        if (content[at] != disk && (!tears || state == kDropped || content[at] != live))
          FAIL() << "seed " << seed << ", byte " << at;
        if (at % 64 == 0) (content[at] == live ? kept : lost).insert(state);
      }
    }
    EXPECT_EQ(lost, (std::set{kDirty, kPassedOver, kDropped, kRewritten}));
    EXPECT_TRUE(kept.contains(kRescued));
  }
}

TEST_F(DiskModel, TheRestartThatReadsTheDiskLosesOnlyTheBytesOfFailedSyncs) {
  const auto is_dropped = [](const RangeProgram::Byte& byte) {
    return byte.state == RangeProgram::State::kDropped;
  };
  for (std::uint64_t seed = 1; seed <= seeds() / 3; ++seed) {
    begin_with("");
    RangeProgram program(log(), seed);
    std::string content;
    const auto calls = [&] {
      program.run([&](const char* effect) { set_fault(effect); });
      unfiltered([&] {
        listener_->with_changes([](UnsyncedChanges& changes) { EXPECT_TRUE(changes.lose_dropped().ok()); });
        content = left();
      });
    };
    lose_after(calls, PowerShape::kPlain, seed);
    std::string expected;
    for (const RangeProgram::Byte& byte : program.bytes) expected += is_dropped(byte) ? byte.disk : byte.live;
    if (std::ranges::all_of(std::span(program.bytes).subspan(program.synced_size), is_dropped))
      expected.resize(program.synced_size);
    ASSERT_TRUE(content == expected) << "seed " << seed;
  }
}

TEST_F(DiskModel, ASyncKeepsItsPromiseToWhoeverGotNoError) {
  for (const bool restarts : {false, true}) {
    const os::Fd file = begin_with("old");
    const os::Fd other(open(log().c_str(), O_RDWR));
    const auto calls = [&] {
      EXPECT_EQ(write(file.get(), "new", 3), 3);
      set_fault("sync_fails");
      EXPECT_EQ(fsync(file.get()), -1);
      set_fault(nullptr);
      if (restarts) listener_->with_changes([](UnsyncedChanges& changes) { changes.node_started(); });
      EXPECT_EQ(fsync(restarts ? file.get() : other.get()), 0);
    };
    lose_after(calls, PowerShape::kStrict, 1);
    EXPECT_EQ(left(), "new");
  }
}

TEST_F(DiskModel, ASyncErrorReachesMappingsAndDurableWrites) {
  const os::Fd file = begin_with("old", O_DSYNC);
  const auto calls = [&] {
    void* const memory = mmap(nullptr, 3, PROT_WRITE, MAP_SHARED, file.get(), 0);
    set_fault("sync_fails");
    EXPECT_EQ(msync(memory, 3, MS_SYNC) == 0 ? 0 : errno, EIO);
    EXPECT_EQ(write(file.get(), "new", 3) == 3 ? 0 : errno, EIO);
    munmap(memory, 3);
  };
  lose_after(calls, PowerShape::kTorn, 1);
  EXPECT_EQ(left(), "old");
}

TEST_F(DiskModel, ADurableWriteTearsUntilItReturns) {
  const std::string fresh(64 * kSectorBytes, 'n');
  const os::Fd file = begin_with(std::string(fresh.size(), 'o'), O_DSYNC);
  const auto calls = [&] {
    unfiltered([&] { listener_->hold_next_sync(); });
    const pid_t writer = fork();
    if (writer == 0) _exit(write(file.get(), fresh.data(), fresh.size()) < 0 ? 1 : 0);
    while (left() != fresh) std::this_thread::yield();
    kill(writer, SIGKILL);
    waitpid(writer, nullptr, 0);
  };
  lose_after(calls, PowerShape::kTorn, 1);
  std::set<std::string> sectors;
  for (std::size_t at = 0; at < fresh.size(); at += kSectorBytes)
    sectors.insert(left().substr(at, kSectorBytes));
  EXPECT_EQ(sectors, (std::set{std::string(kSectorBytes, 'n'), std::string(kSectorBytes, 'o')}));
}

TEST_F(DiskModel, AShortWriteEndsInsideASectorOnlyBeyondTheOldData) {
  const os::Fd file = begin_with(std::string(2 * kBlockBytes, 'o'));
  std::set<std::string> seen;
  const auto calls = [&] {
    set_fault("cuts_writes");
    for (std::uint64_t seed = 1; seed <= seeds(); ++seed) {
      Rng rng(seed);
      const std::int64_t size = status_of(file).st_size;
      const std::int64_t from = rng.chance(1, 4) ? size : size - rng.between(0, 1500);
      const std::string data(1 + rng.below(1500), 'n');
      const std::int64_t end = from + pwrite(file.get(), data.data(), data.size(), from);
      ASSERT_GT(end, from) << "seed " << seed;
      if (end == from + std::ssize(data)) continue;
      ASSERT_TRUE(end >= size || end % kSectorBytes == 0) << "seed " << seed;
      if (end < size || end % kSectorBytes != 0) seen.insert(end < size ? "overwrite" : "append");
    }
  };
  lose_after(calls, PowerShape::kPlain, 1);
  EXPECT_EQ(seen, (std::set<std::string>{"append", "overwrite"}));
}

TEST_F(DiskModel, AStrictLossUndoesAnySubsetOfTheUnsyncedNames) {
  const auto outcomes = [&](bool syncs_between) {
    std::set<std::string> seen;
    for (std::uint64_t seed = 1; seed <= 40; ++seed) {
      begin_with("entries");
      std::ofstream(data_ + "/new") << "state";
      const auto calls = [&] {
        std::filesystem::rename(data_ + "/new", data_ + "/snapshot");
        if (syncs_between) fsync(os::Fd(open(data_.c_str(), O_RDONLY)).get());
        std::filesystem::remove(log());
      };
      lose_after(calls, PowerShape::kStrict, seed);
      std::string names;
      for (const char* name : {"/log", "/new", "/snapshot"})
        names += std::filesystem::exists(data_ + name) ? name : "";
      seen.insert(names);
    }
    return seen;
  };
  EXPECT_EQ(outcomes(false), (std::set<std::string>{"/log/new", "/log/snapshot", "/new"}));
  EXPECT_EQ(outcomes(true), (std::set<std::string>{"/log/snapshot"}));
}

TEST_F(DiskModel, FollowsALargeMappedFile) {
  constexpr std::size_t kSize = std::size_t{1} << 30U;
  const os::Fd file = begin_with(std::string(8 << 20, 'o'));
  ASSERT_EQ(ftruncate(file.get(), kSize), 0);
  const auto calls = [&] {
    char* const memory = static_cast<char*>(mmap(nullptr, kSize, PROT_WRITE, MAP_SHARED, file.get(), 0));
    memory[6 << 20] = memory[kSize / 2] = memory[kSize - 1] = 'n';
    EXPECT_EQ(msync(memory + kSize / 2, 1, MS_SYNC), 0);
    munmap(memory, kSize);
  };
  EXPECT_EQ(lose_after(calls, PowerShape::kPlain, 1).lost_bytes, 2U);
  EXPECT_EQ(read_padded(file, 6 << 20, 1) + read_padded(file, kSize / 2, 1), "on");
}

TEST_F(DiskModel, FollowsAFileThatGetsItsNameLast) {
  begin_with("");
  const auto calls = [&] {
    const os::Fd file(open(data_.c_str(), O_TMPFILE | O_WRONLY, 0644));
    EXPECT_EQ(write(file.get(), "synced", 6), 6);
    EXPECT_EQ(fsync(file.get()), 0);
    EXPECT_EQ(write(file.get(), "not", 3), 3);
    EXPECT_EQ(linkat(AT_FDCWD, own_path(file).c_str(), AT_FDCWD, (data_ + "/new").c_str(), AT_SYMLINK_FOLLOW),
              0);
  };
  EXPECT_EQ(lose_after(calls, PowerShape::kPlain, 1).files,
            std::vector<std::string>{"new kept 0 of 3 appended bytes"});
  EXPECT_EQ(*os::read_file(data_ + "/new"), "synced");
}

}  // namespace
}  // namespace ordeal::agent
