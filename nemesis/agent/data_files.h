#pragma once
// The files of a node's data folder: which of them a fault damages, and the ways to damage them.

#include "common/result.h"

#include <sys/types.h>

#include <cstdint>
#include <functional>
#include <string>
#include <vector>

namespace ordeal::agent {

struct DataFolder {
  std::string path;
  std::vector<std::string> spared = {};  ///< Ordeal's own files and folders
  /// Called once a fault has changed the files behind the node's back.
  std::function<void()> on_change = [] {};
};

/// `name` is below the data folder. A pattern that matches a folder matches all files in it.
[[nodiscard]] bool matches_file_pattern(const std::string& pattern, const std::string& name);

/// The paths of the regular files that hold data and match a pattern, the fullest first. Without patterns,
/// the files that were written last, which as a rule include the write-ahead log. kUnavailable: there is
/// none.
[[nodiscard]] Result<std::vector<std::string>> choose_files(const DataFolder& folder,
                                                            const std::vector<std::string>& patterns);

/// The lowest bit of one byte.
struct BitPlace {
  std::string file;
  std::int64_t offset = 0;
  std::int64_t fingerprint = 0;  ///< of the bytes up to and with this one, once it is flipped
};

/// Bytes that are not zero, spread evenly over all of the file's data, so that preallocated room is never
/// hit. Flip them in this order, and restore them in the opposite one.
[[nodiscard]] std::vector<BitPlace> choose_bits(const std::string& file, std::int64_t count);
/// Makes the bit flipped or as it was. Doing it twice does no harm: a guardian and the next agent may both
/// undo.
[[nodiscard]] Status set_flipped(const BitPlace& place, bool flipped);
/// False also when the file has been removed, cut or written over since.
[[nodiscard]] bool is_flipped(const BitPlace& place);

/// Cuts off this many bytes before the end of the data, and the preallocated room behind it. 0: half of them.
[[nodiscard]] Status truncate_data(const std::string& file, std::int64_t bytes);

struct FileCopy {
  std::string file;
  std::string content;
  uid_t owner = 0;
  gid_t group = 0;
  mode_t mode = 0;
};
/// A file that has gone meanwhile is left out. kUnavailable: together they are too large for memory.
[[nodiscard]] Result<std::vector<FileCopy>> copy_files(const std::vector<std::string>& files);
/// Does nothing if the file's folder is gone.
[[nodiscard]] Status put_back(const FileCopy& copy);

}  // namespace ordeal::agent
