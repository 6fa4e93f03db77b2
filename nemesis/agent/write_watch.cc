#include "nemesis/agent/write_watch.h"

#include "nemesis/agent/family.h"
#include "nemesis/agent/sockets.h"
#include "nemesis/agent/unsynced_writes.h"
#include "nemesis/agent/wait.h"
#include "os/clocks.h"
#include "os/files.h"

#include <fcntl.h>
#include <fmt/format.h>
#include <sys/stat.h>

#include <algorithm>
#include <ctime>
#include <filesystem>
#include <functional>
#include <utility>

namespace ordeal::agent {
namespace {

constexpr Duration kWatchInterval = milliseconds(100);
/// Some servers write their pid file just after they begin to listen.
constexpr Duration kStartAfterListening = milliseconds(200);
/// For a node that is never seen to listen.
constexpr Duration kStartWithoutListening = seconds(5);
/// Fewer samples with writes may be the kernel's writeback between two commits of the journal.
constexpr int kWritingSamplesMin = 5;

/// The device and the inode. A path may differ between the node's mounts and the agent's.
using FileIdentity = std::pair<dev_t, ino_t>;

FileIdentity identity_of(const std::string& path) {
  struct stat status {};
  return stat(path.c_str(), &status) == 0 ? FileIdentity(status.st_dev, status.st_ino) : FileIdentity();
}

struct OpenFile {
  std::string path;
  bool is_read = false;
  bool is_written = false;
  bool is_output = false;  ///< the standard output or error of some process
};

/// The regular files that these processes hold open, and that were written at or after that time.
std::map<FileIdentity, OpenFile> open_files_written_since(const std::vector<ProcessRef>& family,
                                                          std::int64_t time_ns) {
  std::map<FileIdentity, OpenFile> files;
  for (const ProcessRef& process : family) {
    for (const std::filesystem::path& link : os::list_folder(fmt::format("/proc/{}/fd", process.pid))) {
      struct stat status {};
      if (stat(link.c_str(), &status) != 0 || !S_ISREG(status.st_mode) || status.st_nlink == 0 ||
          stamp_ns(status.st_mtim) < time_ns)
        continue;
      const std::string number = link.filename();
      const Result<std::string> info =
          read_small_file(fmt::format("/proc/{}/fdinfo/{}", process.pid, number));
      if (!info.ok()) continue;
      const std::int64_t mode = number_after(*info, "flags:", 8) & O_ACCMODE;
      std::error_code closed;  // Ignored: the file then has no name.
      OpenFile& file = files[{status.st_dev, status.st_ino}];
      file.path = std::filesystem::read_symlink(link, closed);
      file.is_read = file.is_read || mode != O_WRONLY;
      file.is_written = file.is_written || mode != O_RDONLY;
      file.is_output = file.is_output || number == "1" || number == "2";
    }
  }
  return files;
}

/// Shared memory, the kernel's files and those of the supervisor for assertions are nobody's data.
bool may_be_data(const OpenFile& file) {
  return file.is_written && !file.is_output && !file.path.empty() && !file.path.starts_with("/dev/") &&
         !file.path.starts_with("/proc/") && !file.path.starts_with("/sys/") &&
         file.path.find(".assertions/") == std::string::npos;
}

}  // namespace

std::int64_t stamp_ns(const timespec& time) {
  return std::int64_t{time.tv_sec} * 1'000'000'000 + time.tv_nsec;
}

std::int64_t file_time_now_ns() {
  timespec now{};
  clock_gettime(CLOCK_REALTIME_COARSE, &now);
  return stamp_ns(now);
}

std::vector<ChangedFile> files_changed_since(const std::string& folder, std::int64_t time_ns) {
  std::multimap<std::int64_t, ChangedFile, std::greater<>> by_time;
  for (std::string& path : files_below(folder)) {
    struct stat status {};
    if (lstat(path.c_str(), &status) != 0 || stamp_ns(status.st_ctim) < time_ns) continue;
    by_time.emplace(stamp_ns(status.st_ctim),
                    ChangedFile{std::move(path), static_cast<std::uint64_t>(status.st_size)});
  }
  std::vector<ChangedFile> files;
  files.reserve(by_time.size());
  for (auto& [time, file] : by_time) files.push_back(std::move(file));
  return files;
}

void UnflushedWrites::add(const os::DiskCounts& sample) {
  const os::DiskCounts before = last_.value_or(sample);
  last_ = sample;
  // Mounting flushes, so a device that has never counted a flush does not count them.
  if (sample.flushes != before.flushes || sample.flushes == 0) {
    flushed_ = true;
    writing_samples_ = 0;
    stretch_bytes_ = 0;
  } else if (sample.written_bytes > before.written_bytes) {
    stretch_bytes_ += sample.written_bytes - before.written_bytes;
    if (++writing_samples_ >= kWritingSamplesMin) bytes_max_ = std::max(bytes_max_, stretch_bytes_);
  }
}

std::uint64_t UnflushedWrites::bytes() const {
  return !flushed_ && writing_samples_ > 1 ? stretch_bytes_ : bytes_max_;
}

WriteWatch::WriteWatch(Replica replica, std::string folder, std::optional<os::LoopDisk> disk)
    : replica_(std::move(replica)), folder_(std::move(folder)), disk_(std::move(disk)) {
  begin_load();
  if (const auto running = replica_.find_replica()) running_ = *running;
  thread_ = std::thread([this] {
    std::unique_lock lock(mutex_);
    do {
      look();
    } while (!wake_.wait_for(lock, to_chrono(kWatchInterval), [this] { return stopping_; }));
  });
}

WriteWatch::~WriteWatch() {
  {
    const std::scoped_lock lock(mutex_);
    stopping_ = true;
  }
  wake_.notify_all();
  thread_.join();
}

void WriteWatch::look() {
  const auto replica = replica_.find_replica();
  if (!replica) return;
  const MonotonicTime now = os::monotonic_now();
  if (*replica != running_) {
    running_ = *replica;
    ending_ = false;
    started_by_ = now + kStartWithoutListening;
    load_since_ns_.reset();
    unflushed_ = {};
  }
  if (ending_) return;
  if (!load_since_ns_ && now < started_by_) {
    if (is_listening(family_of(running_))) started_by_ = std::min(started_by_, now + kStartAfterListening);
    return;
  }
  if (!load_since_ns_) begin_load();
  if (const auto counts = disk_ ? disk_->counts() : std::nullopt) unflushed_.add(*counts);
}

void WriteWatch::begin_load() {
  load_since_ns_ = file_time_now_ns();
  first_sizes_.clear();
  for (const ChangedFile& file : files_changed_since(folder_, 0)) first_sizes_[file.path] = file.bytes;
}

void WriteWatch::note_open_files(const std::vector<ChangedFile>& written) {
  std::map<FileIdentity, OpenFile> open = open_files_written_since(family_of(running_), *load_since_ns_);
  for (const ChangedFile& file : written) {
    const auto held = open.extract(identity_of(file.path));
    const std::uint64_t first_size = first_sizes_[file.path];
    if (file.bytes > first_size && (held.empty() || !held.mapped().is_read))
      half_sizes_[file.path] = (first_size + file.bytes) / 2;
  }
  if (half_sizes_.size() < written.size()) half_sizes_.clear();
  for (const auto& [identity, file] : open) {
    if (may_be_data(file)) (file.is_read ? read_outside_ : written_outside_).insert(file.path);
  }
}

void WriteWatch::note_end() {
  const std::scoped_lock lock(mutex_);
  look();
  ending_ = true;
  half_sizes_.clear();
  read_outside_.clear();
  written_outside_.clear();
  if (!load_since_ns_) return;
  const std::vector<ChangedFile> written = files_changed_since(folder_, *load_since_ns_);
  for (const ChangedFile& file : written) sizes_[file.path] = file.bytes;
  note_open_files(written);
  load_since_ns_.reset();
}

WriteWatch::Seen WriteWatch::seen() const {
  const std::scoped_lock lock(mutex_);
  Seen seen{.files = sizes_.size(), .unflushed_bytes = unflushed_.bytes()};
  for (const auto& [path, bytes] : sizes_) seen.file_bytes += bytes;
  // A store syncs its data or reads it. A file that it only appends to, and never syncs, is as a rule a log.
  seen.looks_like_logs = !half_sizes_.empty() && std::ranges::all_of(half_sizes_, [](const auto& file) {
    struct stat status {};
    return lstat(file.first.c_str(), &status) != 0 || std::cmp_less_equal(status.st_size, file.second);
  });
  seen.outside.assign(read_outside_.begin(), read_outside_.end());
  if (seen.looks_like_logs)
    seen.outside.insert(seen.outside.end(), written_outside_.begin(), written_outside_.end());
  seen.has_only_logs = seen.looks_like_logs && !read_outside_.empty();
  return seen;
}

}  // namespace ordeal::agent
