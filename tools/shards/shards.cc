#include "tools/shards/shards.h"

#include "tools/shards/shard_record.h"

#include <fmt/format.h>

#include <charconv>

namespace ordeal::shards {
namespace {

/// Takes the label and the decimal number after it from the front of the text.
template <class Number>
bool take_labelled(std::string_view& text, std::string_view label, Number& number) {
  if (!text.starts_with(label)) return false;
  const auto read = std::from_chars(text.data() + label.size(), text.data() + text.size(), number);
  text.remove_prefix(static_cast<std::size_t>(read.ptr - text.data()));
  return read.ec == std::errc();
}

}  // namespace

std::optional<Shard> parse_shard(std::string_view text, bool from_zero) {
  Shard shard;
  const bool read =
      take_labelled(text, "", shard.index) && take_labelled(text, "/", shard.count) && text.empty();
  if (from_zero && shard.index == 0) shard.index = shard.count;
  if (read && shard.index >= 1 && shard.index <= shard.count && shard.count <= kShardsMax) return shard;
  return std::nullopt;
}

bool shard_is_complete(const std::filesystem::path& store, Shard shard) {
  const Result<ShardRecord> record = read_shard_record(shard_record_path(store, shard));
  return record.ok() && record->state == ShardState::kFinished && record->shard.index == shard.index &&
         record->shard.count == shard.count;
}

std::string print_shard_progress(const ShardProgress& progress) {
  return fmt::format("progress: shard={}/{} done={} total={} failed={}", progress.shard.index,
                     progress.shard.count, progress.done, progress.total, progress.failed);
}

std::optional<ShardProgress> parse_shard_progress(std::string_view line) {
  ShardProgress progress;
  const bool read =
      take_labelled(line, "progress: shard=", progress.shard.index) &&
      take_labelled(line, "/", progress.shard.count) && take_labelled(line, " done=", progress.done) &&
      take_labelled(line, " total=", progress.total) && take_labelled(line, " failed=", progress.failed);
  if (!read || progress.shard.index == 0 || progress.shard.index > progress.shard.count) return std::nullopt;
  return progress;
}

}  // namespace ordeal::shards
