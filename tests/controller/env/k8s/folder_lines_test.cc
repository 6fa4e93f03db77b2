// A folder on its way through a pod's log.

#include "controller/env/k8s/job/folder_lines.h"

#include "common/byte_text.h"
#include "common/codec.h"
#include "common/prng.h"
#include "controller/env/k8s/job/store_transfer.h"
#include "os/process.h"
#include "tests/controller/env/k8s/answering_server.h"
#include "tests/support/program.h"

#include <gmock/gmock.h>

#include <atomic>
#include <mutex>

namespace ordeal::env::k8s {
namespace {

namespace fs = std::filesystem;
using FileContents = std::map<std::string, std::string>;

std::string incompressible(std::size_t size, std::uint64_t seed) {
  Rng rng(seed);
  std::string bytes(size, '\0');
  for (char& byte : bytes) byte = static_cast<char>(rng.next());
  return bytes;
}

void write_files(const test::TemporaryDirectory& folder, const FileContents& files) {
  for (const auto& [path, content] : files) {
    fs::create_directories((fs::path(folder.path()) / path).parent_path());
    static_cast<void>(folder.write(path, content));
  }
}

std::vector<std::string> lines_of_folder(const std::string& folder) {
  std::vector<std::string> lines;
  const auto packed = PackedFolder::pack(folder);
  EXPECT_TRUE(packed.value()
                  .print(0, packed->pieces(), [&](const std::string& line) { lines.push_back(line); })
                  .ok());
  return lines;
}

FileContents contents_of(const FolderReceiver& receiver) {
  FileContents files;
  const Status unpacked = receiver.unpack([&](const FolderFile& file) {
    files[file.path] = file.content;
    return Status();
  });
  EXPECT_TRUE(unpacked.ok()) << unpacked.error().message;
  return files;
}

TEST(FolderLines, ArriveInAnyOrderAmongOtherOutput) {
  const test::TemporaryDirectory folder;
  const FileContents files = {{"a/b c/empty", ""},
                              {"a/.hidden\nname", "x"},
                              {std::string(200, 'n') + "/\xc3\xbc\xff", "y"},
                              {"noise", incompressible(100'000, 1)},
                              {"one block", std::string(1 << 20, 'a')},
                              {"three blocks", std::string((2 << 20) + 1, 'b')}};
  write_files(folder, files);
  std::vector<std::string> lines = lines_of_folder(folder.path());
  lines.push_back(lines.front());
  Rng(2).shuffle(lines);
  FolderReceiver receiver;
  for (const std::string& line : lines) {
    EXPECT_LT(line.size(), 16'000U);
    EXPECT_FALSE(receiver.take("verdict: valid"));
    EXPECT_TRUE(receiver.take(line));
  }
  EXPECT_TRUE(contents_of(receiver) == files);
}

TEST(FolderLines, KeepProgramsExecutableAndLeaveOutLinksAndWorkFolders) {
  const test::TemporaryDirectory from;
  const test::TemporaryDirectory to;
  write_files(from, {{"run/.work/node.log", "password"}, {"run/client", "#!/bin/sh"}, {"run/text", "t"}});
  fs::permissions(from.path() + "/run/client", fs::perms::owner_all);
  fs::create_symlink("run", from.path() + "/latest");
  fs::create_symlink(".work/node.log", from.path() + "/run/link");
  FolderReceiver receiver;
  for (const std::string& line : lines_of_folder(from.path())) receiver.take(line);
  EXPECT_EQ(contents_of(receiver), (FileContents{{"run/client", "#!/bin/sh"}, {"run/text", "t"}}));
  ASSERT_TRUE(receiver.unpack_into(to.path()).ok());
  EXPECT_EQ(::access((to.path() + "/run/client").c_str(), X_OK), 0);
  EXPECT_NE(::access((to.path() + "/run/text").c_str(), X_OK), 0);
}

TEST(FolderLines, OfAMissingFolderAreAnEmptyFolder) {
  const test::TemporaryDirectory folder;
  FolderReceiver receiver;
  EXPECT_FALSE(receiver.complete());
  for (const std::string& line : lines_of_folder(folder.path() + "/none")) receiver.take(line);
  EXPECT_TRUE(contents_of(receiver).empty());
}

TEST(FolderLines, ThatAreDamagedStayMissing) {
  const test::TemporaryDirectory folder;
  write_files(folder, {{"noise", incompressible(30'000, 3)}});
  const std::vector<std::string> lines = lines_of_folder(folder.path());
  ASSERT_EQ(lines.size(), 4U);
  FolderReceiver receiver;
  for (const std::string& line : {lines[0], lines[2], lines[3]}) receiver.take(line);
  for (std::size_t at = 0; at < lines[1].size(); at += at < 80 ? 1 : 501) {
    std::string changed = lines[1];
    changed[at] = changed[at] == '2' ? '3' : '2';
    receiver.take(changed);
    receiver.take(lines[1].substr(0, at));
  }
  EXPECT_EQ(receiver.first_missing(), 1U);
  EXPECT_THAT(receiver.unpack_into(folder.path()).error().message, ::testing::HasSubstr("only 3 of the 4"));
  receiver.take(lines[1]);
  EXPECT_TRUE(receiver.complete());
}

TEST(FolderLines, OfTwoArchivesAreNotMixed) {
  FolderReceiver receiver;
  for (const std::size_t index : {0U, 1U}) {
    const test::TemporaryDirectory folder;
    write_files(folder, {{"noise", incompressible(12'000, index)}});
    receiver.take(lines_of_folder(folder.path()).at(index));
  }
  EXPECT_EQ(receiver.received(), 1U);
}

/// Whether the receiver takes what `tar` makes of these arguments, after `cut` bytes are taken off its end.
bool unpacks(const test::TemporaryDirectory& folder, const std::vector<std::string>& arguments,
             std::size_t cut = 0) {
  std::vector<std::string> command = {"tar", "-C", folder.path(), "-Pczf", folder.path() + "/packed"};
  command.insert(command.end(), arguments.begin(), arguments.end());
  EXPECT_EQ(os::run_command(command).value().exit_code, 0);
  std::string packed = test::read_file(folder.path() + "/packed");
  packed.resize(packed.size() - cut);
  FolderReceiver receiver;
  receiver.take(
      fmt::format("@ordeal-folder 7 1 0 {} {}", crc32c(packed, crc32c("7 1 0")), to_base64(packed)));
  EXPECT_TRUE(receiver.complete());
  return receiver.unpack([](const FolderFile&) { return Status(); }).ok();
}

TEST(FolderLines, CannotNameAFileOutsideTheFolder) {
  const test::TemporaryDirectory folder;
  write_files(folder, {{"file", "text"}});
  for (const std::string path : {"fine", "../up", "/root", "a/../../up", "", "a/"})
    EXPECT_EQ(unpacks(folder, {"--transform=s,file," + path + ",", "file"}), path == "fine") << path;
}

TEST(FolderLines, HoldOnlyWholeRegularFiles) {
  const test::TemporaryDirectory folder;
  write_files(folder, {{"file", incompressible(3'000, 4)}});
  fs::create_symlink("file", folder.path() + "/link");
  fs::create_hard_link(folder.path() + "/file", folder.path() + "/hard");
  EXPECT_TRUE(unpacks(folder, {"file"}));
  EXPECT_FALSE(unpacks(folder, {"file"}, 1'000));
  EXPECT_FALSE(unpacks(folder, {"link"}));
  EXPECT_FALSE(unpacks(folder, {"file", "hard"}));
}

TEST(FolderLines, HoldAFileThatGrowsAsItWasAndRefuseOneThatShrinks) {
  const test::TemporaryDirectory folder;
  const std::string text(3 << 20, 'a');
  const std::string file = folder.write("log", text);
  FolderReceiver receiver;
  const auto grown =
      PackedFolder::pack(folder.path(), [&] { fs::resize_file(file, fs::file_size(file) + 1); });
  ASSERT_TRUE(
      grown.value().print(0, grown->pieces(), [&](const std::string& line) { receiver.take(line); }).ok());
  EXPECT_TRUE(contents_of(receiver).at("log") == text);
  EXPECT_FALSE(PackedFolder::pack(folder.path(), [&] { fs::resize_file(file, 1); }).ok());
}

/// A sender, its log and its ConfigMaps. `loses` says which lines of the log nobody gets to see.
class StorePod {
 public:
  /// `shared`: the Job has one ConfigMap for all letters, and a quota refuses any other.
  StorePod(const std::string& store, std::function<bool(std::size_t line)> loses, bool shared = true)
      : loses_(std::move(loses)), shared_(shared), sender_([this, store] { send(store); }) {}
  ~StorePod() {
    ended_ = true;
    sender_.join();
  }

  Result<FolderReceiver> receive() {
    Api api(server_.access());
    Pod pod;
    pod.name = "job-x";
    pod.containers["store"].id = "1";
    pod.containers["store"].running = true;
    Outbox outbox(api, {"job"});
    return receive_store(api, outbox, pod, "store", "job-store");
  }

 private:
  void send(const std::string& store) {
    Api api(server_.access());
    std::size_t count = 0;
    StoreSender sender(store, [&](const std::string& line) {
      const std::lock_guard lock(mutex_);
      EXPECT_FALSE(FolderReceiver().take(line)) << "the log must not show a piece";
      EXPECT_LT(line.size(), 16U * 1024);
      if (!loses_(++count)) log_ += fmt::format("2000-01-01T00:00:00.{:09}Z {}\n", count, line);
    });
    for (Inbox inbox(api, "job", "job-store"); !ended_;) {
      if (const auto request = inbox.take()) sender.answer(*request);
    }
  }

  AnsweringServer::Reply answer(const std::string& line, const std::string& body) {
    const std::lock_guard lock(mutex_);
    if (line.find("/log?") != std::string::npos) return {200, std::exchange(log_, "")};
    if (shared_) {
      if (line.starts_with("POST")) return AnsweringServer::refusal(403, "exceeded quota");
      if (line.starts_with("PATCH")) maps_["job"] = body;
      const std::string map = maps_.contains("job") ? maps_["job"] : "{}";
      const bool watched = line.find("watch=true") != std::string::npos;
      return {200, watched ? fmt::format("{{\"object\":{}}}\n", map) : map};
    }
    if (line.starts_with("POST")) {
      const bool is_new = maps_.emplace(text_at(read_json(body), "/metadata/name"), body).second;
      return is_new ? AnsweringServer::Reply{201, body} : AnsweringServer::refusal(409, "already exists");
    }
    for (const auto& [name, map] : maps_) {
      if (line.find("/" + name + " ") != std::string::npos) return {200, map};
    }
    return AnsweringServer::refusal(404, "not found");
  }

  std::function<bool(std::size_t)> loses_;
  const bool shared_;
  std::mutex mutex_;
  std::string log_;
  std::map<std::string, std::string> maps_;
  std::atomic<bool> ended_ = false;
  AnsweringServer server_{
      [this](const std::string& line, const std::string& body) { return answer(line, body); }};
  std::thread sender_;
};

TEST(StoreTransfer, AsksAgainForWhatTheLogHasLost) {
  const test::TemporaryDirectory store;
  const FileContents files = {{"test/1/history.jsonl", incompressible(5'000'000, 5)}};
  write_files(store, files);
  StorePod pod(store.path(), [](std::size_t line) { return line > 200 && line < 250; });
  const auto received = pod.receive();
  ASSERT_TRUE(received.ok()) << received.error().message;
  EXPECT_TRUE(contents_of(*received) == files);
}

TEST(StoreTransfer, CanBeRepeatedByAnotherProcess) {
  const test::TemporaryDirectory store;
  write_files(store, {{"test/1/run.json", "{}"}});
  for (const bool shared : {true, false}) {
    StorePod pod(
        store.path(), [](std::size_t) { return false; }, shared);
    EXPECT_TRUE(pod.receive().ok()) << shared;
    EXPECT_TRUE(pod.receive().ok()) << shared;
  }
}

TEST(StoreTransfer, GivesUpWhenNoPieceArrives) {
  const test::TemporaryDirectory store;
  StorePod pod(store.path(), [](std::size_t line) { return line % 2 == 1; });
  EXPECT_THAT(pod.receive().error().message, ::testing::HasSubstr("loses the pieces"));
}

TEST(StoreTransfer, SaysWhyTheSenderHasFailed) {
  const test::TemporaryDirectory folder;
  StorePod pod(folder.write("not-a-folder", ""), [](std::size_t) { return false; });
  EXPECT_THAT(pod.receive().error().message, ::testing::HasSubstr("not-a-folder"));
}

}  // namespace
}  // namespace ordeal::env::k8s
