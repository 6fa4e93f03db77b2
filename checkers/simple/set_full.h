#pragma once
// Sets that only grow, one for each key: `add` of an element, `read` of all. Each element has a story of its
// own, from the reads that had it and those that had not:
//
//   lost         it was there for certain, and from some time on no read had it;
//   stale        it was there for certain, a read that was invoked later had not, and a later one had;
//   never read   no read that was invoked after it was there for certain;
//   unexpected   a read had it, and nobody had begun to add it, or every addition had failed;
//   duplicated   a read had it more than once.
//
// An element is there for certain when an addition of it has succeeded or a read has returned it, whichever
// is first.

#include "checkers/checker.h"

#include <memory>

namespace ordeal {

enum class StaleReads : std::uint8_t {
  kAllowed,
  kForbidden,
  /// Allowed except in each node's last read that is marked final, which is then "diverged". This is for a
  /// run that has repeated those reads until the replicas had their time.
  kAllowedUntilFinal,
};

/// Named "set-full", and "set-full-linearizable" when stale reads are forbidden. O(n log n) in the elements
/// of all reads. Valid only if some read came after an addition. Latencies, in ns, are in `details`: how long
/// after an element was there for certain the last read that had not was invoked.
[[nodiscard]] std::unique_ptr<Checker> make_set_full_checker(StaleReads stale);

}  // namespace ordeal
