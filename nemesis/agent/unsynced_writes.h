#pragma once
// A power loss for a node without a disk of its own, where the listener cannot serve
// (calls/unsynced_changes.h). The library inside the program notes how much of each file is synced, and the
// rest is cut off afterwards. The library misses many ways to write and to sync, so the kernel's dirty pages
// check it: nothing is cut that is on the disk, and what should have been lost but was not is reported.

#include "common/result.h"

#include <cstdint>
#include <string>
#include <vector>

namespace ordeal::agent {

/// The regular files below a folder. Links are not followed.
[[nodiscard]] std::vector<std::string> files_below(const std::string& folder);

/// What a power loss did to a node's data.
struct Loss {
  std::uint64_t lost_bytes = 0;
  std::uint64_t kept_bytes = 0;         ///< not synced, and still there; in whole pages
  std::string kept_file = {};           ///< the file with most of those
  std::vector<std::string> files = {};  ///< what became of each, if that is known
};

/// Adds what the kernel has yet to write of these files to the data that was kept.
void count_kept(const std::vector<std::string>& paths, const std::string& folder, Loss& loss);

class UnsyncedWrites {
 public:
  /// `record`: of libordeal_shim.so; `folder`: of the node's data. `possible`: why not, if not.
  UnsyncedWrites(std::string record, std::string folder, Status possible)
      : record_(std::move(record)), folder_(std::move(folder)), possible_(std::move(possible)) {}

  [[nodiscard]] const std::string& folder() const { return folder_; }
  [[nodiscard]] const Status& possible() const { return possible_; }
  /// From now on what the program appends can be lost, if the library is in it.
  void begin();
  /// Before the strike: if nothing has been watched yet, watches for a moment. kUnsupported: the library is
  /// not in the program.
  [[nodiscard]] Status watch() const;
  /// Whatever the files hold now counts as synced.
  void forget() const;
  /// Syncs every file, so that no power loss takes what they hold now.
  void make_durable() const;
  /// Requires: the program that was watched is dead.
  [[nodiscard]] Result<Loss> lose() const;

 private:
  std::string record_;
  std::string folder_;
  Status possible_;
  bool begun_ = false;
};

}  // namespace ordeal::agent
