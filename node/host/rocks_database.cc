#include "node/host/rocks_database.h"

#include "common/codec.h"
#include "node/host/rocks_plants.h"

#include <fmt/format.h>
#include <rocksdb/convenience.h>
#include <rocksdb/filter_policy.h>
#include <rocksdb/options.h>
#include <rocksdb/table.h>
#include <spdlog/spdlog.h>

#include <cerrno>
#include <filesystem>
#include <system_error>

namespace ordeal::host {
namespace {

constexpr std::uint64_t kFormat = 1;
constexpr std::string_view kFormatKey = "format";
constexpr std::string_view kIdentityKey = "identity";
constexpr std::string_view kIncarnationKey = "incarnation";
constexpr std::string_view kGenerationKey = "generation";
constexpr std::string_view kAppliedKey = "applied";

rocksdb::Slice slice(std::string_view bytes) {
  return {bytes.data(), bytes.size()};
}

std::string_view view(const rocksdb::Slice& bytes) {
  return {bytes.data(), bytes.size()};
}

Bytes number(std::uint64_t n) {
  Encoder encoder;
  encoder.u64(n);
  return std::move(encoder).take();
}

Bytes generation_prefix(Generation generation) {
  return big_endian_key(generation.value()).substr(4);
}

rocksdb::DBOptions database_options(const RocksOptions& how) {
  rocksdb::DBOptions options;
  options.create_if_missing = true;
  options.create_missing_column_families = true;
  // The default would drop everything behind a damaged record in the middle of the log file without a word,
  // acknowledged writes among it. A torn record at the very end is what a crash leaves.
  options.wal_recovery_mode = rocksdb::WALRecoveryMode::kTolerateCorruptedTailRecords;
  // PLANT S2
  if (how.plants.has(StorageBug::kS2) || how.salvages)
    options.wal_recovery_mode = rocksdb::WALRecoveryMode::kPointInTimeRecovery;
  options.paranoid_checks = true;
  options.allow_concurrent_memtable_write = false;  // there is one writer
  options.max_total_wal_size = 4 * how.write_buffer_bytes;
  options.max_background_jobs = 2;
  options.max_open_files = 512;
  options.info_log = make_info_log();
  options.stats_dump_period_sec = 0;
  options.stats_persist_period_sec = 0;
  return options;
}

rocksdb::ColumnFamilyOptions family_options(const RocksOptions& how) {
  rocksdb::ColumnFamilyOptions options;
  options.write_buffer_size = how.write_buffer_bytes;
  options.compression = rocksdb::kNoCompression;
  rocksdb::BlockBasedTableOptions table;
  table.filter_policy.reset(rocksdb::NewBloomFilterPolicy(10));
  options.table_factory.reset(rocksdb::NewBlockBasedTableFactory(table));
  return options;
}

/// Watches the log files as they are read at the opening. RocksDB skips a stretch of zeros in the middle of
/// one without a word, and does not notice when one ends early and the next one goes on; but every record
/// says at which sequence number it begins.
class NoGaps : public rocksdb::WalFilter {
 public:
  [[nodiscard]] const char* Name() const override { return "a gap in the log files"; }
  WalProcessingOption LogRecordFound(unsigned long long /*log*/, const std::string& /*name*/,
                                     const rocksdb::WriteBatch& batch, rocksdb::WriteBatch* /*changed*/,
                                     bool* /*is_changed*/) override {
    const std::uint64_t begin = Decoder(batch.Data()).u64();
    if (next_ && *next_ != begin) return WalProcessingOption::kCorruptedRecord;
    next_ = begin + static_cast<std::uint64_t>(batch.Count());
    return WalProcessingOption::kContinueProcessing;
  }

