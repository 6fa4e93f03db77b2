#include "node/kv/sessions.h"

#include "common/codec.h"
#include "node/kv/codec.h"
#include "node/kv/counter.h"

#include <algorithm>
#include <vector>

namespace ordeal::kv {
namespace {

constexpr std::string_view kRowPrefix = "sc";
constexpr std::string_view kUsePrefix = "su";
constexpr std::string_view kUseEnd = "sv";
constexpr std::string_view kCountKey = "sn";
constexpr std::string_view kForgottenKey = "se";
constexpr std::string_view kOldestKey = "so";
constexpr std::string_view kRangePrefix = "sf";
constexpr std::string_view kRangeEnd = "sg";

Bytes row_key(std::uint64_t client) {
  return Bytes(kRowPrefix) + big_endian_key(client);
}

Bytes use_key(LogIndex index, std::uint64_t client) {
  return Bytes(kUsePrefix) + big_endian_key(index.value()) + big_endian_key(client);
}

Error damaged() {
  return {ErrorCode::kCorruption, "a record of the session table cannot be decoded"};
}

SessionLookup answered(ReplyCode code, LogIndex index) {
  SessionLookup lookup;
  lookup.answer = Reply{.code = code, .duplicate = false, .index = index, .results = {}};
  return lookup;
}

Bytes range_key(std::uint64_t last) {
  return Bytes(kRangePrefix) + big_endian_key(last);
}

/// Clients that were forgotten, all from first to last.
struct Range {
  std::uint64_t first = 0;
  std::uint64_t last = 0;
};

/// The lowest range that does not end before `client`.
Result<std::optional<Range>> range_from(const StoreView& state, std::uint64_t client) {
  std::optional<Range> found;
  bool whole = true;
  const Status status = state.scan(
      Space::kState, range_key(client), kRangeEnd, [&](std::string_view key, std::string_view value) {
        Decoder decoder(value);
        found = Range{decoder.u64(), parse_big_endian_key(key.substr(kRangePrefix.size()))};
        whole = decoder.finished();
        return false;
      });
  if (!status.ok()) return status.error();
  if (!whole) return damaged();
  return found;
}

Result<bool> was_forgotten(const StoreView& state, std::uint64_t client) {
  const auto range = range_from(state, client);
  if (!range.ok()) return range.error();
  return range->has_value() && (*range)->first <= client;
}

/// Notes a client that is forgotten. `alone`: no other in this batch, so that the ranges beside it are those
/// of `state` and it may join them.
Status note_forgotten(const StoreView& state, std::uint64_t client, bool alone, Batch& batch) {
  const auto behind = range_from(state, client);
  if (!behind.ok()) return behind.error();
  if (*behind && (*behind)->first <= client) return {};  // noted before
  Range range{client, client};
  if (alone && client > 0) {
    const auto before = range_from(state, client - 1);
    if (!before.ok()) return before.error();
    if (*before && (*before)->last == client - 1) {
      range.first = (*before)->first;
      batch.erase(Space::kState, range_key(client - 1));
    }
  }
  // The range behind keeps its key, which is its end.
  if (alone && *behind && (*behind)->first == client + 1) range.last = (*behind)->last;
  write_counter(range_key(range.last), range.first, batch);
  return {};
}

/// Forgets clients, idle longest first, until `surplus` are gone.
Status forget_idle(const StoreView& state, std::uint64_t surplus, bool note, Batch& batch) {
  // The store keeps erased keys for a while, and a scan from the beginning would step over each of them.
  auto oldest = read_counter(state, kOldestKey);
  if (!oldest.ok()) return oldest.error();
  std::uint64_t left = surplus;
  std::vector<std::uint64_t> forgotten;
  const Status status = state.scan(
      Space::kState, use_key(LogIndex(*oldest), 0), kUseEnd, [&](std::string_view key, std::string_view) {
        *oldest = parse_big_endian_key(key.substr(kUsePrefix.size(), 8));
        const std::uint64_t client = parse_big_endian_key(key.substr(kUsePrefix.size() + 8));
        batch.erase(Space::kState, Bytes(key));
        batch.erase(Space::kState, row_key(client));
        if (note) forgotten.push_back(client);
        return --left > 0;
      });
  if (!status.ok()) return status;
  if (note) write_counter(kOldestKey, *oldest, batch);
  for (const std::uint64_t client : forgotten) {
    if (Status noted = note_forgotten(state, client, forgotten.size() == 1, batch); !noted.ok()) return noted;
  }
  return {};
}

/// Counts a new client and makes room for it.
Status admit(const StoreView& state, const SessionLimits& limits, Batch& batch) {
  const std::uint64_t sessions_max = std::max<std::uint64_t>(limits.sessions_max, 1);
  const auto count = read_counter(state, kCountKey);
  if (!count.ok()) return count.error();
  if (*count < sessions_max) {
    write_counter(kCountKey, *count + 1, batch);
    return {};
  }
  const std::uint64_t surplus = *count + 1 - sessions_max;
  if (Status status = forget_idle(state, surplus, limits.notes_forgotten, batch); !status.ok()) return status;
  const auto forgotten = read_counter(state, kForgottenKey);
  if (!forgotten.ok()) return forgotten.error();
  write_counter(kForgottenKey, *forgotten + surplus, batch);
  if (surplus > 1) write_counter(kCountKey, sessions_max, batch);
  return {};
}

}  // namespace

Result<SessionLookup> look_up_session(const StoreView& state, LogIndex index, const SessionStamp& stamp,
                                      bool notes_forgotten) {
  if (stamp.sequence == 0) return answered(ReplyCode::kInvalid, index);
  auto record = state.get(Space::kState, row_key(stamp.client));
  if (!record.ok()) return record.error();
  if (!record->has_value()) {
    if (stamp.sequence == 1 && !notes_forgotten) return SessionLookup{};
    const auto forgotten = read_counter(state, kForgottenKey);
    if (!forgotten.ok()) return forgotten.error();
    if (*forgotten == 0) return SessionLookup{};
    if (stamp.sequence > 1) return answered(ReplyCode::kSessionExpired, index);
    const auto known = was_forgotten(state, stamp.client);
    if (!known.ok()) return known.error();
    return *known ? answered(ReplyCode::kSessionExpired, index) : SessionLookup{};
  }
  Decoder decoder(**record);
  const std::uint64_t last = decoder.u64();
  SessionLookup lookup;
  lookup.last_use = decoder.id<LogIndex>();
  const std::string_view kept = decoder.bytes();
  if (!decoder.finished()) return damaged();
  if (stamp.sequence > last) return lookup;
  if (stamp.sequence < last) return answered(ReplyCode::kSequenceTooOld, index);
  auto reply = decode_reply(kept);
  if (!reply.ok()) return reply.error();
  lookup.answer = std::move(*reply);
  lookup.answer->duplicate = true;
  return lookup;
}

Status remember_reply(const StoreView& state, LogIndex index, const SessionStamp& stamp,
                      const SessionLookup& lookup, std::string_view reply, const SessionLimits& limits,
                      Batch& batch) {
  if (lookup.last_use == LogIndex(0)) {
    if (Status status = admit(state, limits, batch); !status.ok()) return status;
  } else {
    batch.erase(Space::kState, use_key(lookup.last_use, stamp.client));
  }
  Encoder row;
  row.u64(stamp.sequence);
  row.id(index);
  row.bytes(reply);
  batch.put(Space::kState, row_key(stamp.client), std::move(row).take());
  batch.put(Space::kState, use_key(index, stamp.client), {});
  return {};
}

}  // namespace ordeal::kv
