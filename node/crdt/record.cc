#include "node/crdt/record.h"

#include "common/fields.h"

#include <fmt/format.h>

#include <algorithm>
#include <bit>
#include <cstring>
#include <limits>
#include <utility>

namespace ordeal::crdt {
namespace {

constexpr std::size_t kTagSize = 20;
constexpr std::size_t kEntrySizeMin = kTagSize + 10;

struct TagLayout {
  static auto of(Tag& t) { return std::tie(t.dot.actor, t.dot.count, t.step); }
};
using TagCodec = FieldCodec<TagLayout>;

void encode(Encoder& out, const Entry& entry) {
  TagCodec::put(out, entry.tag, entry.kind, entry.stamp);
  if (entry.kind == EntryKind::kAmount) {
    out.i64(entry.amount);
    return out.id(entry.owner);
  }
  out.boolean(entry.value.has_value());
  if (entry.value) out.bytes(*entry.value);
}

Entry decode_entry(Decoder& in) {
  Entry entry;
  TagCodec::get(in, entry.tag);
  const std::uint8_t kind = in.u8();
  if (kind < 1 || kind > 3) in.fail();
  entry.kind = static_cast<EntryKind>(kind);
  entry.stamp = in.id<Stamp>();
  if (entry.kind == EntryKind::kAmount) {
    entry.amount = in.i64();
    entry.owner = in.id<Actor>();
  } else if (in.boolean()) {
    entry.value = Bytes(in.bytes());
  }
  if (entry.kind == EntryKind::kElement && !entry.value) in.fail();
  return entry;
}

/// Of sums that clients may drive anywhere.
std::int64_t add_up(std::int64_t a, std::int64_t b) {
  std::int64_t sum = 0;
  if (!__builtin_add_overflow(a, b, &sum)) return sum;
  return b > 0 ? std::numeric_limits<std::int64_t>::max() : std::numeric_limits<std::int64_t>::min();
}

bool is_deleted(const Entry& entry) {
  return entry.kind == EntryKind::kRegister && !entry.value;
}

std::uint64_t fold(std::uint64_t hash, std::uint64_t word) {
  hash = (hash ^ word) * 0x9E3779B97F4A7C15U;
  return hash ^ (hash >> 29);
}

/// Eight bytes at a time: every write hashes its record twice, on every node.
std::uint64_t hash_of(std::string_view bytes) {
  static_assert(std::endian::native == std::endian::little, "nodes compare these hashes");
  std::uint64_t hash = fold(0, bytes.size());
  std::uint64_t word = 0;
  for (; bytes.size() >= sizeof word; bytes.remove_prefix(sizeof word)) {
    std::memcpy(&word, bytes.data(), sizeof word);
    hash = fold(hash, word);
  }
  for (const char byte : bytes) word = word << 8 | static_cast<unsigned char>(byte);
  return fold(hash, word);
}

}  // namespace

void Record::erase(const Tag& tag) {
  std::erase_if(entries_, [&](const Entry& entry) { return entry.tag == tag; });
}

void Record::apply(const Change& change, const MergeRules& rules) {
  for (const Tag& tag : change.removed) {
    const auto seen = std::ranges::find(entries_, tag, &Entry::tag);
    if (seen == entries_.end()) continue;
    const Entry gone = *seen;
    entries_.erase(seen);
    if (!rules.removes_unseen || gone.kind != EntryKind::kElement) continue;
    // PLANT C11: whoever added the same element goes with it.
    std::erase_if(entries_, [&](const Entry& entry) {
      return entry.kind == EntryKind::kElement && entry.value == gone.value;
    });
  }
  if (change.added) add(*change.added, rules);
}

void Record::add(const Entry& entry, const MergeRules& rules) {
  const auto is_register = [](const Entry& other) { return other.kind == EntryKind::kRegister; };
  if (entry.kind == EntryKind::kRegister && rules.last_writer_wins) {
    const auto other = std::ranges::find_if(entries_, is_register);
    if (other != entries_.end()) {
      const bool tie = rules.tie_keeps_own && other->stamp == entry.stamp;  // PLANT C6
      if (tie || std::pair(entry.stamp, entry.tag) <= std::pair(other->stamp, other->tag)) return;
      entries_.erase(other);
    }
  }
  // PLANT C10: what came last takes the place of what was put at the same time.
  if (entry.kind == EntryKind::kRegister && rules.one_sibling) std::erase_if(entries_, is_register);
  const auto at = std::ranges::lower_bound(entries_, entry.tag, {}, &Entry::tag);
  if (at == entries_.end() || at->tag != entry.tag) entries_.insert(at, entry);
}

void Record::merge(const VersionVector& context, const Record& other, const VersionVector& others_context,
                   const MergeRules& rules) {
  const auto has = [](const Record& record, const Tag& tag) {
    const auto at = std::ranges::lower_bound(record.entries_, tag, {}, &Entry::tag);
    return at != record.entries_.end() && at->tag == tag;
  };
  // PLANT C2: what only one side has stays, also when the other side has seen it and removed it.
  const auto gone = [&](const Entry& entry, const Record& there, const VersionVector& known) {
    return !rules.keeps_one_sided && known.covers(entry.tag.dot) && !has(there, entry.tag);
  };
  std::vector<Entry> theirs;
  for (const Entry& entry : other.entries_) {
    if (!has(*this, entry.tag) && !gone(entry, *this, context)) theirs.push_back(entry);
  }
  std::erase_if(entries_, [&](const Entry& entry) { return gone(entry, other, others_context); });
  for (const Entry& entry : theirs) add(entry, rules);
}

void Record::count_again(const Change& change) {
  if (!change.added || change.added->kind != EntryKind::kAmount) return;
  for (Entry& entry : entries_) {
    if (entry.kind == EntryKind::kAmount && entry.tag.dot.actor == change.added->tag.dot.actor)
      entry.amount = add_up(entry.amount, change.added->amount);
  }
}

bool Record::holds(EntryKind kind) const {
  return std::ranges::any_of(entries_,
                             [kind](const Entry& entry) { return entry.kind == kind && !is_deleted(entry); });
}

kv::Stored Record::value() const {
  if (entries_.size() == 1 && holds(EntryKind::kRegister)) return *entries_.front().value;
  std::vector<Bytes> values;
  std::vector<Bytes> elements;
  std::int64_t sum = 0;
  for (const Entry& entry : entries_) {
    if (entry.kind == EntryKind::kAmount) sum = add_up(sum, entry.amount);
    if (entry.kind == EntryKind::kElement) elements.push_back(*entry.value);
    if (entry.kind == EntryKind::kRegister && entry.value) values.push_back(*entry.value);
  }
  // Objects of two kinds under one key were made on two sides at the same time.
  if (values.size() == 1) return std::move(values.front());
  if (!values.empty()) elements = std::move(values);
  if (!elements.empty()) {
    std::ranges::sort(elements);
    elements.erase(std::unique(elements.begin(), elements.end()), elements.end());
    return elements;
  }
  return holds(EntryKind::kAmount) ? kv::Stored(Bytes(fmt::to_string(sum))) : kv::Stored();
}

Version Record::version() const {
  Stamp last;
  for (const Entry& entry : entries_) last = std::max(last, entry.stamp);
  return Version(last.value());
}

Census Record::census(std::string_view key) const {
  Census census{.digest = hash_of(key), .live = 0, .entries = entries_.size()};
  std::vector<std::uint64_t> values;  // The parts of a counter have none, and so count as one.
  values.reserve(entries_.size());
  for (const Entry& entry : entries_) {
    if (is_deleted(entry)) continue;
    values.push_back(entry.value ? hash_of(*entry.value) : 0);
    for (const std::uint64_t word : {entry.tag.dot.actor.value(), entry.tag.dot.count, entry.stamp.value(),
                                     static_cast<std::uint64_t>(entry.amount), values.back()})
      census.digest = fold(census.digest, word);
  }
  std::sort(values.begin(), values.end());
  census.live = static_cast<std::uint64_t>(std::unique(values.begin(), values.end()) - values.begin());
  if (census.live == 0) census.digest = 0;
  return census;
}

void encode(Encoder& out, const Change& change) {
  TagCodec::put(out, change.key, change.removed, change.added.has_value());
  if (change.added) encode(out, *change.added);
}

Change decode_change(Decoder& in) {
  Change change;
  change.key = in.bytes();
  TagCodec::get(in, change.removed);
  if (in.boolean()) change.added = decode_entry(in);
  return change;
}

void encode(Encoder& out, const Record& record) {
  out.u32(static_cast<std::uint32_t>(record.entries().size()));
  for (const Entry& entry : record.entries()) encode(out, entry);
}

Record decode_record(Decoder& in) {
  Record record;
  const std::uint32_t size = in.count(kEntrySizeMin);
  record.entries_.reserve(size + 1);
  for (std::uint32_t i = 0; i < size && in.ok(); ++i) {
    record.entries_.push_back(decode_entry(in));
    if (i > 0 && record.entries_[i].tag <= record.entries_[i - 1].tag) in.fail();
  }
  return record;
}

}  // namespace ordeal::crdt
