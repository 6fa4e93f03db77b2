// Random programs of real file calls run under the real filter. A model says what POSIX has promised them.

#include "os/files.h"
#include "tests/nemesis/agent/filtered_calls.h"

#include <fcntl.h>
#include <fmt/format.h>
#include <gtest/gtest.h>
#include <sys/mman.h>
#include <sys/uio.h>

#include <sys/syscall.h>
#include <filesystem>
#include <fstream>
#include <memory>

namespace ordeal::agent {
namespace {

namespace fs = std::filesystem;

struct Inode;
using Entries = std::map<std::string, std::shared_ptr<Inode>>;
struct Inode {
  bool is_folder = false;
  std::string live = {};
  std::string synced = {};
  std::size_t least = 0;                  ///< size since the sync
  std::vector<std::string> renamed = {};  ///< its content whenever it was to replace a file since
  Entries entries = {};
  Entries synced_entries = {};
  std::vector<Inode*> tied = {};  ///< by a rename
  bool was_linked = false;

  void sync() {
    synced = live;
    least = live.size();
    renamed.clear();
    synced_entries = entries;
    for (Inode* other : std::exchange(tied, {})) {
      std::erase(other->tied, this);
      other->sync();
    }
  }
  void resize(std::size_t size) {
    live.resize(size);
    least = std::min(least, size);
    for (std::string& content : renamed) content.resize(std::min(content.size(), size));
  }
  void write(std::size_t at, const std::string& bytes) {
    live.resize(std::max(live.size(), at + bytes.size()));
    live.replace(at, bytes.size(), bytes);
  }
};

/// Makes each call both on the real folder and on the model.
class Program {
 public:
  Program(std::string folder, std::uint64_t seed) : folder_(std::move(folder)), rng_(seed) {}
  Program(const Program&) = delete;
  Program& operator=(const Program&) = delete;
  ~Program() {
    for (const auto& inode : all_) *inode = {};  // Folders of different times may hold each other.
  }

  void step() {
    const Place place = draw_place();
    if (place.parent == nullptr) return;
    const std::shared_ptr<Inode> found = place.find();
    if (found == nullptr) return create(place);
    const std::uint64_t choice = rng_.below(10);
    if (choice < 2) return rename(place, draw_place());
    if (choice == 2 && std::remove(place.path.c_str()) == 0) place.parent->entries.erase(place.name);
    if (choice == 3) sync(fs::path(place.path).parent_path(), *place.parent);
    if (choice > 3 && !found->is_folder) change(place, found);
  }

  void sync_all() {
    ASSERT_EQ(syncfs(os::Fd(open(folder_.c_str(), O_RDONLY)).get()), 0);
    for (const auto& inode : all_) inode->sync();
  }

  [[nodiscard]] const Inode& root() const { return *all_.front(); }

 private:
  struct Place {
    Inode* parent = nullptr;
    std::string name;
    std::string path;

    [[nodiscard]] std::shared_ptr<Inode> find() const {
      return parent->entries.contains(name) ? parent->entries.at(name) : nullptr;
    }
  };

  Place draw_place() {
    Place place{all_.front().get(), "", folder_};
    for (;;) {
      place.name = std::string(1, static_cast<char>('a' + rng_.below(4)));
      place.path += "/" + place.name;
      const std::shared_ptr<Inode> found = place.find();
      if (found == nullptr || !found->is_folder || rng_.chance(1, 3)) return place;
      place.parent = found.get();
    }
  }

  void create(const Place& place) {
    const bool is_folder = rng_.chance(1, 4);
    ASSERT_TRUE(is_folder ? mkdir(place.path.c_str(), 0755) == 0
                          : os::Fd(open(place.path.c_str(), O_CREAT | O_WRONLY, 0644)).open());
    place.parent->entries[place.name] = all_.emplace_back(std::make_shared<Inode>(Inode{is_folder}));
  }

