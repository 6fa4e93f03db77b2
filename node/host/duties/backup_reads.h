#pragma once
// Serves the state to `ordeal-node backup`, part by part. The first part pins a snapshot, which the protocol
// never hears of.

#include "node/host/duties/storage.h"

#include <cstdint>
#include <functional>
#include <map>
#include <optional>

namespace ordeal::host {

struct BackupCall {
  SnapshotId id;   ///< chosen at random by the client
  LogIndex index;  ///< the state must include this entry
  std::uint64_t offset = 0;
};

struct BackupPart {
  LogIndex index;  ///< the last entry that the state includes
  bool is_last = false;
  Bytes bytes;  ///< of the snapshot's stream
};
/// u64 index, bool is_last, and then the bytes.
[[nodiscard]] Bytes encode(const BackupPart& part);
[[nodiscard]] std::optional<BackupPart> decode_backup_part(std::string_view body);

class BackupReads {
 public:
  /// kUnavailable: ask again later. kInvalidArgument: the snapshot is gone.
  using Reply = std::function<void(const Result<BackupPart>&)>;

  /// `storage` outlives this.
  explicit BackupReads(Storage& storage) : storage_(storage) {}

  /// `applied`: the index of the state, or none while a snapshot replaces it.
  void read(const BackupCall& call, std::optional<LogIndex> applied, MonotonicTime now, Reply reply);
  /// False: this report of the storage is the protocol's.
  [[nodiscard]] bool take(Input& input);
  /// Lets go of the snapshots that are read, or whose client has gone.
  void expire(MonotonicTime now);

 private:
  struct Pinned {
    LogIndex index;
    MonotonicTime until;
    Reply reply;  ///< empty: no read is under way
  };

  Storage& storage_;
  std::map<SnapshotId, Pinned> pinned_;
};

}  // namespace ordeal::host
