#pragma once
// What one file was like when it was last synced, and what a power loss leaves of its changes since. It
// compares states and keeps no log, so it does not matter whether an announced call succeeded.

#include "common/power_shape.h"
#include "common/prng.h"
#include "common/result.h"
#include "nemesis/agent/calls/data_root.h"

#include <cstdint>
#include <map>
#include <string>

namespace ordeal::agent {

/// What a disk writes whole or not at all.
inline constexpr std::int64_t kSectorBytes = 512;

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
    return (std::ssize(old_sectors_) + std::ssize(renamed_sectors_)) * kSectorBytes;
  }
  /// How much `before_change` would have to read at most.
  [[nodiscard]] std::int64_t bytes_to_save(std::int64_t from, std::int64_t to) const;

  void before_change(std::int64_t from, std::int64_t to);
  /// The caller also announces the change of what this cuts off.
  void before_resize(std::int64_t to);
  /// `replaces`: it takes the name of another file, before which ext4 writes its data.
  void before_rename(std::string path, bool replaces);
  /// The present content counts as synced.
  void sync();

  /// Requires: nobody writes to the file.
  [[nodiscard]] Result<FileLoss> lose(PowerShape shape, Rng& rng);

 private:
  using Sectors = std::map<std::int64_t, std::string>;  ///< by offset

  void notice_truncation();
  void save(Sectors& into, std::int64_t from, std::int64_t to) const;
  /// The sectors that may differ from what the disk is sure to hold, below this size.
  [[nodiscard]] Sectors sectors_at_risk(PowerShape shape, std::int64_t size) const;

  os::Fd file_;
  std::string path_;
  std::int64_t synced_size_ = 0;
  std::int64_t least_size_ = 0;  ///< that it was seen to have since; at most `synced_size_`
  /// That a resize has asked for, or that a rename has saved. File systems change such a size in one step.
  std::int64_t grown_size_ = 0;
  std::int64_t renamed_size_ = 0;
  Sectors old_sectors_;      ///< below `synced_size_`
  Sectors renamed_sectors_;  ///< as the rename has saved them, below `renamed_size_`
};

}  // namespace ordeal::agent