  void rename(const Place& from, const Place& to) {
    if (from.parent != to.parent) {
      from.parent->tied.push_back(to.parent);
      to.parent->tied.push_back(from.parent);
    }
    if (to.find() != nullptr) from.find()->renamed.push_back(from.find()->live);
    // Linux does nothing if both names are of one file.
    if (std::rename(from.path.c_str(), to.path.c_str()) != 0 || from.find() == to.find()) return;
    to.parent->entries[to.name] = from.find();
    from.parent->entries.erase(from.name);
  }

  static void sync(const std::string& path, Inode& inode) {
    ASSERT_EQ(fsync(os::Fd(open(path.c_str(), O_RDONLY)).get()), 0);
    inode.sync();
  }

  void write(const Place& place, Inode& inode) {
    std::string bytes(1 + rng_.below(1500), '\0');
    for (char& byte : bytes) byte = static_cast<char>(1 + rng_.below(255));
    // Then a durable write covers the whole file. RangeProgram has the other cases.
    const bool is_one_block = inode.live.size() + bytes.size() <= kBlockBytes;
    const int flags = (rng_.chance(1, 2) ? O_APPEND : 0) | (is_one_block && rng_.chance(1, 10) ? O_DSYNC : 0);
    const std::size_t at = (flags & O_APPEND) != 0 ? inode.live.size() : rng_.below(inode.live.size() + 1);
    const os::Fd file(open(place.path.c_str(), O_WRONLY | flags));
    const std::array parts = {iovec{bytes.data(), 1}, iovec{bytes.data() + 1, bytes.size() - 1}};
    lseek(file.get(), static_cast<off_t>(at), SEEK_SET);
    ASSERT_EQ(rng_.chance(1, 2) ? writev(file.get(), parts.data(), 2)
                                : pwrite(file.get(), bytes.data(), bytes.size(), static_cast<off_t>(at)),
              std::ssize(bytes));
    inode.write(at, bytes);
    if ((flags & O_DSYNC) != 0) inode.sync();
  }

  void write_by_mapping(const Place& place, Inode& inode) {
    const std::size_t size = inode.live.size();
    const os::Fd file(open(place.path.c_str(), O_RDWR));
    void* const memory = mmap(nullptr, size, PROT_READ | PROT_WRITE, MAP_SHARED, file.get(), 0);
    if (memory == MAP_FAILED) return;  // It is empty.
    for (int stores = 0; stores < 2; ++stores) {
      const std::size_t at = rng_.below(size);
      static_cast<char*>(memory)[at] = ++inode.live[at];
      if (rng_.chance(1, 2) && msync(memory, size, MS_SYNC) == 0) inode.sync();
    }
    munmap(memory, size);
  }

  void change(const Place& place, const std::shared_ptr<Inode>& inode) {
    const char* const path = place.path.c_str();
    const std::uint64_t choice = rng_.below(16);
    const std::size_t size = rng_.below(inode->live.size() + 700);
    if (choice < 7) write(place, *inode);
    if (choice == 7 || choice == 8 || choice == 9) sync(place.path, *inode);
    if (choice == 10 && truncate(path, static_cast<off_t>(size)) == 0) inode->resize(size);
    if (choice == 11 && os::Fd(open(path, O_WRONLY | O_TRUNC)).open()) inode->resize(0);
    if (choice == 12) {
      EXPECT_FALSE(os::Fd(open(path, O_WRONLY | O_CREAT | O_EXCL | O_TRUNC, 0644)).open());
    }
    if (choice == 13) write_by_mapping(place, *inode);
    if (const Place other = draw_place(); choice == 14 && link(path, other.path.c_str()) == 0) {
      other.parent->entries[other.name] = inode;
      inode->was_linked = true;
    }
    if (choice == 15 && rng_.chance(1, 4)) sync_all();
  }

