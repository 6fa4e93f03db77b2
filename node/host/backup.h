#pragma once
// A backup is the replicated state at one index of the log, in a file. It does not depend on the protocol.
//
//   "ORDEALBK", u32 version, u64 index, u32 crc32c of all that, and the stream of duties/snapshot_stream.h

#include "common/result.h"
#include "node/host/addresses.h"

#include <fstream>
#include <string>

namespace ordeal::host {

/// Fetches the state from the node whose API is at `from`. The state includes every write that was
/// acknowledged before this call. `path` appears only once it is whole and durable. Returns the index.
[[nodiscard]] Result<LogIndex> take_backup(const Address& from, const std::string& path);

class BackupFile {
 public:
  /// Reads the whole file once, and refuses it unless every checksum is right.
  [[nodiscard]] static Result<BackupFile> open(const std::string& path);

  [[nodiscard]] LogIndex index() const { return index_; }
  /// The next part of the stream. Empty: it has ended.
  [[nodiscard]] Bytes next();

 private:
  std::ifstream file_;
  LogIndex index_;
};

}  // namespace ordeal::host
