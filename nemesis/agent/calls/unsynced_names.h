#pragma once
// What the names in each folder stood for when that folder was last synced, for a strict power loss. A file
// that loses its name is kept open, so that it can come back.

#include "common/prng.h"
#include "common/result.h"
#include "nemesis/agent/calls/data_root.h"

#include <map>
#include <set>
#include <string>
#include <utility>
#include <vector>

namespace ordeal::agent {

class UnsyncedNames {
 public:
  explicit UnsyncedNames(DataRoot data) : data_(std::move(data)) {}

  /// Before a call that may change what these paths stand for. The names of a rename become durable together,
  /// as on every file system with a journal.
  void before_change(const std::vector<std::string>& paths);
  void sync(FileId folder);
  void sync_all();
  /// Whether a strict loss may bring this file back after it has lost its names.
  [[nodiscard]] bool may_bring_back(FileId file) const { return held_.contains(file); }
  /// Changes whenever one of the folders does.
  [[nodiscard]] std::vector<std::int64_t> change_times() const;

  /// Undoes some of the unsynced changes, and at least one. Gives a line for each name. Requires: nobody uses
  /// the folders.
  [[nodiscard]] Result<std::vector<std::string>> lose(Rng rng);

 private:
  /// Names that a loss undoes together or not at all.
  using Group = std::uint64_t;
  /// Of folders, and of moves between them. Undoing only some of those could cut a synced file off the tree.
  static constexpr Group kTreeGroup = 0;

  struct Folder {
    os::Fd handle;
    std::string path;
    std::map<std::string, os::Fd> entries = {};  ///< closed: the name did not exist
    std::map<std::string, Group> groups = {};    ///< of each entry
  };

  /// Gives the folder. None: the name cannot be followed.
  [[nodiscard]] std::optional<FileId> remember(const std::string& path);
  void merge(Group one, Group other);
  /// Forgets the entries whose changes survive the loss.
  void choose_survivors(Rng& rng);
  /// Forgets the removed folders that no remembered name would bring back.
  void forget_lost_folders();
  /// Moves away what has taken a remembered name, and drops the entries that are as they were.
  [[nodiscard]] Status clear_names(const os::Fd& bin, std::vector<std::string>& lines);
  [[nodiscard]] Status bring_back_entries(FileId folder, const os::Fd& into);
  [[nodiscard]] Status bring_back(const os::Fd& old, const os::Fd& folder, const std::string& name);

  DataRoot data_;
  Group last_group_ = kTreeGroup;
  std::map<FileId, Folder> folders_;
  std::set<std::pair<FileId, FileId>> ties_;  ///< folders between which a file was renamed, in both orders
  std::set<FileId> held_;                     ///< every file of an entry, and perhaps more
  std::map<FileId, os::Fd> copies_;           ///< during a loss: what stands in for files that were deleted
};

}  // namespace ordeal::agent
