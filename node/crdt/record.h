#pragma once
// What a key holds, and how two replicas of it come together. Everything is one kind of thing: entries, each
// tagged with the update that made it. An update takes away entries that its node had seen, and adds one.
// What an update did not see it does not touch, so an addition wins over a removal at the same time (Shapiro
// et al.: A comprehensive study of convergent and commutative replicated data types, 2011, section 3.3.5;
// without tombstones: Bieniusa et al., An optimized conflict-free replicated set, 2012). Together the keys
// are a map of such objects with one context for all.
//
//   register   put takes the place of what was seen. Of puts at the same time the last writer wins, or all
//              stay side by side until somebody writes over them.
//   set        an entry for each addition of an element. A removal takes away the additions that were seen.
//   counter    an entry for each actor that added: its sum. Deleting a counter takes away what was seen; an
//              actor that adds at the same time brings back all that it had added.

#include "common/codec.h"
#include "common/kv_api.h"
#include "node/crdt/clock.h"
#include "node/crdt/version_vector.h"

#include <compare>
#include <cstdint>
#include <optional>
#include <string_view>
#include <vector>

namespace ordeal::crdt {

/// Which step of which update made an entry.
struct Tag {
  Dot dot;
  std::uint32_t step = 0;

  friend auto operator<=>(const Tag&, const Tag&) = default;
};

enum class EntryKind : std::uint8_t { kRegister = 1, kElement = 2, kAmount = 3 };

struct Entry {
  Tag tag;
  EntryKind kind = EntryKind::kRegister;
  Stamp stamp;
  std::optional<Bytes> value;  ///< of a register, none: deleted; of a set the element
  std::int64_t amount = 0;     ///< of a counter: a part of the sum
  Actor owner = {};            ///< of a counter: who alone may replace this part, or spend it (escrow.cc)

  friend bool operator==(const Entry&, const Entry&) = default;
};

/// What a step of an update does to its key.
struct Change {
  Bytes key;
  std::vector<Tag> removed;
  std::optional<Entry> added;

  friend bool operator==(const Change&, const Change&) = default;
};

struct MergeRules {
  bool last_writer_wins = true;  ///< else registers keep what was put at the same time
  // Planted bugs.
  bool keeps_one_sided = false;  ///< C2
  bool tie_keeps_own = false;    ///< C6
  bool one_sibling = false;      ///< C10
  bool removes_unseen = false;   ///< C11
};

/// A record, or a whole state, in three numbers.
struct Census {
  std::uint64_t digest = 0;  ///< the same for the same content; tombstones do not count
  std::uint64_t live = 0;    ///< values, elements and sums that a client reads
  std::uint64_t entries = 0;
};

class Record {
 public:
  [[nodiscard]] const std::vector<Entry>& entries() const { return entries_; }
  [[nodiscard]] bool empty() const { return entries_.empty(); }

  /// Requires: everything that the update depends on was applied, and it itself was not.
  void apply(const Change& change, const MergeRules& rules);
  /// Both sides keep what the other has too, or has never heard of.
  void merge(const VersionVector& context, const Record& other, const VersionVector& others_context,
             const MergeRules& rules);
  void erase(const Tag& tag);
  /// PLANT C5: the sums of a counter are added up again.
  void count_again(const Change& change);

  /// What a client reads. The version is that of the latest entry.
  [[nodiscard]] kv::Stored value() const;
  [[nodiscard]] Version version() const;
  [[nodiscard]] bool holds(EntryKind kind) const;

  [[nodiscard]] Census census(std::string_view key) const;

  friend Record decode_record(Decoder& in);

 private:
  void add(const Entry& entry, const MergeRules& rules);

  std::vector<Entry> entries_;  ///< by tag
};

void encode(Encoder& out, const Change& change);
[[nodiscard]] Change decode_change(Decoder& in);
void encode(Encoder& out, const Record& record);
/// Fails the decoder on bytes that no encoder made.
[[nodiscard]] Record decode_record(Decoder& in);

}  // namespace ordeal::crdt
