#include "node/host/duties/backup_reads.h"

#include "common/codec.h"

#include <utility>

namespace ordeal::host {
namespace {

constexpr std::uint32_t kBackupPartBytes = 1024 * 1024;
/// A pinned snapshot keeps old data on the disk, so their number and their life are limited.
constexpr std::size_t kBackupsMax = 4;
constexpr Duration kBackupPatience = seconds(30);
constexpr std::size_t kBackupPartHeaderSize = 8 + 1;

}  // namespace

Bytes encode(const BackupPart& part) {
  Encoder out;
  out.id(part.index);
  out.boolean(part.is_last);
  out.raw(part.bytes);
  return std::move(out).take();
}

std::optional<BackupPart> decode_backup_part(std::string_view body) {
  Decoder in(body);
  BackupPart part{in.id<LogIndex>(), in.boolean(), {}};
  if (!in.ok()) return std::nullopt;
  part.bytes = body.substr(kBackupPartHeaderSize);
  return part;
}

void BackupReads::read(const BackupCall& call, std::optional<LogIndex> applied, MonotonicTime now,
                       Reply reply) {
  if (!pinned_.contains(call.id)) {
    if (call.offset != 0) return reply(invalid_argument("the node no longer has this snapshot. Begin again"));
    if (!applied || *applied < call.index)
      return reply(Error{ErrorCode::kUnavailable, "this node is behind. Try again"});
    if (pinned_.size() >= kBackupsMax)
      return reply(Error{ErrorCode::kUnavailable, "too many backups are under way. Try again"});
    pinned_[call.id].index = *applied;
    storage_.carry_out(SnapshotTake{call.id}, *applied);
  }
  Pinned& pinned = pinned_.at(call.id);
  if (pinned.reply) return reply(Error{ErrorCode::kUnavailable, "a part is being read. Try again"});
  pinned.until = now + kBackupPatience;
  pinned.reply = std::move(reply);
  storage_.carry_out(SnapshotRead{call.id, call.offset, kBackupPartBytes}, pinned.index);
  storage_.flush();
}

bool BackupReads::take(Input& input) {
  if (const auto* taken = std::get_if<SnapshotTaken>(&input)) return pinned_.contains(taken->id);
  auto* chunk = std::get_if<SnapshotChunk>(&input);
  if (chunk == nullptr) return false;
  const auto found = pinned_.find(chunk->id);
  if (found == pinned_.end() || !found->second.reply) return false;
  Pinned& pinned = found->second;
  if (chunk->last) pinned.until = MonotonicTime();
  std::exchange(pinned.reply, {})(BackupPart{pinned.index, chunk->last, std::move(chunk->bytes)});
  return true;
}

void BackupReads::expire(MonotonicTime now) {
  std::erase_if(pinned_, [&](const auto& entry) {
    if (entry.second.until > now) return false;
    storage_.carry_out(SnapshotDrop{entry.first}, entry.second.index);
    return true;
  });
}

}  // namespace ordeal::host
