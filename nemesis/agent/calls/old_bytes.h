#pragma once
// Ranges of one file, with the bytes that the disk holds there. Everywhere else, the disk holds what a read
// returns. Holes take no memory, so the file may be large and sparse.

#include "os/fd.h"

#include <cstdint>
#include <map>
#include <string>

namespace ordeal::agent {

/// What a disk writes whole or not at all.
inline constexpr std::int64_t kSectorBytes = 512;
/// What a file system allocates and writes back as one unit.
inline constexpr std::int64_t kBlockBytes = 4096;

/// By default, all of a file. It is empty unless `from` is below `to`.
struct ByteRange {
  std::int64_t from = 0;
  std::int64_t to = INT64_MAX;
};

/// With zeros beyond the end of the file.
[[nodiscard]] std::string read_padded(const os::Fd& file, std::int64_t from, std::int64_t size);
/// Whether the range has more than `limit` bytes outside of large holes.
[[nodiscard]] bool has_more_data(const os::Fd& file, ByteRange range, std::int64_t limit);

class OldBytes {
 public:
  using Sectors = std::map<std::int64_t, std::string>;  ///< by offset

  [[nodiscard]] bool empty() const { return extents_.empty(); }
  [[nodiscard]] std::int64_t memory_bytes() const { return memory_bytes_; }

  /// Adds the file's present content, wherever the range is not covered yet.
  void save(const os::Fd& file, ByteRange range);
  /// Requires: no part of the range is covered.
  void add_zeros(ByteRange range) { insert(range.from, {range.to}); }
  /// Requires: they cover no byte that is covered here.
  void add(OldBytes&& others);
  /// Removes the range, and returns what was in it.
  OldBytes take(ByteRange range);
  /// Removes the ranges that the others cover.
  void remove(const OldBytes& others) {
    for (const auto& [from, extent] : others.extents_) take({from, extent.to});
  }

  /// The old content of the sectors in which the file differs. The last one ends at `size`.
  [[nodiscard]] Sectors differences(const os::Fd& file, std::int64_t size) const;

 private:
  struct Extent {
    std::int64_t to = 0;
    std::string bytes = {};  ///< empty: zeros

    [[nodiscard]] std::int64_t memory_bytes() const;
  };

  void insert(std::int64_t from, Extent extent);
  void split(std::int64_t at);

  std::map<std::int64_t, Extent> extents_;  ///< by offset. They never overlap.
  std::int64_t memory_bytes_ = 0;
};

}  // namespace ordeal::agent
