#pragma once
// The changes of a bucket whose revisions are known: those that were acknowledged, and those that a read or a
// watch has shown.

#include "checkers/revisions/calls.h"

namespace ordeal::revisions {

struct Change {
  Entry entry;
  CallId told_by = kNoCall;  ///< the write that made it, or else a call that showed it
  bool acknowledged = false;
};

class ChangeLog {
 public:
  /// Accuses each reply that gives a revision a second meaning. The bucket must outlive this.
  ChangeLog(const Bucket& bucket, FindingBuilder& builder);

  /// If not, the other functions tell one of several meanings.
  [[nodiscard]] bool is_consistent() const { return is_consistent_; }
  /// By revision, and then by key.
  [[nodiscard]] const std::vector<Change>& changes() const { return changes_; }
  /// The position in `changes` of the first one with this revision or a later one.
  [[nodiscard]] std::size_t first_from(Revision revision) const;
  [[nodiscard]] std::span<const Change> at(Revision revision) const;
  /// The key's last change up to this revision. Null: it has none.
  [[nodiscard]] const Change* latest(KeyId key, Revision revision) const;
  /// The revision of the key's first change after this one, or the largest number.
  [[nodiscard]] Revision next(KeyId key, Revision revision) const;
  /// The call that tells of a change, as a part of a witness.
  [[nodiscard]] WitnessStep source(const Change& change) const;

 private:
  /// Calls come nearly in the order of their revisions, so each search begins where the last one ended.
  struct KeyChanges {
    std::vector<std::pair<Revision, std::uint32_t>> positions;  ///< in `changes_`, ascending
    mutable std::size_t guess = 0;

    [[nodiscard]] std::size_t count_up_to(Revision revision) const;
  };

  void add_acknowledged(FindingBuilder& builder);
  void add_seen(FindingBuilder& builder);
  void contradict(const Change& one, const Change& other, FindingBuilder& builder);

  const Bucket& bucket_;
  std::vector<Change> changes_;
  std::vector<KeyChanges> by_key_;
  mutable std::size_t guess_ = 0;
  bool is_consistent_ = true;
};

}  // namespace ordeal::revisions
