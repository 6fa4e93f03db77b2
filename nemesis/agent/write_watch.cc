#include "nemesis/agent/write_watch.h"

#include "nemesis/agent/family.h"
#include "nemesis/agent/sockets.h"
#include "nemesis/agent/unsynced_writes.h"
#include "nemesis/agent/wait.h"
#include "os/clocks.h"

#include <sys/stat.h>

#include <algorithm>
#include <ctime>
#include <functional>

namespace ordeal::agent {
namespace {

constexpr Duration kWatchInterval = milliseconds(100);
/// Some servers write their pid file just after they begin to listen.
constexpr Duration kStartAfterListening = milliseconds(200);
/// For a node that is never seen to listen.
constexpr Duration kStartWithoutListening = seconds(5);
/// Fewer samples with writes may be the kernel's writeback between two commits of the journal.
constexpr int kWritingSamplesMin = 5;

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
    : replica_(std::move(replica)),
      folder_(std::move(folder)),
      disk_(std::move(disk)),
      load_since_ns_(file_time_now_ns()) {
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
  if (!load_since_ns_) load_since_ns_ = file_time_now_ns();
  if (const auto counts = disk_ ? disk_->counts() : std::nullopt) unflushed_.add(*counts);
}

void WriteWatch::note_end() {
  const std::scoped_lock lock(mutex_);
  look();
  ending_ = true;
  if (!load_since_ns_) return;
  for (const ChangedFile& file : files_changed_since(folder_, *load_since_ns_))
    sizes_[file.path] = file.bytes;
  load_since_ns_.reset();
}

WriteWatch::Seen WriteWatch::seen() const {
  const std::scoped_lock lock(mutex_);
  Seen seen{.files = sizes_.size(), .unflushed_bytes = unflushed_.bytes()};
  for (const auto& [path, bytes] : sizes_) seen.file_bytes += bytes;
  return seen;
}

}  // namespace ordeal::agent
