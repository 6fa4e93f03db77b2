#include "node/host/commands.h"

#include "node/host/backup.h"
#include "node/host/duties/map_state.h"
#include "node/host/protocols.h"
#include "node/protocols/catalog.h"

#include <fmt/format.h>

#include <algorithm>
#include <condition_variable>
#include <filesystem>
#include <mutex>
#include <optional>
#include <utility>

namespace ordeal::host {
namespace {

constexpr SnapshotId kCopyId{1};
constexpr std::uint32_t kCopyPartBytes = 1024 * 1024;
constexpr const char* kHowToGrow =
    "Do not repeat this on the others. Start this node, start them with empty data folders, and add them "
    "with "
    "POST /v1/members.";

/// A storage whose every step is waited for.
class OpenedFolder : private StorageSink {
 public:
  explicit OpenedFolder(std::unique_ptr<Storage> storage) : storage_(std::move(storage)) {
    storage_->start(*this);
  }
  ~OpenedFolder() override { storage_->stop(); }

  [[nodiscard]] const StoreView& view() const { return storage_->view(); }
  [[nodiscard]] LogIndex applied() const { return storage_->applied_at_open(); }

  [[nodiscard]] Status write(Batch batch) {
    storage_->write(Ticket(1), std::move(batch));
    return wait();
  }
  [[nodiscard]] Status carry_out(SnapshotStep step) {
    storage_->carry_out(std::move(step), applied());
    return wait();
  }
  /// Requires: a snapshot was taken.
  [[nodiscard]] Result<Bytes> read_part(std::uint64_t offset) {
    if (Status read = carry_out(SnapshotRead{kCopyId, offset, kCopyPartBytes}); !read.ok())
      return read.error();
    return std::move(std::get<SnapshotChunk>(inputs_.back()).bytes);
  }

 private:
  Status wait() {
    storage_->flush();
    std::unique_lock lock(mutex_);
    done_.wait(lock, [this] { return outcome_.has_value(); });
    return *std::exchange(outcome_, std::nullopt);
  }
  void end_step(Status outcome, std::vector<Input> inputs) {
    const std::lock_guard lock(mutex_);
    outcome_ = std::move(outcome);
    inputs_ = std::move(inputs);
    done_.notify_one();
  }
  void advanced(StorageProgress progress) override { end_step({}, std::move(progress.inputs)); }
  void failed(Error error) override { end_step(std::move(error), {}); }
  void wrote(Duration /*sync*/, std::uint64_t /*bytes*/) override {}

