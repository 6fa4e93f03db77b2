#pragma once
// What one file was like when it was last synced, and what a power loss leaves of its changes since. It
// compares states and keeps no log, so it does not matter whether an announced call succeeded.
// The rules are those of docs/reference/disk-model.md.

#include "common/power_shape.h"
#include "common/prng.h"
#include "common/result.h"
#include "nemesis/agent/calls/data_root.h"
#include "nemesis/agent/calls/old_bytes.h"

#include <cstdint>
#include <string>

namespace ordeal::agent {

struct FileLoss {
  std::uint64_t lost_bytes = 0;
  std::string survived = {};  ///< "512 of 5012 appended bytes". Empty: the file had not changed
};

class UnsyncedFile {
 public:
  /// The file's present content counts as synced. `file` is open for reading.
  UnsyncedFile(os::Fd file, std::string path);

  /// The name by which it was last changed, for reports.
  [[nodiscard]] const std::string& path() const { return path_; }
  [[nodiscard]] std::int64_t size() const { return status_of(file_).st_size; }
  [[nodiscard]] bool has_name() const { return status_of(file_).st_nlink > 0; }
  [[nodiscard]] timespec change_time() const { return status_of(file_).st_ctim; }
  [[nodiscard]] std::int64_t saved_bytes() const {
    return old_.memory_bytes() + renamed_.memory_bytes() + dropped_.memory_bytes();
  }
  /// Whether `before_change` might have to read more than `limit` bytes.
  [[nodiscard]] bool exceeds(ByteRange range, std::int64_t limit) const;
  /// Whether a sync would have nothing to write.
  [[nodiscard]] bool is_clean() const { return old_.empty() && size() == synced_size_; }
  [[nodiscard]] bool has_dropped_bytes() const { return !dropped_.empty(); }

  void before_change(ByteRange range);
  /// The caller also announces the change of what this cuts off.
  void before_resize(std::int64_t to);
  /// `replaces`: it takes the name of another file, before which ext4 writes its data.
  void before_rename(std::string path, bool replaces);
  /// The present content of these blocks counts as synced, except for dropped bytes.
  void sync(ByteRange range = {});
  /// Drops the unsynced bytes: no sync saves them until they are written again.
  void fail_sync();
  /// The dropped bytes are merely unsynced again.
  void redirty() { mark_dirty({}); }

  /// Requires: nobody writes to the file. The object is of no use afterwards.
  [[nodiscard]] Result<FileLoss> lose(PowerShape shape, Rng& rng);
  /// Loses only the dropped bytes, and returns their number. Otherwise as `lose`.
  [[nodiscard]] Result<std::uint64_t> lose_dropped();

 private:
  void notice_truncation();
  void mark_dirty(ByteRange range);
  /// Makes a truncation durable, and the data that a rename has saved.
  void commit_metadata();
  void check_invariants() const;
  /// Returns how many bytes that has changed.
  [[nodiscard]] Result<std::uint64_t> put_back(const os::Fd& writable,
                                               const OldBytes::Sectors& sectors) const;

  os::Fd file_;
  std::string path_;
  std::int64_t synced_size_ = 0;
  std::int64_t least_size_ = 0;  ///< that it was seen to have since; at most `synced_size_`
  /// That a resize has asked for, or that a rename has saved. File systems change such a size in one step.
  std::int64_t grown_size_ = 0;
  std::int64_t renamed_size_ = 0;
  OldBytes old_;      ///< below `synced_size_`
  OldBytes renamed_;  ///< as the rename has saved them, below `renamed_size_`
  OldBytes dropped_;  ///< by a failed sync. No byte is also in `old_`.
};

}  // namespace ordeal::agent