  std::string folder_;
  Rng rng_;
  std::vector<std::shared_ptr<Inode>> all_ = {std::make_shared<Inode>(Inode{true})};
};

/// Whether each name stands for its synced or its present inode, with exactly the synced content.
bool is_left_by_strict_loss(const fs::path& path, const Inode* inode) {
  if (inode == nullptr || !fs::exists(path)) return inode == nullptr && !fs::exists(path);
  if (inode->is_folder != fs::is_directory(path)) return false;
  if (!inode->is_folder) return *os::read_file(path) == inode->synced;
  std::ptrdiff_t names = 0;
  for (const char* name : {"a", "b", "c", "d"}) {
    const auto fits = [&](const Entries& entries) {
      return is_left_by_strict_loss(path / name, entries.contains(name) ? entries.at(name).get() : nullptr);
    };
    if (!fits(inode->synced_entries) && !fits(inode->entries)) return false;
    names += fs::exists(path / name) ? 1 : 0;
  }
  return names == std::distance(fs::directory_iterator(path), {});
}

/// By path. Null: a folder.
std::map<std::string, const Inode*> tree(const Inode& folder, Entries Inode::*which, const fs::path& path) {
  std::map<std::string, const Inode*> files;
  for (const auto& [name, inode] : folder.*which) {
    files[path / name] = inode->is_folder ? nullptr : inode.get();
    files.merge(tree(*inode, which, path / name));
  }
  return files;
}

class UnsyncedChangesTest : public FilteredCalls {
 protected:
  void check_roots(PowerShape shape, const std::function<void(const Inode&)>& check) {
    for (std::uint64_t seed = 1; seed <= seeds() && !HasFailure(); ++seed) {
      SCOPED_TRACE(fmt::format("seed {}", seed));
      fs::remove_all(data_);
      fs::create_directory(data_);
      Program program(data_, seed);
      const auto calls = [&] {
        for (std::uint64_t step = 0; step < 40 + seed % 100; ++step)
          step == 30 ? program.sync_all() : program.step();
      };
      lose_after(calls, shape, seed);
      check(program.root());
    }
  }

