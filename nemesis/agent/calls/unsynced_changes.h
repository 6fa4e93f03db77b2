#pragma once
// A power loss on any file system, for a program in any language. The listener shows each call here before it
// goes on. The old bytes, sizes and names are kept until their sync, and a loss puts them back.
//
// Nothing that was synced is ever lost. Where that is in doubt, a change counts as synced: from the moment a
// sync is let go, and whenever a limit of memory or descriptors is reached. docs/reference/disk-model.md has
// the rules.

#include "nemesis/agent/calls/file_call.h"
#include "nemesis/agent/calls/unsynced_file.h"
#include "nemesis/agent/calls/unsynced_names.h"
#include "nemesis/agent/unsynced_writes.h"

#include <map>
#include <set>
#include <string>

namespace ordeal::agent {

class UnsyncedChanges {
 public:
  /// `spared`: a file of Ordeal's own, which the node may map.
  UnsyncedChanges(DataRoot data, const std::string& spared)
      : data_(std::move(data)), spared_(data_.below(spared)), names_(data_) {}

  /// Changes are kept only from here on, so the node's start does not pay for that.
  void begin() { has_begun_ = true; }
  /// Everything counts as synced.
  void sync_all();
  /// Just before the call goes on.
  void before(const FileCall& call);
  /// In place of `before`, if a fault makes the call fail.
  void before_failure(const FileCall& call);
  /// While a durable write that `before` has seen is withheld, it does not return, and a loss can tear it.
  void set_withheld(const FileCall& write, bool is_withheld);
  /// All of the node's processes have ended.
  void node_ended();
  void node_started();

  /// The node has io_uring or asynchronous I/O, by which it may have synced anything.
  [[nodiscard]] bool is_blind() const { return is_blind_; }
  /// A failed sync has dropped bytes, of which the kernel knows nothing.
  [[nodiscard]] bool has_dropped_bytes() const;
  /// Whether the file's changes are seen here.
  [[nodiscard]] bool follows(FileId file) const { return seen_.contains(file) && !too_large_.contains(file); }

  /// A file that has changed since its last sync, and fits this pattern of a trigger. Empty: there is none.
  [[nodiscard]] std::string find_unsynced(const std::string& pattern) const;

  /// Requires: the node's processes are dead.
  [[nodiscard]] Result<Loss> lose(PowerShape shape, const Rng& rng);
  /// Loses only the bytes of failed syncs, and returns their number. The rest of those files counts as
  /// synced. Requires: the node's processes are dead.
  [[nodiscard]] Result<std::uint64_t> lose_dropped();
  /// Closes all files, so that their file system can be unmounted.
  void drop();

 private:
  struct DurableWrite {
    FileCall call;
    ByteRange range;
    bool is_withheld = false;
  };

  /// Null: the call is not about a regular file of the data folder.
  [[nodiscard]] UnsyncedFile* file_of(const FileCall& call);
  void before_change(const FileCall& call, ByteRange range);
  void before_write(const FileCall& call);
  void before_resize(const FileCall& call);
  void before_rename(const FileCall& call);
  void before_map(const FileCall& call);
  /// Before a call takes a name from a file.
  void before_unlink(const FileCall& call);
  [[nodiscard]] bool is_written_durably(FileId file) const;
  /// Syncs the durable writes that have returned before this call. Null: all that were let go have.
  void finish_durable_writes(const FileCall* next);
  /// Linux reports a failed write-back once to each descriptor. The listener tells only one, so a sync
  /// through another must keep its promise.
  void redirty_unless_told(const FileCall& sync);
  void sync(FileId file, ByteRange range = {});
  /// All of the file counts as synced, and it is no longer followed.
  void forget(FileId file);
  void save_mapped(FileId id, UnsyncedFile& file);
  /// Runs `change`, and keeps `saved_bytes_` right.
  template <class Change>
  void update(UnsyncedFile& file, Change change) {
    saved_bytes_ -= file.saved_bytes();
    change();
    saved_bytes_ += file.saved_bytes();
  }
  [[nodiscard]] std::vector<std::int64_t> change_times() const;
  void forget_if_changed_by_others();
  /// Finds a name for each file that was opened without one, or has lost that one.
  void name_linked_files();

  DataRoot data_;
  std::string spared_;
  bool has_begun_ = false;
  bool is_blind_ = false;
  std::map<FileId, UnsyncedFile> files_;
  UnsyncedNames names_;
  std::int64_t saved_bytes_ = 0;             ///< in `files_`
  std::vector<FileId> unlinked_;             ///< the last files that were about to lose a name
  std::vector<FileId> nameless_;             ///< the last files that were made with O_TMPFILE
  std::map<FileId, CallerDescriptor> told_;  ///< who has got the error of a file's last failed sync
  std::set<FileId> seen_;
  /// Writes through a mapping make no call, so all of such a file is saved at each sync. It stays in
  /// `files_`.
  std::set<FileId> mapped_;
  std::set<FileId> too_large_;                             ///< mapped, and not saved
  std::map<pid_t, DurableWrite> durable_writes_;           ///< by thread; they may still be under way
  std::optional<std::vector<std::int64_t>> times_at_end_;  ///< while the node is down
};

}  // namespace ordeal::agent
