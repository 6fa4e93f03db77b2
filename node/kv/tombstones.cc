#include "node/kv/tombstones.h"

#include "node/kv/counter.h"

namespace ordeal::kv {
namespace {

constexpr std::string_view kDeletionPrefix = "dq";
constexpr std::string_view kDeletionsEnd = "dr";
constexpr std::string_view kDeletionCountKey = "dn";
constexpr std::string_view kOldestDeletionKey = "do";

Bytes deletion_key(LogIndex index, std::string_view key) {
  return (Bytes(kDeletionPrefix) + big_endian_key(index.value())).append(key);
}

}  // namespace

Result<std::vector<Deletion>> remember_deletions(const StoreView& state, LogIndex index,
                                                 std::span<const Bytes> keys, std::uint64_t remembered_max,
                                                 Batch& batch) {
  const auto before = read_counter(state, kDeletionCountKey);
  if (!before.ok()) return before.error();
  const std::uint64_t count = *before + keys.size();
  std::vector<Deletion> forgotten;
  if (count > remembered_max) {
    // The store keeps erased keys for a while, and a scan from the beginning would step over each of them.
    const auto oldest = read_counter(state, kOldestDeletionKey);
    if (!oldest.ok()) return oldest.error();
    const Status status = state.scan(
        Space::kState, deletion_key(LogIndex(*oldest), {}), kDeletionsEnd,
        [&](std::string_view key, std::string_view) {
          batch.erase(Space::kState, Bytes(key));
          key.remove_prefix(kDeletionPrefix.size());
          forgotten.push_back({LogIndex(parse_big_endian_key(key.substr(0, 8))), Bytes(key.substr(8))});
          return count - forgotten.size() > remembered_max;
        });
    if (!status.ok()) return status.error();
  }
  if (!forgotten.empty()) write_counter(kOldestDeletionKey, forgotten.back().index.value(), batch);
  for (const Bytes& key : keys) batch.put(Space::kState, deletion_key(index, key), {});
  write_counter(kDeletionCountKey, count - forgotten.size(), batch);
  return forgotten;
}

}  // namespace ordeal::kv