  /// Checks that all names have survived, and gives each file's content to `check`.
  void run_programs(PowerShape shape, const std::function<void(const Inode&, const std::string&)>& check) {
    check_roots(shape, [&](const Inode& root) {
      auto expected = tree(root, &Inode::entries, data_);
      for (const fs::directory_entry& entry : fs::recursive_directory_iterator(data_)) {
        SCOPED_TRACE(entry.path());
        const auto file = expected.extract(entry.path());
        ASSERT_TRUE(file) << "this name should be gone";
        ASSERT_EQ(entry.is_directory(), file.mapped() == nullptr);
        if (file.mapped() != nullptr) check(*file.mapped(), *os::read_file(entry.path()));
      }
      EXPECT_TRUE(expected.empty()) << expected.begin()->first << " is lost";
    });
  }
};

TEST_F(UnsyncedChangesTest, AStrictLossLeavesExactlyTheSyncedDataUnderOldOrNewNames) {
  int changed = 0;
  check_roots(PowerShape::kStrict, [&](const Inode& root) {
    EXPECT_TRUE(is_left_by_strict_loss(data_, &root));
    std::set<std::string> left;
    for (const fs::directory_entry& entry : fs::recursive_directory_iterator(data_)) {
      if (!entry.is_directory()) left.insert(*os::read_file(entry.path()));
    }
    const auto live = tree(root, &Inode::entries, data_);
    for (const auto& [path, file] : tree(root, &Inode::synced_entries, data_)) {
      if (file == nullptr) continue;
      changed += file->live != file->synced ? 1 : 0;
      const bool is_named = std::ranges::count(live, file, [](const auto& each) { return each.second; }) > 0;
      EXPECT_TRUE(!is_named || file->was_linked || left.contains(file->synced))
          << "renames have lost " << path;
    }
  });
  EXPECT_GT(changed, 100);
}

TEST_F(UnsyncedChangesTest, APlainLossTakesAllUnsyncedDataAndNoName) {
  int changed = 0;
  run_programs(PowerShape::kPlain, [&](const Inode& file, const std::string& left) {
    std::string expected = file.synced.substr(0, file.least);
    expected.resize(std::clamp(left.size(), file.least, file.live.size()));  // A resize may survive.
    EXPECT_TRUE(left == expected) << left.size() << " bytes, and at least " << file.least;
    changed += left != file.live ? 1 : 0;
  });
  EXPECT_GT(changed, 100);
}

TEST_F(UnsyncedChangesTest, ATornLossLeavesEachSectorOldOrNewAndAPrefixOfTheTail) {
  std::set<std::string> seen;
  run_programs(PowerShape::kTorn, [&](const Inode& file, const std::string& left) {
    ASSERT_GE(left.size(), file.least);
    ASSERT_LE(left.size(), file.live.size());
    if (file.live.size() > file.least)
      seen.insert(left.size() == file.least        ? "no tail"
                  : left.size() < file.live.size() ? "some tail"
                                                   : "tail");
    std::string old = file.synced.substr(0, file.least);
    old.resize(left.size());
    bool has_lost_one = false;
    for (std::size_t at = 0; at < left.size(); at += kSectorBytes) {
      const std::string sector = left.substr(at, kSectorBytes);
      const std::string fresh = file.live.substr(at, sector.size());
      const std::string stale = old.substr(at, sector.size());
      if (std::ranges::any_of(file.renamed,
                              [&](std::string content) {
                                const std::size_t size =
                                    std::clamp(content.size(), at, at + sector.size()) - at;
                                content.resize(left.size());
                                const std::string then = content.substr(at, sector.size());
                                const auto same = static_cast<std::size_t>(
                                    std::ranges::mismatch(sector, then).in1 - sector.begin());
                                return same >= size && sector.substr(same) == fresh.substr(same);
                              }) &&
          sector != fresh && sector != stale)
        continue;
      // The sector in which the tail begins is old up to there.
      const auto differs = std::ranges::mismatch(sector, stale).in1 - sector.begin();
      const auto same = static_cast<std::size_t>(differs);
      ASSERT_TRUE(sector == fresh || sector == stale ||
                  (at + same >= file.least && sector.substr(same) == fresh.substr(same)))
          << "at " << at;
      if (fresh == stale || at + kSectorBytes > file.least) continue;
      seen.insert(sector == stale ? "old sector"
                  : has_lost_one  ? "new sector behind an old one"
                                  : "new sector");
      has_lost_one = has_lost_one || sector == stale;
    }
  });
  EXPECT_EQ(seen, (std::set<std::string>{"no tail", "some tail", "tail", "old sector", "new sector",
                                         "new sector behind an old one"}));
}

TEST_F(UnsyncedChangesTest, TheSeedDecidesWhatATornLossLeaves) {
  const auto left_by = [&](std::uint64_t seed) {
    fs::remove_all(data_);
    fs::create_directory(data_);
    return lose_after([&] { std::ofstream(data_ + "/log") << std::string(1 << 20, 'x'); }, PowerShape::kTorn,
                      seed)
        .files;
  };
  EXPECT_EQ(left_by(1), left_by(1));
  EXPECT_NE(left_by(1), left_by(2));
}

TEST_F(UnsyncedChangesTest, ATornLossTearsOnlyWhatCameAfterAReplacingRename) {
  fs::create_directory(data_);
  std::ofstream(data_ + "/log") << "replaced";
  const auto calls = [&] {
    std::ofstream(data_ + "/new") << std::string(1 << 16, 'a');
    fs::rename(data_ + "/new", data_ + "/log");
    std::ofstream(data_ + "/log", std::ios::in) << std::string(1 << 16, 'b');
  };
  lose_after(calls, PowerShape::kTorn, 1);
  const std::string left = *os::read_file(data_ + "/log");
  EXPECT_EQ(left.size(), 1U << 16U);
  EXPECT_EQ(std::set<char>(left.begin(), left.end()), (std::set{'a', 'b'}));
}

TEST_F(UnsyncedChangesTest, ADurableWriteOfAThreadThatHasEndedSparesNoLaterOne) {
  fs::create_directory(data_);
  std::ofstream(data_ + "/log").close();
  const auto calls = [&] {
    pid_t writer = 0;
    std::thread([&] {
      writer = static_cast<pid_t>(syscall(SYS_gettid));
      EXPECT_EQ(write(os::Fd(open((data_ + "/log").c_str(), O_WRONLY | O_DSYNC)).get(), "a", 1), 1);
    }).join();
    while (fs::exists(fmt::format("/proc/{}", writer))) std::this_thread::yield();
    std::ofstream(data_ + "/log", std::ios::app) << "b";
  };
  lose_after(calls, PowerShape::kStrict, 1);
  EXPECT_EQ(*os::read_file(data_ + "/log"), "a");
}

TEST_F(UnsyncedChangesTest, ASyncOfAMappingSparesNotItsNeighbour) {
  fs::create_directory(data_);
  const auto page = static_cast<std::size_t>(sysconf(_SC_PAGESIZE));
  for (const char* name : {"/0", "/1"}) std::ofstream(data_ + name) << std::string(page, 'a');
  const auto calls = [&] {
    char* const memory = static_cast<char*>(mmap(nullptr, 2 * page, 0, MAP_PRIVATE | MAP_ANONYMOUS, -1, 0));
    for (const std::size_t number : {0U, 1U}) {
      const os::Fd file(open(fmt::format("{}/{}", data_, number).c_str(), O_RDWR));
      *static_cast<char*>(
          mmap(memory + number * page, page, PROT_WRITE, MAP_SHARED | MAP_FIXED, file.get(), 0)) = 'b';
    }
    EXPECT_EQ(msync(memory, page, MS_SYNC), 0);
    munmap(memory, 2 * page);
  };
  EXPECT_EQ(lose_after(calls, PowerShape::kStrict, 1).files,
            std::vector<std::string>{"1 kept 0 of 1 changed sectors"});
}

TEST_F(UnsyncedChangesTest, FollowsAFileThatHasLostTheNameByWhichItWasOpened) {
  fs::create_directory(data_);
  std::ofstream file(data_ + "/new");
  fs::create_hard_link(data_ + "/new", data_ + "/log");
  fs::remove(data_ + "/new");
  lose_after([&] { file << "a" << std::flush; }, PowerShape::kStrict, 1);
  EXPECT_EQ(*os::read_file(data_ + "/log"), "");
}

TEST_F(UnsyncedChangesTest, KeepsNoFileOpenForWritingSoThatItCanBeExecuted) {
  fs::create_directory(data_);
  const auto calls = [&] {
    std::ofstream(data_ + "/program") << "a";
    // Like exec, a read lease is refused while anybody may write.
    EXPECT_EQ(fcntl(os::Fd(open((data_ + "/program").c_str(), O_RDONLY)).get(), F_SETLEASE, F_RDLCK), 0);
    fs::permissions(data_ + "/program", fs::perms::owner_read | fs::perms::owner_exec);
  };
  EXPECT_EQ(lose_after(calls, PowerShape::kPlain, 1).lost_bytes, 1U);
}

TEST_F(UnsyncedChangesTest, FollowsNoLinkOutOfTheDataFolder) {
  fs::create_directories(data_);
  fs::create_directory(root_ + "/outside");
  std::ofstream(root_ + "/outside/old") << "old";
  fs::create_directory_symlink(root_ + "/outside", data_ + "/folder");
  fs::create_symlink("../outside/old", data_ + "/file");
  const auto calls = [&] {
    std::ofstream(data_ + "/folder/new") << "new";
    std::ofstream(data_ + "/file") << "changed";
    fs::remove(data_ + "/file");
  };
  EXPECT_EQ(lose_after(calls, PowerShape::kStrict, 1).files, std::vector<std::string>{"file is back"});
  EXPECT_EQ(*os::read_file(root_ + "/outside/new"), "new");
  EXPECT_EQ(*os::read_file(data_ + "/file"), "changed");
}

}  // namespace
}  // namespace ordeal::agent