 private:
  std::optional<std::uint64_t> next_;  // the sequence number that the next record begins at
};

/// Whether RocksDB met this error of the system. Its sentences end with it; the path before may say anything.
bool ends_with_error(const std::string& text, int error_number) {
  return text.ends_with(": " + std::generic_category().message(error_number));
}

Error open_error(const std::string& directory, const rocksdb::Status& status, bool is_damaged) {
  const std::string text = status.ToString();
  // Held by another process, and by this one.
  if (text.starts_with("IO error: While lock file: ") ||
      text.starts_with("IO error: lock hold by current process"))
    return {ErrorCode::kUnavailable,
            fmt::format("data directory {} is in use by another process ({})", directory, text)};
  if (ends_with_error(text, EACCES) || ends_with_error(text, EROFS))
    return {ErrorCode::kPermissionDenied,
            fmt::format("data directory {} is not writable for this user ({})", directory, text)};
  if (status.IsNoSpace())
    return {ErrorCode::kResourceExhausted,
            fmt::format("no space for data directory {}. Free some space and start again", directory)};
  if (is_damaged)
    return {ErrorCode::kCorruption, fmt::format("data directory {} is damaged: {}", directory, text)};
  return {ErrorCode::kCorruption,
          fmt::format("data directory {} cannot be opened: {}. Check the disk, and start the node again",
                      directory, text)};
}

/// Makes the directory and those above it, durably: RocksDB syncs the directory, but not the name of the
/// directory. An earlier start may have been killed before its sync, so a directory that is there is synced
/// too.
Status make_directory(rocksdb::Env& env, const std::string& directory) {
  const std::filesystem::path path(directory);
  const std::string above = path.has_parent_path() ? path.parent_path().string() : ".";
  if (!env.FileExists(directory).ok()) {
    if (above != directory && !env.FileExists(above).ok()) {
      if (Status made = make_directory(env, above); !made.ok()) return made;
    }
    const rocksdb::Status made = env.CreateDirIfMissing(directory);
    const std::string text = made.ToString();
    if (!made.ok())
      return Error{ends_with_error(text, EACCES) ? ErrorCode::kPermissionDenied : ErrorCode::kInternal,
                   fmt::format("cannot create data directory {}: {}", directory, text)};
  }
  return sync_directory(env, above);
}

/// Walks the keys of a family up to `end`, or to its last if that is empty. It shows them without `prefix`.
class RocksCursor : public StateCursor {
 public:
  /// `pins`: for a snapshot, which is read once and slowly.
  RocksCursor(rocksdb::DB& db, ReadGuard& guard, rocksdb::ColumnFamilyHandle* family, Bytes prefix, Bytes end,
              bool pins)
      : db_(db),
        guard_(guard),
        prefix_(std::move(prefix)),
        end_(std::move(end)),
        bound_(end_),
        pin_(pins ? db.GetSnapshot() : nullptr) {
    rocksdb::ReadOptions options;
    options.snapshot = pin_;
    options.fill_cache = !pins;
    if (!end_.empty()) options.iterate_upper_bound = &bound_;
    it_.reset(db.NewIterator(options, family));
  }
  ~RocksCursor() override {
    it_.reset();
    if (pin_ != nullptr) db_.ReleaseSnapshot(pin_);
  }

  void seek(std::string_view key) override { it_->Seek(prefix_ + Bytes(key)); }
  [[nodiscard]] bool valid() const override { return it_->Valid() && guard_.status().ok(); }
  [[nodiscard]] std::string_view key() const override { return view(it_->key()).substr(prefix_.size()); }
  [[nodiscard]] std::string_view value() const override { return view(it_->value()); }
  void next() override { it_->Next(); }
  [[nodiscard]] Status status() const override {
    const rocksdb::Status status = it_->status().ok() ? rocksdb::Status(guard_.status()) : it_->status();
    if (status.ok()) return {};
    guard_.note(status);
    return rocks_error(status, pin_ != nullptr ? "reading a snapshot" : "reading a range");
  }

