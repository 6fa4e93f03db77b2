#include "checkers/consistency/level_table.h"

#include "checkers/causal/causal.h"
#include "checkers/causal/reader_order.h"
#include "checkers/causal/session_guarantees.h"
#include "checkers/causal/session_order.h"
#include "checkers/transactions/weak_isolation.h"

#include <algorithm>
#include <iterator>

namespace ordeal::consistency {
namespace {

RegisterCheck guarantee(SessionGuarantee which) {
  return [which](const TransactionTable& table, const ReadsFrom& reads, Versions versions, const Budget&) {
    return check_session_guarantee(which, table, reads, Writers(table, reads), versions);
  };
}
RegisterCheck causal(LevelFinding CausalFindings::*which) {
  return [which](const TransactionTable& table, const ReadsFrom& reads, Versions versions,
                 const Budget& budget) {
    const CausalScope scope =
        which == &CausalFindings::memory ? CausalScope::kAll : CausalScope::kWithoutMemory;
    return check_causal(table, reads, budget, scope, versions).*which;
  };
}
LevelFinding pram(const TransactionTable& table, const ReadsFrom& reads, Versions, const Budget& budget) {
  // PRAM costs a walk through the history for each session, and each timeout starts one. Causal memory does
  // not, and implies it.
  if (table.session_count() > kManySessions &&
      check_causal(table, reads, budget).memory.verdict == Verdict::kValid)
    return {};
  return check_pram(table, reads, Writers(table, reads), budget);
}
LevelFinding read_committed(const TransactionTable& table, const ReadsFrom& reads, Versions, const Budget&) {
  return check_read_committed(table, reads);
}
LevelFinding monotonic_atomic_view(const TransactionTable& table, const ReadsFrom& reads, Versions versions,
                                   const Budget&) {
  return check_monotonic_atomic_view(table, reads, versions);
}
LevelFinding read_atomic(const TransactionTable& table, const ReadsFrom& reads, Versions versions,
                         const Budget&) {
  return check_read_atomic(table, reads, versions);
}

/// The levels that need an order of all transactions.
std::vector<Level> make_ordered_levels() {
  using I = IsolationLevel;
  using S = SessionOrder;
  return {
      {{"sequential", "one total order explains every read and respects each session's order (Lamport)"},
       {},
       {{I::kSerializable, S::kProcess}}},
      {{"snapshot-isolation",
        "each transaction reads from one snapshot, and concurrent transactions never write the same key"},
       {},
       {{I::kSnapshotIsolation, S::kNone}}},
      {{"strong-session-snapshot-isolation", "snapshot isolation that respects each session's order"},
       {},
       {{I::kSnapshotIsolation, S::kProcess}}},
      {{"strong-snapshot-isolation", "snapshot isolation that respects real-time order"},
       {},
       {{I::kSnapshotIsolation, S::kRealtime}}},
      {.info =
           {"repeatable-read",
            "read committed, and no cycle with an anti-dependency on an item (G2-item); Adya's PL-2.99. It "
            "differs from serializable only in allowing phantoms and cycles through a predicate"},
       .registers = {},
       .isolation = {{I::kSerializable, S::kNone}},
       .allows_phantoms = true},
      {{"serializable", "transactions appear to run one at a time, in some order"},
       {},
       {{I::kSerializable, S::kNone}}},
      {{"strong-session-serializable", "serializable in an order that respects each session's order"},
       {},
       {{I::kSerializable, S::kProcess}}},
      {{"strict-serializable", "serializable in an order that respects real time"},
       {},
       {{I::kSerializable, S::kRealtime}}},
  };
}

/// The levels that allow every anti-dependency between transactions that do not see each other.
std::vector<Level> make_weak_levels() {
  using I = IsolationLevel;
  using S = SessionOrder;
  return {
      {{"read-uncommitted", "no cycle of write dependencies (G0); Adya's PL-1"},
       {},
       {{I::kReadUncommitted, S::kNone}}},
      {{"read-committed",
        "no aborted read, intermediate read or cycle of write and read dependencies (Adya's PL-2). On "
        "registers, a transaction's reads must also be monotonic"},
       read_committed,
       {{I::kReadCommitted, S::kNone}}},
      {{"monotonic-atomic-view",
        "Adya's PL-2, and once a transaction has seen a write of another, its later reads see all writes of "
        "that transaction"},
       monotonic_atomic_view,
       {{I::kReadCommitted, S::kNone}},
       ClaimsOf::kEveryWrite,
       {},
       true},
  };
}

/// The levels that speak of what a session sees.
std::vector<Level> make_session_levels() {
  return {
      {{"read-your-writes", "session guarantee: a session sees its own writes"},
       guarantee(SessionGuarantee::kReadYourWrites),
       {},
       ClaimsOf::kLastWrites,
       ListLevel::kReadYourWrites},
      {{"monotonic-reads",
        "session guarantee: a session never reads an older state than it has already seen"},
       guarantee(SessionGuarantee::kMonotonicReads),
       {},
       ClaimsOf::kLastWrites,
       ListLevel::kMonotonicReads},
      {{"monotonic-writes",
        "session guarantee: every session sees another session's writes in the order they were made"},
       guarantee(SessionGuarantee::kMonotonicWrites),
       {},
       ClaimsOf::kLastWrites,
       ListLevel::kMonotonicWrites},
      {{"writes-follow-reads",
        "session guarantee: a write is visible only after the writes that its session had read"},
       guarantee(SessionGuarantee::kWritesFollowReads),
       {},
       ClaimsOf::kLastWrites,
       ListLevel::kWritesFollowReads},
      {{"read-atomic", "either all of a transaction's writes are visible or none are"},
       read_atomic,
       {},
       ClaimsOf::kEveryWrite,
       ListLevel::kReadAtomic},
      {{"pram", "each session sees every other session's writes in the order they were made"}, pram, {}, {}},
      {{"causal",
        "causal consistency (CC, POPL 2017): a session that sees a write also sees its causal past"},
       causal(&CausalFindings::causal),
       {},
       {},
       ListLevel::kCausal},
      {{"causal-convergence",
        "causal convergence (CCv): causal, and all sessions order conflicting writes the same way"},
       causal(&CausalFindings::convergence),
       {},
       ClaimsOf::kEveryWrite,
       ListLevel::kCausalConvergence},
      {{"causal-memory", "causal memory (CM): causal, and each session's reads fit one order of the writes"},
       causal(&CausalFindings::memory),
       {},
       {}},
  };
}

}  // namespace

const std::vector<Level>& levels() {
  static const std::vector<Level> all = [] {
    std::vector<Level> out;
    for (const auto make : {make_weak_levels, make_session_levels, make_ordered_levels})
      std::ranges::move(make(), std::back_inserter(out));
    return out;
  }();
  return all;
}

const Level* find_level(std::string_view name) {
  const auto at = std::find_if(levels().begin(), levels().end(),
                               [name](const Level& level) { return level.info.name == name; });
  return at == levels().end() ? nullptr : &*at;
}

}  // namespace ordeal::consistency
