#pragma once
// What RocksDB needs to survive a full disk. It recovers from a table that it could not write, but not from a
// failed write to its write-ahead log or its info log. Private to host_rocksdb.

#include <rocksdb/env.h>
#include <rocksdb/file_system.h>

#include <functional>
#include <memory>

namespace ordeal::host {

/// Called by the writing thread on a full disk. Waits a while; false gives the write up.
using WaitForRoom = std::function<bool()>;

/// Allocates the space of each append to a write-ahead log first, and waits while there is none. Checking the
/// free space is not enough: a flush or compaction may take it before the write.
[[nodiscard]] std::shared_ptr<rocksdb::FileSystem> with_allocated_wal(
    const std::shared_ptr<rocksdb::FileSystem>& file_system, WaitForRoom wait);

/// Sends RocksDB's warnings and errors to the node's log. In RocksDB 7.8 with assertions, as Debian builds
/// it, the default logger aborts at the first message after a failed write to its file.
[[nodiscard]] std::shared_ptr<rocksdb::Logger> make_info_log();

}  // namespace ordeal::host