 private:
  rocksdb::DB& db_;
  ReadGuard& guard_;
  Bytes prefix_;
  Bytes end_;
  rocksdb::Slice bound_;
  const rocksdb::Snapshot* pin_;
  std::unique_ptr<rocksdb::Iterator> it_;
};

}  // namespace

Error rocks_error(const rocksdb::Status& status, std::string_view doing) {
  ErrorCode code = ErrorCode::kInternal;
  if (status.IsCorruption()) code = ErrorCode::kCorruption;
  if (status.IsNoSpace()) code = ErrorCode::kResourceExhausted;
  return {code, fmt::format("RocksDB failed {}: {}", doing, status.ToString())};
}

Status sync_directory(rocksdb::Env& env, const std::string& directory) {
  std::unique_ptr<rocksdb::Directory> handle;
  rocksdb::Status status = env.NewDirectory(directory, &handle);
  // Ignored: who made a directory that this user may not read has to see to it.
  if (ends_with_error(status.ToString(), EACCES)) return {};
  if (status.ok()) status = handle->Fsync();
  return status.ok() ? Status() : rocks_error(status, "syncing directory " + directory);
}

RocksDatabase::RocksDatabase(const RocksOptions& how)
    : directory_(how.directory),
      watcher_(std::make_shared<Watcher>()),
      guard_(std::make_shared<ReadGuard>(how.file_system ? how.file_system : rocksdb::FileSystem::Default())),
      own_files_(std::make_shared<OwnFiles>(with_plants(guard_, how.plants))),
      env_(rocksdb::NewCompositeEnv(
          with_allocated_wal(own_files_, [this] { return wait_for_room_ && wait_for_room_(); }))) {
  watcher_->guard = guard_;
}

Result<std::unique_ptr<RocksDatabase>> RocksDatabase::open(const RocksOptions& how) {
  std::unique_ptr<RocksDatabase> database(new RocksDatabase(how));
  Status status = database->open_files(how);
  if (!status.ok() && database->has_proved_damage()) {
    if (!how.repairs) return Error{ErrorCode::kCorruption, status.error().message + ". " + how.damage_advice};
    spdlog::warn("{}. The node starts empty, and its peers repair it", status.error().message);
    database->close();
    if (Status condemned = database->damaged_files().condemn(); !condemned.ok()) return condemned.error();
    database.reset(new RocksDatabase(how));
    status = database->open_files(how);
  }
  if (!status.ok()) return status.error();
  return database;
}

Status RocksDatabase::open_files(const RocksOptions& how) {
  if (how.salvages) {
    if (const rocksdb::Status adopted = own_files_->adopt_in_memory(directory_); !adopted.ok())
      return rocks_error(adopted, "listing " + directory_);
    const Status opened = open_database(how);
    return opened.ok() ? read_notes() : opened;
  }
  if (Status made = make_directory(*env_, directory_); !made.ok()) return made;
  if (Status moved = damaged_files().move_aside(); !moved.ok()) return moved;
  const Result<bool> replaces_damaged = damaged_files().exist();
  if (!replaces_damaged.ok()) return replaces_damaged.error();
  notes_.replaces_damaged = *replaces_damaged;

  if (Status opened = open_database(how); !opened.ok()) return opened;
  // The folder of another node is left alone, even if it is damaged.
  if (Status own = check_owner(how.identity); !own.ok()) return own;
  auto mark = DurableMark::open(*env_, directory_);
  if (!mark.ok()) return mark.error();
  mark_ = std::move(*mark);
  if (Status whole = how.plants.has(StorageBug::kS2) ? Status() : check_mark(); !whole.ok()) return whole;
  // Not before the database has opened, because a person may still put a missing file back.
  if (const rocksdb::Status dropped = own_files_->drop_unused_marks(directory_); !dropped.ok())
    return rocks_error(dropped, "listing " + directory_);
  watcher_->db = db_.get();
  if (Status read = read_notes(); !read.ok()) return read;
  return write_notes(how.identity);
}

Status RocksDatabase::open_database(const RocksOptions& how) {
  std::vector<rocksdb::ColumnFamilyDescriptor> families;
  for (const char* name : {"default", "log", "state"}) families.emplace_back(name, family_options(how));
#if ROCKSDB_MAJOR >= 10
  std::unique_ptr<rocksdb::DB> db;
#else
  rocksdb::DB* db = nullptr;
#endif
  rocksdb::DBOptions options = database_options(how);
  options.env = env_.get();
  options.listeners.push_back(watcher_);
  if (!how.plants.has(StorageBug::kS2)) no_gaps_ = std::make_unique<NoGaps>();
  options.wal_filter = no_gaps_.get();
  const rocksdb::Status status =
      how.salvages ? rocksdb::DB::OpenForReadOnly(options, directory_, families, &families_, &db)
                   : rocksdb::DB::Open(options, directory_, families, &families_, &db);
  db_ = std::unique_ptr<rocksdb::DB>(std::move(db));
  if (const rocksdb::Status read = guard_->status(); !read.ok())
    return rocks_error(read, "opening " + directory_);
  guard_->note(status);
  if (!status.ok()) return open_error(directory_, status, has_proved_damage());
  return {};
}

Status RocksDatabase::check_mark() const {
  const std::uint64_t last = db_->GetLatestSequenceNumber();
  if (last >= mark_->found()) return {};
  guard_->note(rocksdb::Status::Corruption());
  return Error{ErrorCode::kCorruption,
               fmt::format("data directory {} is damaged: it was durable up to change {} and ends at {}",
                           directory_, mark_->found(), last)};
}

Status RocksDatabase::note_durable() {
  return mark_->note(db_->GetLatestSequenceNumber());
}

RocksDatabase::~RocksDatabase() {
  close();
}

void RocksDatabase::close() {
  if (!db_) return;
  watcher_->db = nullptr;
  // Ignored: an older mark watches over less.
  if (mark_) static_cast<void>(mark_->sync());
  // Background work ends first. If a compaction meets a full disk just as Close() begins, Close() can miss
  // the recovery that this starts, and blocks until the disk has room.
  rocksdb::CancelAllBackgroundWork(db_.get(), /*wait=*/true);
  for (rocksdb::ColumnFamilyHandle* handle : families_) db_->DestroyColumnFamilyHandle(handle);
  // Ignored: everything that was promised is in the log file already.
  static_cast<void>(db_->Close());
  db_.reset();
}

Status RocksDatabase::check_owner(const std::string& identity) const {
  std::string owner;
  const rocksdb::Status found = db_->Get({}, slice(kIdentityKey), &owner);
  guard_->note(found);
  if (!found.ok() && !found.IsNotFound()) return rocks_error(found, "reading the identity");
  if (found.ok() && owner != identity)
    return invalid_argument(
        fmt::format("data directory {} belongs to {}, but this node is {}. Use another --data",
                    db_->GetName(), owner, identity));
  return {};
}

Status RocksDatabase::read_notes() {
  const auto format = read_number(kFormatKey);
  if (!format.ok()) return format.error();
  if (format->value_or(kFormat) != kFormat)
    return invalid_argument(
        fmt::format("the data directory has format {}, but this program reads format {}", **format, kFormat));
  const auto generation = read_number(kGenerationKey);
  const auto applied = read_number(kAppliedKey);
  const auto incarnation = read_number(kIncarnationKey);
  if (!generation.ok()) return generation.error();
  if (!applied.ok()) return applied.error();
  if (!incarnation.ok()) return incarnation.error();
  notes_.generation = Generation(static_cast<std::uint32_t>(generation->value_or(1)));
  notes_.applied = LogIndex(applied->value_or(0));
  notes_.incarnation = incarnation->value_or(0) + 1;
  return {};
}

Status RocksDatabase::write_notes(const std::string& identity) {
  rocksdb::WriteBatch batch;
  batch.Put(slice(kFormatKey), number(kFormat));
  batch.Put(slice(kIdentityKey), identity);
  batch.Put(slice(kIncarnationKey), number(notes_.incarnation));
  note_generation(notes_.generation, batch);
  // What a snapshot that was not finished, or the state before the last one, left behind.
  batch.DeleteRange(families_[2], generation_prefix(Generation(0)), generation_prefix(notes_.generation));
  batch.DeleteRange(families_[2], end_of(Space::kState, notes_.generation), Bytes(5, '\xff'));
  rocksdb::WriteOptions synced;
  synced.sync = true;
  const rocksdb::Status written = db_->Write(synced, &batch);
  return written.ok() ? note_durable() : Status(rocks_error(written, "writing its metadata"));
}

Result<std::optional<std::uint64_t>> RocksDatabase::read_number(std::string_view key) const {
  std::string value;
  const rocksdb::Status status = db_->Get({}, slice(key), &value);
  if (status.IsNotFound()) return std::optional<std::uint64_t>();
  guard_->note(status);
  if (!status.ok()) return rocks_error(status, "reading its metadata");
  Decoder decoder(value);
  const std::uint64_t n = decoder.u64();
  if (!decoder.finished())
    return Error{ErrorCode::kCorruption, fmt::format("metadata record {} cannot be decoded", key)};
  return std::optional<std::uint64_t>(n);
}

rocksdb::ColumnFamilyHandle* RocksDatabase::family(Space space) const {
  return space == Space::kLog ? families_[1] : families_[2];
}

Bytes RocksDatabase::full_key(Space space, Generation generation, std::string_view key) {
  if (space == Space::kLog) return Bytes(key);
  Bytes full = generation_prefix(generation);
  full.append(key);
  return full;
}

Bytes RocksDatabase::end_of(Space space, Generation generation) {
  return space == Space::kLog ? Bytes() : generation_prefix(generation + 1);
}

void RocksDatabase::add(const Batch& batch, Generation generation, rocksdb::WriteBatch& out) const {
  for (const Batch::Change& change : batch.changes) {
    rocksdb::ColumnFamilyHandle* target = family(change.space);
    const Bytes key = full_key(change.space, generation, change.key);
    switch (change.kind) {
      case Batch::Kind::kPut:
        out.Put(target, key, change.value);
        break;
      case Batch::Kind::kDelete:
        out.Delete(target, key);
        break;
      case Batch::Kind::kDeleteRange:
        // RocksDB counts an empty range when it writes it and not when it recovers it, so the sequence
        // numbers would go back; a range that ends before it begins it refuses.
        if (const Bytes end = full_key(change.space, generation, change.value); key < end)
          out.DeleteRange(target, key, end);
        break;
    }
  }
}

void RocksDatabase::put_state(Generation generation, std::string_view key, std::string_view value,
                              rocksdb::WriteBatch& out) const {
  out.Put(families_[2], full_key(Space::kState, generation, key), slice(value));
}

void RocksDatabase::note_applied(LogIndex index, rocksdb::WriteBatch& out) const {
  out.Put(slice(kAppliedKey), number(index.value()));
}

void RocksDatabase::note_generation(Generation generation, rocksdb::WriteBatch& out) const {
  out.Put(slice(kGenerationKey), number(generation.value()));
}

void RocksDatabase::drop_generation(Generation generation, rocksdb::WriteBatch& out) const {
  out.DeleteRange(families_[2], generation_prefix(generation), end_of(Space::kState, generation));
}

Result<std::optional<Bytes>> RocksDatabase::get(Space space, Generation generation,
                                                std::string_view key) const {
  Bytes value;
  const rocksdb::Status status = db_->Get({}, family(space), full_key(space, generation, key), &value);
  if (const rocksdb::Status read = guard_->status(); !read.ok()) return rocks_error(read, "reading a key");
  if (status.ok()) return std::optional<Bytes>(std::move(value));
  if (status.IsNotFound()) return std::optional<Bytes>();
  guard_->note(status);
  return rocks_error(status, "reading a key");
}

std::unique_ptr<StateCursor> RocksDatabase::range(Space space, Generation generation, std::string_view first,
                                                  std::string_view last) const {
  auto cursor = std::make_unique<RocksCursor>(
      *db_, *guard_, family(space), full_key(space, generation, {}),
      last.empty() ? end_of(space, generation) : full_key(space, generation, last), /*pins=*/false);
  cursor->seek(first);
  return cursor;
}

std::unique_ptr<StateCursor> RocksDatabase::pin(Generation generation) const {
  return std::make_unique<RocksCursor>(*db_, *guard_, families_[2], generation_prefix(generation),
                                       end_of(Space::kState, generation), /*pins=*/true);
}

}  // namespace ordeal::host
