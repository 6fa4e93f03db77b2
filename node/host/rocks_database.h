#pragma once
// One node's RocksDB and the layout of its keys: column families `default` (what the host notes), `log` and
// `state`, where a state key is preceded by its generation (4 bytes, big endian) so that an installed
// snapshot replaces the state by one small record. Private to host_rocksdb.

#include "common/ids.h"
#include "common/result.h"
#include "node/host/damaged_files.h"
#include "node/host/durable_mark.h"
#include "node/host/duties/snapshot_stream.h"
#include "node/host/overlay.h"
#include "node/host/own_files.h"
#include "node/host/rocks_full_disk.h"
#include "node/host/rocks_options.h"
#include "node/host/rocks_read_guard.h"
#include "node/store.h"

#include <rocksdb/db.h>
#include <rocksdb/env.h>
#include <rocksdb/listener.h>
#include <rocksdb/wal_filter.h>
#include <rocksdb/write_batch.h>

#include <atomic>
#include <cstdint>
#include <memory>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

namespace ordeal::host {

using Generation = StrongInt<struct GenerationTag, std::uint32_t>;

/// An Error with RocksDB's words: kCorruption, kResourceExhausted (no space) or kInternal.
[[nodiscard]] Error rocks_error(const rocksdb::Status& status, std::string_view doing);

/// Without it a power loss may take the name of what was made in `directory`, and everything below the name.
[[nodiscard]] Status sync_directory(rocksdb::Env& env, const std::string& directory);

class RocksDatabase {
 public:
  /// What the host had noted when the database was opened.
  struct Notes {
    Generation generation;
    LogIndex applied;
    std::uint64_t incarnation = 0;
    bool replaces_damaged = false;  ///< as in Storage
  };

  /// Opens or creates, checks the identity, counts the incarnation and sweeps up generations that are not in
  /// use.
  [[nodiscard]] static Result<std::unique_ptr<RocksDatabase>> open(const RocksOptions& options);
  RocksDatabase(const RocksDatabase&) = delete;
  RocksDatabase& operator=(const RocksDatabase&) = delete;
  ~RocksDatabase();

  [[nodiscard]] const Notes& notes() const { return notes_; }
  [[nodiscard]] rocksdb::DB& db() { return *db_; }
  /// A write or a sync of the log file failed: what follows cannot be appended any more. Only becomes true.
  [[nodiscard]] bool log_write_failed() const { return watcher_->log_write_failed; }
  [[nodiscard]] bool has_proved_damage() const { return guard_->has_proved_damage(); }
  [[nodiscard]] DamagedFiles damaged_files() const { return {*env_, *own_files_, directory_}; }
  /// Until this is set, a write that finds no room in the log file fails. Requires: no write is under way.
  void on_full_disk(WaitForRoom wait) { wait_for_room_ = std::move(wait); }

  /// Notes that everything written so far is durable. To be called after each synced write.
  [[nodiscard]] Status note_durable();

  void add(const Batch& batch, Generation generation, rocksdb::WriteBatch& out) const;
  void put_state(Generation generation, std::string_view key, std::string_view value,
                 rocksdb::WriteBatch& out) const;
  void note_applied(LogIndex index, rocksdb::WriteBatch& out) const;
  void note_generation(Generation generation, rocksdb::WriteBatch& out) const;
  void drop_generation(Generation generation, rocksdb::WriteBatch& out) const;

  [[nodiscard]] Result<std::optional<Bytes>> get(Space space, Generation generation,
                                                 std::string_view key) const;
  /// Walks [first, last) of a space; an empty `last` is its end. `status` must be asked afterwards.
  [[nodiscard]] std::unique_ptr<StateCursor> range(Space space, Generation generation, std::string_view first,
                                                   std::string_view last) const;
  /// Pins the state as it is now.
  [[nodiscard]] std::unique_ptr<StateCursor> pin(Generation generation) const;

 private:
  /// Told by RocksDB where an error came from, which the status of a write does not say.
  class Watcher : public rocksdb::EventListener {
   public:
    /// The names of the reasons mislead. With several column families a flush begins by syncing the log files
    /// that are closed, and kFlush says that this failed. A table or a manifest that could not be written is
    /// kFlushNoWAL, kManifestWriteNoWAL, kCompaction or kManifestWrite: everything is in the log still.
    void OnBackgroundError(rocksdb::BackgroundErrorReason reason, rocksdb::Status* status) override {
      guard->note(*status);
      if (reason == rocksdb::BackgroundErrorReason::kFlush ||
          reason == rocksdb::BackgroundErrorReason::kWriteCallback ||
          reason == rocksdb::BackgroundErrorReason::kMemTable)
        log_write_failed = true;
    }
    /// RocksDB is about to begin a new log file. Unsynced writes at the end of the old one must not be lost
    /// while later ones in the new one are kept:
    ///   1. effects of entry 7 go to the end of the old file, unsynced
    ///   2. effects of entry 8 go to the new file; the kernel happens to write that back first
    ///   3. power loss: the state has entry 8 and the applied index says 8, but entry 7 is missing
    void OnMemTableSealed(const rocksdb::MemTableInfo& /*info*/) override {
      if (db != nullptr && !db.load()->SyncWAL().ok()) log_write_failed = true;
    }
    std::shared_ptr<ReadGuard> guard;
    std::atomic<rocksdb::DB*> db = nullptr;
    std::atomic<bool> log_write_failed = false;
  };

  explicit RocksDatabase(const RocksOptions& how);

  [[nodiscard]] Status open_files(const RocksOptions& how);
  [[nodiscard]] Status open_database(const RocksOptions& how);
  [[nodiscard]] Status check_owner(const std::string& identity) const;
  [[nodiscard]] Status check_mark() const;
  [[nodiscard]] Status read_notes();
  [[nodiscard]] Status write_notes(const std::string& identity);
  void close();
  [[nodiscard]] Result<std::optional<std::uint64_t>> read_number(std::string_view key) const;
  [[nodiscard]] rocksdb::ColumnFamilyHandle* family(Space space) const;
  [[nodiscard]] static Bytes full_key(Space space, Generation generation, std::string_view key);
  [[nodiscard]] static Bytes end_of(Space space, Generation generation);

  std::string directory_;
  std::shared_ptr<Watcher> watcher_;
  WaitForRoom wait_for_room_;
  std::shared_ptr<ReadGuard> guard_;
  std::shared_ptr<OwnFiles> own_files_;
  std::unique_ptr<rocksdb::Env> env_;  // outlives db_ and mark_
  std::unique_ptr<DurableMark> mark_;
  std::unique_ptr<rocksdb::WalFilter> no_gaps_;  // asked while the database opens
  std::unique_ptr<rocksdb::DB> db_;
  std::vector<rocksdb::ColumnFamilyHandle*> families_;  // default, log, state
  Notes notes_;
};

}  // namespace ordeal::host
