#include "nemesis/agent/power_loss.h"

#include "common/byte_text.h"
#include "nemesis/agent/program_faults.h"

#include <fcntl.h>
#include <boost/json/value.hpp>

#include <algorithm>
#include <map>

namespace ordeal::agent {
namespace {

/// The loss is measured by comparing files before and after it. Beyond this many bytes it is a lower bound.
constexpr std::size_t kComparedBytesMax = 64 << 20;
constexpr std::size_t kListedFilesMax = 32;
constexpr std::size_t kOutsideFilesMax = 3;
constexpr std::size_t kPieceBytes = 64 << 10;

std::string read_piece(const os::Fd& file, off_t at) {
  std::string bytes(kPieceBytes, '\0');
  bytes.resize(
      static_cast<std::size_t>(std::max<ssize_t>(pread(file.get(), bytes.data(), bytes.size(), at), 0)));
  return bytes;
}

/// A file's data by offset, without its holes. Reading makes nothing durable.
using Pieces = std::map<off_t, std::string>;

Pieces read_pieces(const std::string& path, std::size_t& bytes_left) {
  const os::Fd file(open(path.c_str(), O_RDONLY | O_NOFOLLOW | O_CLOEXEC));
  if (!file.open()) return {};
  Pieces pieces;
  const auto step = static_cast<off_t>(kPieceBytes);
  // From the end, where a log that is too large has its latest writes.
  for (off_t at = lseek(file.get(), 0, SEEK_END) / step * step; at >= 0 && bytes_left >= kPieceBytes;
       at -= step) {
    const off_t data = lseek(file.get(), at, SEEK_DATA);
    if (data < 0 || data >= at + step) continue;
    bytes_left -= (pieces[at] = read_piece(file, at)).size();
  }
  return pieces;
}

/// Bytes that differ now. Zeros that were only preallocated are no loss.
std::uint64_t count_lost(const std::string& path, const Pieces& before) {
  const os::Fd file(open(path.c_str(), O_RDONLY | O_NOFOLLOW | O_CLOEXEC));
  std::uint64_t lost = 0;
  for (const auto& [at, bytes] : before) {
    std::string now = read_piece(file, at);
    now.resize(bytes.size());
    if (now == bytes) continue;
    for (std::size_t i = 0; i < bytes.size(); ++i) lost += now[i] != bytes[i] ? 1 : 0;
  }
  return lost;
}

}  // namespace

void PowerLoss::begin() {
  if (!disk_) writes_.begin();
}

bool PowerLoss::is_blind() const {
  return !calls_->is_listening() ||
         calls_->with_changes([](UnsyncedChanges& changes) { return changes.is_blind(); });
}

Status PowerLoss::prepare(PowerShape shape, const Replica& replica) const {
  if (shape == PowerShape::kPlain && disk_) return {};
  Status listening = calls_->is_listening();
  if (listening && shape == PowerShape::kTorn) calls_->hold_next_sync();
  if (listening || shape != PowerShape::kPlain) return listening;
  if (!find_traced(replica)) return writes_.watch();
  return Error{ErrorCode::kUnsupported,
               "the node's program is statically linked or written in Go, so the agent cannot tell which "
               "writes it has synced: " +
                   listening.error().message};
}

Status PowerLoss::make_durable(const Replica& replica) {
  calls_->with_changes([](UnsyncedChanges& changes) {
    changes.begin();
    changes.sync_all();
  });
  durable_until_ns_ = file_time_now_ns();
  if (!disk_) writes_.make_durable();
  Status synced = disk_ ? disk_->sync() : Status();
  watch_ = std::make_unique<WriteWatch>(replica, writes_.folder(), disk_);
  return synced;
}

void PowerLoss::note_end() {
  if (watch_) watch_->note_end();
}

Result<Loss> PowerLoss::cut_power() const {
  calls_->with_changes([](UnsyncedChanges& changes) { changes.drop(); });
  std::map<std::string, Pieces> before;
  std::size_t bytes_left = kComparedBytesMax;
  for (const ChangedFile& file : files_changed_since(writes_.folder(), durable_until_ns_))
    before[file.path] = read_pieces(file.path, bytes_left);
  if (Status cut = disk_->cut_power(); !cut) return cut.error();
  if (Status restored = disk_->restore(); !restored) return restored.error();
  Loss loss;
  for (const auto& [path, pieces] : before) loss.lost_bytes += count_lost(path, pieces);
  return loss;
}

Result<Loss> PowerLoss::emulate(PowerShape shape, const Rng& rng) const {
  const bool sees_calls = !is_blind();
  if (!sees_calls) calls_->with_changes([](UnsyncedChanges& changes) { changes.drop(); });
  if (!sees_calls && shape == PowerShape::kPlain) return writes_.lose();
  std::vector<std::string> unseen;
  Result<Loss> loss = calls_->with_changes([&](UnsyncedChanges& changes) {
    for (ChangedFile& file : files_changed_since(writes_.folder(), durable_until_ns_)) {
      struct stat status {};
      // A start often sets the owner of all files, which writes to none.
      if (lstat(file.path.c_str(), &status) == 0 && stamp_ns(status.st_mtim) >= durable_until_ns_ &&
          !(sees_calls && changes.follows(FileId::of(status))))
        unseen.push_back(std::move(file.path));
    }
    return changes.lose(shape, rng);
  });
  if (!loss) return loss;
  count_kept(unseen, writes_.folder(), *loss);
  // What has survived is on the disk now, also for a later loss that is not emulated.
  if (Status synced = disk_ ? disk_->sync() : Status(); !synced) return synced.error();
  if (!disk_) writes_.forget();
  return loss;
}

Result<boost::json::object> PowerLoss::strike(PowerShape shape, const Rng& rng) const {
  const bool has_dropped = !is_blind() && calls_->with_changes([](UnsyncedChanges& changes) {
    return changes.has_dropped_bytes();
  });
  const bool is_real = disk_ && shape == PowerShape::kPlain && !has_dropped;
  const Result<Loss> loss = is_real ? cut_power() : emulate(shape, rng);
  if (!loss) return loss.error();
  // Without a load every file counts.
  const WriteWatch::Seen seen =
      watch_ ? watch_->seen() : WriteWatch::Seen{.files = files_below(writes_.folder()).size()};
  boost::json::object counters{
      {"own_disk", is_real ? 1 : 0}, {"written_files", seen.files}, {"lost_bytes", loss->lost_bytes}};
  if (watch_) counters["written_file_bytes"] = seen.file_bytes;
  if (!seen.outside.empty()) {
    boost::json::array& listed = counters["outside"].emplace_array();
    for (std::size_t i = 0; i < std::min(seen.outside.size(), kOutsideFilesMax); ++i)
      listed.emplace_back(printable(seen.outside[i]));
  }
  if (seen.looks_like_logs) counters["like_logs"] = 1;
  if (seen.has_only_logs) counters["only_logs"] = 1;
  if (is_real && seen.unflushed_bytes > 0) counters["unflushed_bytes"] = seen.unflushed_bytes;
  if (!is_real && calls_->is_listening() && is_blind()) counters["unseen_io"] = 1;
  if (!loss->files.empty()) {
    boost::json::array& listed = counters["survived"].emplace_array();
    for (std::size_t i = 0; i < std::min(loss->files.size(), kListedFilesMax); ++i)
      listed.emplace_back(printable(loss->files[i]));
    counters["unsynced_files"] = loss->files.size();
  }
  if (loss->kept_bytes > 0) {
    counters["kept_bytes"] = loss->kept_bytes;
    counters["kept_file"] = printable(loss->kept_file);
  }
  return counters;
}

}  // namespace ordeal::agent
