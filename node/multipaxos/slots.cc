#include "node/multipaxos/slots.h"

#include <fmt/format.h>

#include <algorithm>

namespace ordeal::multipaxos {

namespace {

constexpr std::uint64_t kEntryOverhead = 96;

std::uint64_t footprint(const Entry& entry) {
  return entry.data.size() + kEntryOverhead;
}

Error corrupt(std::string message) {
  return Error{ErrorCode::kCorruption, message +
                                           ". Check --protocol and --data. If both are right, start the node "
                                           "with an empty data folder, and its peers repair it"};
}

}  // namespace

// --- Opening ---------------------------------------------------------------------------------------------

Result<std::optional<Slots>> Slots::open(const StoreView& store, LogIndex applied,
                                         std::uint64_t cache_bytes_max) {
  Result<std::optional<Bytes>> record = store.get(Space::kLog, kLogStartKey);
  if (!record) return record.error();
  if (!record->has_value()) return std::optional<Slots>();

  Decoder in(**record);
  LogStart start = decode_log_start(in);
  if (!in.finished()) return corrupt("the record of the log's start cannot be decoded");
  if (applied < start.index) {
    return corrupt(
        fmt::format("the state is at slot {}, but the log begins after slot {}", applied, start.index));
  }
  Slots slots(store, cache_bytes_max);
  slots.begin_at(std::move(start));
  Status sound;
  const Status read = store.scan(
      Space::kLog, entry_key(LogIndex{0}), kEntryKeysEnd, [&](std::string_view key, std::string_view value) {
        const std::optional<LogIndex> index = parse_entry_key(key);
        std::optional<Entry> entry = index ? decode_record(*index, value) : std::nullopt;
        const bool in_place = entry && entry->index > slots.start_.index &&
                              entry->index <= slots.chosen_ + kOpenMax &&
                              (entry->index > applied || entry->index == slots.chosen_ + 1);
        if (!in_place) {
          sound = corrupt(
              fmt::format("the log record after slot {} is missing or cannot be decoded", slots.chosen_));
          return false;
        }
        slots.put(std::move(*entry));
        if (*index <= applied) {
          slots.choose();
          slots.trim_cache();
        }
        return true;
      });
  if (!read) return read.error();
  if (!sound) return sound.error();
  if (slots.chosen_ < applied) {
    return corrupt(
        fmt::format("the state is at slot {}, but the log ends at slot {}", applied, slots.chosen_));
  }
  return std::optional<Slots>(std::move(slots));
}

Slots Slots::create(const StoreView& store, std::uint64_t cache_bytes_max, LogIndex start, Members members,
                    Batch& batch) {
  Slots slots(store, cache_bytes_max);
  slots.begin_at(LogStart{.index = start, .chain = 0, .eras = {{LogIndex{}, std::move(members)}}});
  slots.write_start(batch);
  return slots;
}

void Slots::begin_at(LogStart start) {
  start_ = std::move(start);
  chosen_ = start_.index;
  eras_ = Eras(start_.eras);
  cache_first_ = start_.index + 1;
}

// --- Reading ---------------------------------------------------------------------------------------------

LogIndex Slots::last() const {
  return std::max(chosen_, cache_end() - 1);
}

const Entry* Slots::find(LogIndex index) const {
  if (index < cache_first_ || index >= cache_end()) return nullptr;
  const Entry& entry = cache_[index - cache_first_];
  return entry.ballot.none() ? nullptr : &entry;
}

Chain Slots::chain_at(LogIndex index) const {
  ORDEAL_CHECK(index >= start_.index);
  ORDEAL_CHECK(index <= chosen_);
  return index == start_.index ? start_.chain : chains_[index - start_.index - 1];
}

Status Slots::visit_entries(LogIndex first, LogIndex last,
                            const std::function<bool(const Entry&)>& visit) const {
  ORDEAL_CHECK(first > start_.index);
  ORDEAL_CHECK(last <= chosen_);
  bool more = true;
  if (first < cache_first_ && first <= last) {
    const LogIndex stored_last = std::min(last, cache_first_ - 1);
    const Status read =
        visit_stored(first, stored_last, [&](const Entry& entry) { return more = visit(entry); });
    if (!read) return read;
    first = stored_last + 1;
  }
  for (; more && first <= last; ++first) more = visit(cache_[first - cache_first_]);
  return {};
}

Status Slots::visit_stored(LogIndex first, LogIndex last,
                           const std::function<bool(const Entry&)>& visit) const {
  LogIndex expected = first;
  bool stopped = false;
  const Status read = store_->scan(
      Space::kLog, entry_key(first), entry_key(last + 1), [&](std::string_view key, std::string_view value) {
        const std::optional<LogIndex> index = parse_entry_key(key);
        if (index != expected) return false;
        const std::optional<Entry> entry = decode_record(*index, value);
        // The chain knows what was chosen here: other bytes are a damaged record.
        if (!entry || link(chain_at(expected - 1), expected, entry->value) != chain_at(expected))
          return false;
        ++expected;
        stopped = !visit(*entry);
        return !stopped;
      });
  if (!read) return read;
  if (!stopped && expected != last + 1) {
    return corrupt(fmt::format("slot {} of the log is missing or corrupt", expected));
  }
  return {};
}

// --- Changing --------------------------------------------------------------------------------------------

void Slots::accept(Entry entry, Batch& batch) {
  ORDEAL_CHECK(entry.index > chosen_);
  ORDEAL_CHECK(entry.index <= chosen_ + kOpenMax);
  batch.put(Space::kLog, entry_key(entry.index), encode_record(entry));
  ++accepts_;
  put(std::move(entry));
}

void Slots::put(Entry entry) {
  while (cache_end() <= entry.index) {
    const LogIndex index = cache_end();
    cache_.emplace_back().index = index;
    cache_bytes_ += kEntryOverhead;
  }
  Entry& slot = cache_[entry.index - cache_first_];
  cache_bytes_ += entry.data.size() - slot.data.size();
  slot = std::move(entry);
}

void Slots::choose() {
  const Entry* entry = find(chosen_ + 1);
  ORDEAL_CHECK(entry != nullptr);
  ++chosen_;
  chains_.push_back(link(chain_at(chosen_ - 1), chosen_, entry->value));
  if (entry->kind != EntryKind::kMembers) return;
  std::optional<Era> era = decode_era(std::string_view(entry->data));
  ORDEAL_CHECK(era.has_value());
  eras_.add(std::move(*era));
}

void Slots::compact(LogIndex index, Batch& batch) {
  if (index <= start_.index) return;
  ORDEAL_CHECK(index <= chosen_);
  batch.erase_range(Space::kLog, entry_key(start_.index), entry_key(index + 1));
  const Chain chain = chain_at(index);
  eras_.forget_before(index + 1);
  chains_.erase(chains_.begin(), chains_.begin() + static_cast<std::ptrdiff_t>(index - start_.index));
  start_ = LogStart{index, chain, eras_.all()};
  drop_cached_through(index);
  write_start(batch);
}

void Slots::install(LogStart start, Batch& batch) {
  ORDEAL_CHECK(start.index > chosen_);
  batch.erase_range(Space::kLog, entry_key(LogIndex{0}), entry_key(start.index + 1));
  start_ = std::move(start);
  chosen_ = start_.index;
  chains_.clear();
  eras_ = Eras(start_.eras);
  drop_cached_through(start_.index);
  write_start(batch);
}

void Slots::impose(Members members, Batch& batch) {
  compact(chosen_, batch);
  // Once it is chosen, a change that the old cluster left open would bring that cluster's members back.
  for (LogIndex slot = chosen_ + 1; slot <= last(); ++slot) {
    const Entry* entry = find(slot);
    if (entry == nullptr || entry->kind != EntryKind::kMembers) continue;
    accept({slot, entry->ballot, EntryKind::kNoOp, {}, fingerprint(EntryKind::kNoOp, {}), {}}, batch);
  }
  start_.eras = {{LogIndex{}, std::move(members)}};
  eras_ = Eras(start_.eras);
  write_start(batch);
}

void Slots::drop_cached_through(LogIndex index) {
  while (!cache_.empty() && cache_first_ <= index) {
    cache_bytes_ -= footprint(cache_.front());
    cache_.pop_front();
    ++cache_first_;
  }
  if (cache_.empty()) cache_first_ = std::max(cache_first_, index + 1);
}

void Slots::write_start(Batch& batch) const {
  Encoder out;
  encode(out, start_);
  batch.put(Space::kLog, Bytes(kLogStartKey), std::move(out).take());
}

void Slots::trim_cache() {
  while (cache_bytes_ > cache_bytes_max_ && cache_first_ < chosen_) {
    cache_bytes_ -= footprint(cache_.front());
    cache_.pop_front();
    ++cache_first_;
  }
}

}  // namespace ordeal::multipaxos
