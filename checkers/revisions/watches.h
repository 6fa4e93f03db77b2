#pragma once
// Compares each watch with the known changes. A watch belongs to the process that opened it, and ends when
// that process opens the next one.

#include "checkers/revisions/change_log.h"

#include <map>
#include <optional>

namespace ordeal::revisions {

/// The revisions in which a watch would have shown a change of a key, so that no unseen change fits there.
class WatchedRevisions {
 public:
  void add(KeyRange keys, Revision first, Revision last);
  /// The first of a run of watched revisions that includes this one. None: it was not watched.
  [[nodiscard]] std::optional<Revision> since(std::uint32_t rank, Revision revision) const;

 private:
  std::map<KeyRange, std::map<Revision, Revision>> runs_;  ///< from first to last; they do not overlap
};

struct Compaction {
  OperationRow row;
  Revision revision = 0;
};

/// The requests that raised the oldest revision to keep, in order. A request in any bucket counts for all,
/// because their revisions may be those of one store.
[[nodiscard]] std::vector<Compaction> list_compactions(const HistoryTable& history,
                                                       const std::vector<KeySlice>& buckets);

/// Accuses each watch once at most, and also each answer "compacted" that no request explains.
[[nodiscard]] WatchedRevisions check_watches(const Bucket& bucket, const ChangeLog& log,
                                             const std::vector<Compaction>& compactions,
                                             FindingBuilder& builder);

}  // namespace ordeal::revisions