  std::unique_ptr<Storage> storage_;
  std::mutex mutex_;
  std::condition_variable done_;
  std::optional<Status> outcome_;  // guarded by mutex_
  std::vector<Input> inputs_;      // of the last step
};

Result<Refounding> refound(const NodeOptions& options, const StoreView& store, LogIndex applied) {
  Rng rng(fresh_seed());
  return find_protocol(options.protocol)->refound(options.id, store, applied, rng);
}

/// The state and the log change in the last step, so a command that is interrupted can be run again.
/// `part_at` gives the state's stream, and nothing at its end.
Status install(OpenedFolder& folder, const std::function<Result<Bytes>(std::uint64_t offset)>& part_at,
               LogIndex index, const Batch& log) {
  for (std::uint64_t offset = 0;;) {
    Result<Bytes> part = part_at(offset);
    if (!part.ok()) return part.error();
    const std::size_t size = part->size();
    if (size == 0) break;
    if (Status staged = folder.carry_out(SnapshotStage{kCopyId, offset, std::move(*part)}); !staged.ok())
      return staged;
    offset += size;
  }
  Batch batch;
  batch.erase_range(Space::kLog, "", "\xff");
  batch.changes.insert(batch.changes.end(), log.changes.begin(), log.changes.end());
  return folder.carry_out(SnapshotInstall{kCopyId, index, std::move(batch)});
}

Status restore(const NodeOptions& options, OpenedFolder& folder) {
  Result<BackupFile> backup = BackupFile::open(options.operands.front());
  if (!backup.ok()) return backup.error();
  const Result<Refounding> founded = refound(options, MapState(), backup->index());
  if (!founded.ok()) return founded.error();
  return install(
      folder, [&](std::uint64_t /*offset*/) { return backup->next(); }, backup->index(), founded->batch);
}

Error has_no_data(const std::string& directory) {
  return invalid_argument(
      fmt::format("{} has no data to continue from. Choose another node, or name a copy that was moved aside",
                  directory));
}

Status continue_from_copy(const NodeOptions& options, const OpenFolder& open_folder, OpenedFolder& folder) {
  NodeOptions of_copy = options;
  of_copy.data = options.operands.front();
  of_copy.salvages = true;
  if (std::error_code error; !std::filesystem::exists(of_copy.data + "/CURRENT", error) &&
                             !std::filesystem::exists(of_copy.data + "/IDENTITY", error))
    return has_no_data(of_copy.data);
  auto storage = open_folder(of_copy);
  if (!storage.ok()) return storage.error();
  OpenedFolder copy(std::move(*storage));
  const Result<Refounding> founded = refound(options, copy.view(), copy.applied());
  if (!founded.ok()) return founded.error();
  if (!founded->keeps_data) return has_no_data(of_copy.data);
  Batch log;
  Status status = copy.view().scan(Space::kLog, "", "", [&](std::string_view key, std::string_view value) {
    log.put(Space::kLog, Bytes(key), Bytes(value));
    return true;
  });
  if (status.ok()) status = copy.carry_out(SnapshotTake{kCopyId});
  if (!status.ok()) return status;
  log.changes.insert(log.changes.end(), founded->batch.changes.begin(), founded->batch.changes.end());
  return install(
      folder, [&](std::uint64_t offset) { return copy.read_part(offset); }, copy.applied(), log);
}

/// Whether the store has a record that `founding` does not replace. That also finds the data of another
/// protocol.
Result<bool> has_other_records(const StoreView& store, const Batch& founding) {
  bool has_other = false;
  for (const Space space : {Space::kLog, Space::kState}) {
    const Status scanned = store.scan(space, "", "", [&](std::string_view key, std::string_view /*value*/) {
      has_other = has_other || std::ranges::none_of(founding.changes, [&](const Batch::Change& change) {
                    return change.space == space && change.key == key;
                  });
      return !has_other;
    });
    if (!scanned.ok()) return scanned.error();
  }
  return has_other;
}

Status found_cluster(const NodeOptions& options, const OpenFolder& open_folder) {
  const bool is_in_place = options.command == NodeCommand::kContinue && options.operands.empty();
  if (std::error_code error; is_in_place && !std::filesystem::exists(options.data, error))
    return has_no_data(options.data);
  auto storage = open_folder(options);
  if (!storage.ok()) return storage.error();
  OpenedFolder folder(std::move(*storage));
  Result<Refounding> own = refound(options, folder.view(), folder.applied());
  if (!own.ok()) return own.error();
  if (is_in_place) return own->keeps_data ? folder.write(std::move(own->batch)) : has_no_data(options.data);
  const Result<bool> has_other = has_other_records(folder.view(), own->batch);
  if (!has_other.ok()) return has_other.error();
  if (own->keeps_data || *has_other) {
    return invalid_argument(fmt::format(
        "{} has data, which this command would replace. Give an empty folder as --data", options.data));
  }
  if (options.command == NodeCommand::kInit) return folder.write(std::move(own->batch));
  if (options.command == NodeCommand::kRestore) return restore(options, folder);
  return continue_from_copy(options, open_folder, folder);
}

Result<std::string> back_up(const std::string& address, const std::string& path) {
  const Result<Address> from = parse_address(address);
  if (!from.ok()) return from.error();
  const Result<LogIndex> index = take_backup(*from, path);
  if (!index.ok()) return index.error();
  return fmt::format("{} has the state up to entry {}.\n", path, *index);
}

}  // namespace

Result<std::string> run_command(const NodeOptions& options, const OpenFolder& open_folder) {
  if (options.command == NodeCommand::kBackup) return back_up(options.operands[0], options.operands[1]);
  const ProtocolRow* row = find_protocol(options.protocol);
  if (row == nullptr) return check_protocol(options).error();
  if (row->refound == nullptr || (options.command != NodeCommand::kInit && !has_backups(options)))
    return invalid_argument(fmt::format("{} does not have this command. Check --protocol", options.protocol));
  if (options.storage != StorageKind::kRocksdb)
    return invalid_argument("this command changes a data folder. Remove --storage memory");
  if (Status founded = found_cluster(options, open_folder); !founded.ok()) return founded.error();
  const std::string name = node_name(options.id);
  if (!row->powers.members) return fmt::format("{} will serve from its next start on.\n", name);
  const char* lost = "";
  if (options.command == NodeCommand::kRestore) lost = "It has the backup's state, and no later write.\n";
  if (options.command == NodeCommand::kContinue)
    lost = "It keeps all that could be read. Later writes may be lost, even if they were acknowledged.\n";
  return fmt::format("{} is now the only voter of a new cluster.\n{}{}\n", name, lost, kHowToGrow);
}

}  // namespace ordeal::host
