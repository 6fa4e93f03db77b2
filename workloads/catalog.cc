#include "workloads/catalog.h"

#include "workloads/bank.h"
#include "workloads/causal_session.h"
#include "workloads/counter.h"
#include "workloads/crdt_counter.h"
#include "workloads/crdt_map.h"
#include "workloads/crdt_register.h"
#include "workloads/crdt_set.h"
#include "workloads/kafka.h"
#include "workloads/leases.h"
#include "workloads/list_append.h"
#include "workloads/lock.h"
#include "workloads/long_fork.h"
#include "workloads/mutex.h"
#include "workloads/queries.h"
#include "workloads/queue.h"
#include "workloads/revisions.h"
#include "workloads/rw_register.h"
#include "workloads/set.h"
#include "workloads/unique_ids.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

namespace ordeal {
namespace {

const std::vector<WorkloadKind>& catalog() {
  static const std::vector<WorkloadKind> kinds = {
      register_kind(),
      script_kind(),
      IntegerKind<ListAppendWorkload>::make(
          "list-append",
          "transactions that append to lists and read them, checked for strict serializability",
          "txn [[r, KEY, null], [append, KEY, NUMBER], ...] -> the same list with the lists read"),
      IntegerKind<RwRegisterWorkload>::make(
          "rw-register", "transactions that read and write registers, checked for strict serializability",
          "txn [[r, KEY, null], [w, KEY, NUMBER], ...] -> the same list with the values read"),
      IntegerKind<QueriesWorkload>::make_external(
          "queries", "transactions that write rows and query them through an index, during schema changes",
          "txn [[r, KEY, null], [rp, PREDICATE, null], [insert, KEY, NUMBER], ...] -> the same list with the "
          "rows found; alter CHANGE"),
      IntegerKind<LongForkWorkload>::make(
          "long-fork", "single writes and multi-key reads; all reads must agree on the order of the writes",
          "txn [[w, KEY, 1]]; txn [[r, KEY, null], ...] -> the same list with the values read"),
      IntegerKind<BankWorkload>::make(
          "bank", "transfers between accounts; every read must show the same total and no negative balance",
          "read [ACCOUNTS] -> [balances], initially 100; transfer {from, to, amount}, which fails if a "
          "balance would become negative"),
      IntegerKind<SetWorkload>::make(
          "set", "grow-only sets that must not lose an element, each checked for linearizability",
          "add NUMBER; read -> [all numbers], initially []"),
      IntegerKind<CounterWorkload>::make("counter", "counters; each addition must count exactly once",
                                         "add NUMBER; read -> the sum, initially 0"),
      IntegerKind<QueueWorkload>::make(
          "queue", "queues that must deliver each value at least once, in any order",
          "enqueue NUMBER; dequeue -> a number, or null when the queue is empty"),
      unique_ids_kind(),
      IntegerKind<CrdtRegisterWorkload<RegisterPromise::kCausal>>::make(
          "causal-register", "registers that must be causally consistent and converge on all nodes",
          "read -> the value, or null; write NUMBER"),
      IntegerKind<CrdtRegisterWorkload<RegisterPromise::kConvergence>>::make(
          "crdt-register", "registers that must converge on all nodes",
          "read -> the value, a list of concurrent values, or null; write NUMBER, or null to delete"),
      IntegerKind<CrdtSetWorkload>::make("crdt-set",
                                         "sets that must converge on all nodes without losing an element",
                                         "add NUMBER; remove NUMBER; read -> [all numbers], initially []"),
      IntegerKind<CrdtCounterWorkload>::make(
          "crdt-counter", "counters that must converge to the same sum on all nodes",
          "add NUMBER, which may be negative; read -> the sum, initially 0"),
      IntegerKind<CrdtMapWorkload>::make(
          "crdt-map", "maps that must converge on all nodes without losing a field",
          "add FIELD, which updates it; remove FIELD; read [FIELD, ...] -> [the fields that exist]"),
      IntegerKind<CausalSessionWorkload>::make(
          "causal-session",
          "transactions on registers, checked for causal consistency and the four session guarantees",
          "txn [[r, KEY, null], [w, KEY, NUMBER], ...] -> the same list with the values read"),
      IntegerKind<LockWorkload>::make(
          "lock", "expiring locks, each protecting a value that must not lose an update",
          "on a lock server: acquire, extend, release, advance; on a copy of the value: read, write"),
      IntegerKind<MutexWorkload>::make_external(
          "mutex", "locks of an external system, which two clients must never hold at once",
          "acquire OWNER; release OWNER; ping. A lock that is taken, or is not this owner's, is a mismatch"),
      IntegerKind<RevisionsWorkload>::make_external(
          "revisions", "keys of an external system whose replies and watches must agree with its revisions",
          "put, get and ping, and any of delete, stale-get, range, range-at, transaction, watch with poll, "
          "compact and defragment. See docs/guides/revisions.md"),
      IntegerKind<LeasesWorkload>::make_external(
          "leases", "keys of an external system that must stay as long as their leases, and not much longer",
          "grant MS and renew -> the time left in ms, or null if the lease is gone; revoke; read -> 1 or "
          "null; ping"),
      IntegerKind<KafkaWorkload>::make_external(
          "kafka", "logs of an external system, which must not lose, repeat or reorder a message",
          "assign KEYS; send [[send KEY VALUE]] -> its offset; poll [[poll]] -> new records by key; ping"),
  };
  return kinds;
}

}  // namespace

const std::vector<const WorkloadKind*>& workload_kinds() {
  static const std::vector<const WorkloadKind*> all = [] {
    std::vector<const WorkloadKind*> kinds;
    for (const WorkloadKind& kind : catalog()) kinds.push_back(&kind);
    return kinds;
  }();
  return all;
}

std::vector<std::string_view> workload_names() {
  std::vector<std::string_view> names;
  for (const WorkloadKind* kind : workload_kinds()) names.push_back(kind->name);
  return names;
}

const WorkloadKind* find_workload(std::string_view name) {
  for (const WorkloadKind* kind : workload_kinds()) {
    if (kind->name == name) return kind;
  }
  return nullptr;
}

Result<std::unique_ptr<Workload>> make_workload(const WorkloadOptions& options) {
  if (const WorkloadKind* kind = find_workload(options.name)) return kind->make(options);
  return Error{ErrorCode::kInvalidArgument, fmt::format("unknown workload '{}'; allowed: {}", options.name,
                                                        fmt::join(workload_names(), ", "))};
}

}  // namespace ordeal
