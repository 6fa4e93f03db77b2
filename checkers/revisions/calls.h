#pragma once
// The operations on one bucket, in the form that the other files of this folder read. A put, a delete and a
// read are transactions of one step.

#include "checkers/dense_numbers.h"
#include "checkers/simple/finding_builder.h"

#include <array>
#include <cstdint>
#include <span>
#include <string>
#include <vector>

namespace ordeal::revisions {

using Revision = std::int64_t;
/// A key or the bound of a range, numbered in the order of first use.
using KeyId = std::uint32_t;
/// The position of an operation among those of its bucket.
using CallId = std::uint32_t;

inline constexpr Revision kNoRevision = -1;
inline constexpr CallId kNoCall = UINT32_MAX;

/// What a read or a watch shows of a key: its latest change.
struct Entry {
  Revision revision = 0;
  Cell value;
  KeyId key = 0;
  bool hides_value = false;  ///< a put whose value was not asked for

  [[nodiscard]] bool is_delete() const { return value.is_nil() && !hides_value; }
};

enum class StepKind : std::uint8_t { kCondition, kPut, kDelete, kGet, kRange };

struct Step {
  static constexpr KeyId kNoEnd = UINT32_MAX;

  StepKind kind = StepKind::kGet;
  std::int8_t deleted = -1;  ///< how many keys a delete found; -1: not said
  KeyId key = 0;             ///< of a range: its first key
  KeyId end = kNoEnd;        ///< of a range: the first key beyond it
  Cell value = {};           ///< what a put writes, or the list of entries that a read returned
  std::int64_t number = 0;   ///< the revision that a condition expects, or the limit of a range

  [[nodiscard]] bool writes() const { return kind == StepKind::kPut || kind == StepKind::kDelete; }
  /// Requires: the step was acknowledged.
  [[nodiscard]] bool changed() const { return writes() && deleted != 0; }
};

enum class CallKind : std::uint8_t { kTransaction, kStaleGet, kRangeAt, kWatch, kPoll, kCompact, kOther };

struct Call {
  OperationRow row;
  CallKind kind = CallKind::kTransaction;
  OpType outcome = OpType::kInfo;
  bool held = true;        ///< whether its conditions did, if it succeeded
  bool compacted = false;  ///< it was answered with "compacted"
  CallId floor_by = kNoCall;
  /// In Bucket::steps, where the conditions and the two branches begin, and where the second one ends.
  std::array<std::uint32_t, 4> steps{};
  Revision floor = 0;               ///< the highest that a reply showed before this call began
  Revision revision = kNoRevision;  ///< of the reply, or the progress that a poll reports
  Revision argument = 0;            ///< to read at, compact to, watch from or poll until
};

/// Positions in the order of the keys' bytes.
struct KeyRange {
  std::uint32_t begin = 0;
  std::uint32_t end = 0;

  [[nodiscard]] bool contains(std::uint32_t rank) const { return begin <= rank && rank < end; }
  friend auto operator<=>(const KeyRange&, const KeyRange&) = default;
};

struct SeenEntry {
  Entry entry;
  CallId by = kNoCall;
};

class Bucket {
 public:
  /// The history must outlive this.
  explicit Bucket(const HistoryTable& history) : history_(history) {}

  /// The error names the first operation of a wrong form.
  [[nodiscard]] Status read(const std::vector<OperationRow>& operations);

  [[nodiscard]] const HistoryTable& history() const { return history_; }
  /// In the order of their invocations.
  [[nodiscard]] const std::vector<Call>& calls() const { return calls_; }
  [[nodiscard]] std::span<const Step> conditions(const Call& call) const { return part(call, 0); }
  [[nodiscard]] std::span<const Step> branch(const Call& call, bool held) const {
    return part(call, held ? 1 : 2);
  }
  /// Whether an acknowledged call took its revision for a change.
  [[nodiscard]] bool changed(const Call& call) const;
  /// Each entry that a reply has, at least once.
  [[nodiscard]] const std::vector<SeenEntry>& seen() const { return seen_; }
  /// The cells of a read's entries. Requires: the step was acknowledged.
  [[nodiscard]] std::span<const Cell> entries(const Step& read) const {
    return history_.pool().as_list(read.value).value_or(std::span<const Cell>());
  }
  /// Requires: the cell is among the entries of a step.
  [[nodiscard]] Entry entry(Cell cell) const {
    const RecentEntry& recent = recent_[cell.bits / 8 % kRecentEntries];
    return recent.cell == cell ? recent.entry : *parse_entry(cell);
  }

  [[nodiscard]] std::size_t key_count() const { return keys_.size(); }
  [[nodiscard]] std::uint32_t rank(KeyId key) const { return ranks_[key]; }
  [[nodiscard]] KeyId key_at(std::uint32_t rank) const { return sorted_keys_[rank]; }
  [[nodiscard]] KeyRange range(const Step& read) const;
  /// Whether the key has a lease, so that it may be deleted without a request.
  [[nodiscard]] bool expires(KeyId key) const { return expires_[key]; }

  /// For sentences: `"k1"`, and `the put of 7 to "k1" at revision 12`.
  [[nodiscard]] std::string key_text(KeyId key) const;
  [[nodiscard]] std::string change_text(const Entry& change) const;
  [[nodiscard]] WitnessStep offender(CallId call, std::string_view what) const;
  [[nodiscard]] WitnessStep bystander(CallId call, std::string_view what) const;

 private:
  class Reader;
  /// Each watch and many reads show the same few changes, which are therefore parsed only once.
  struct RecentEntry {
    Cell cell;
    Entry entry;
  };
  static constexpr std::size_t kRecentEntries = 4096;

  [[nodiscard]] std::span<const Step> part(const Call& call, std::size_t which) const {
    return {steps_.data() + call.steps[which], steps_.data() + call.steps[which + 1]};
  }
  /// Also remembers it among the recent ones. None: the cell is not an entry.
  [[nodiscard]] std::optional<Entry> parse_entry(Cell cell) const;
  void sort_keys();

  const HistoryTable& history_;
  const Cell hidden_value_ = history_.pool().find(true).value_or(Cell());
  std::vector<Call> calls_;
  std::vector<Step> steps_;
  std::vector<SeenEntry> seen_;
  mutable DenseNumbers keys_;  ///< grows only in `read`
  mutable std::vector<RecentEntry> recent_ = std::vector<RecentEntry>(kRecentEntries);
  std::vector<std::uint32_t> ranks_;
  std::vector<KeyId> sorted_keys_;
  std::vector<bool> expires_;
};

}  // namespace ordeal::revisions
