#pragma once
// The locks of one server: who owns each, until when, and how often it was granted. The table is in memory;
// every change is also returned as a record for Space::kLog:
//
//   'l' name    bytes owner (empty: free), i64 ttl, i64 expiry by the wall clock, i64 counter
//   "floor"     i64: the highest counter of a lock that was forgotten. New locks count on from there.

#include "common/kv_api.h"
#include "common/time.h"
#include "node/kv/state_view.h"
#include "node/protocol.h"

#include <cstdint>
#include <map>
#include <vector>

namespace ordeal::redlock {

struct TableRules {
  bool wall_clock = false;             ///< locks expire by the time of day, which may jump
  Duration restart_delay;              ///< nothing is granted for so long after the start
  bool release_ignores_owner = false;  ///< planted bug L2
  bool extend_recreates = false;       ///< planted bug L7
};

class LockTable {
 public:
  LockTable(const TableRules& rules, Now start) : rules_(rules), start_(start.monotonic) {}

  /// Reads what an earlier life stored. kCorruption: a record does not decode.
  [[nodiscard]] Status load(const StoreView& store);

  /// Carries out the step, and adds its record to `batch` if it is ok. Requires: kv::is_lock_step, and
  /// kv::find_fault took it.
  [[nodiscard]] kv::StepResult apply(const kv::Step& step, Now now, Batch& batch, std::vector<Event>& events);

  /// Whether the table is large enough for forget_free to be worth its time.
  [[nodiscard]] bool is_crowded() const;
  /// Forgets the locks that nobody holds, and adds that to `batch`.
  void forget_free(Now now, Batch& batch);

  [[nodiscard]] std::size_t size() const { return locks_.size(); }
  /// The locks that have an owner.
  [[nodiscard]] std::vector<kv::StateView::Timer> view(Now now) const;
  /// The token counters of the first few locks.
  [[nodiscard]] kv::StateView::Pairs view_counters() const;

 private:
  struct Entry {
    Bytes owner;
    Duration ttl;
    Now expiry;
    std::int64_t counter = 0;  ///< only grows, and outlives the owner
  };

  [[nodiscard]] bool change(Entry& lock, const kv::Step& step, Now now) const;
  [[nodiscard]] bool has_expired(const Entry& lock, Now now) const;

  TableRules rules_;
  MonotonicTime start_;
  std::map<Bytes, Entry> locks_;
  std::int64_t floor_ = 0;  ///< only grows
};

}  // namespace ordeal::redlock
