#pragma once
// A workload: which abstract operations to run, and which checkers judge the history. It knows no wire
// format. The generator is pure and seeded; the run loop asks it whenever a client is free (closed loop) or
// an arrival is due (open loop), and tells it how each operation ended.

#include "checkers/checker.h"
#include "checkers/linearizability/live_registers.h"
#include "common/op.h"
#include "common/prng.h"
#include "common/result.h"
#include "common/time.h"

#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

namespace ordeal {

/// Final reads of each key, by clients of different nodes: each must show the same.
inline constexpr int kFinalReadsPerKey = 5;

/// What asks whether the system serves at all has a key that no load uses.
inline constexpr const char* kProbeKey = "ordeal-probe";

/// An operation that has its time and its client.
struct ScheduledOp {
  Duration at;  ///< from the start of the load
  std::uint32_t client = 0;
  Op op;  ///< f, key and value
};

/// What a workload gives: the run loop adds the rest.
[[nodiscard]] inline Op make_op(ProcessId process, std::string_view f, Value key, Value value = {}) {
  Op op;
  op.process = process;
  op.f = f;
  op.key = std::move(key);
  op.value = std::move(value);
  return op;
}

class Workload {
 public:
  Workload() = default;
  Workload(const Workload&) = delete;
  Workload& operator=(const Workload&) = delete;
  virtual ~Workload() = default;

  [[nodiscard]] virtual std::string_view name() const = 0;
  /// The next operation for this process: f, key and value are set. None: nothing to do for it just now
  /// (every key has its full concurrency); it is asked again when an operation ends.
  [[nodiscard]] virtual std::optional<Op> next(Rng& rng, ProcessId process) = 0;
  /// A workload that knows when each operation is due, in order of time: the load's own arrivals are not
  /// used, and `next` is not asked. Null: it does not.
  [[nodiscard]] virtual const std::vector<ScheduledOp>* schedule() const { return nullptr; }
  /// What it gives a process follows from that process's earlier operations. `next` is then only asked for
  /// the load's clients, and having nothing for one says nothing about the others.
  [[nodiscard]] virtual bool follows_clients() const { return false; }
  /// Whether the client must pause after this completion, also if the load is behind its rate.
  [[nodiscard]] virtual bool pauses_after(const Op& /*completion*/) const { return false; }
  /// False: the run counts although `next_final` gives nothing.
  [[nodiscard]] virtual bool needs_final_reads() const { return true; }
  /// An operation that `next` gave has ended (ok, fail or info).
  virtual void completed(const Op& invoke, const Op& completion) = 0;
  /// The next final read for this process, after the heal: read back what must still be there. None: no more.
  [[nodiscard]] virtual std::optional<Op> next_final(Rng& rng, ProcessId process) = 0;
  /// The last operation of a client of the load, after the heal, as when it has a watch open. It names its
  /// node, gets the time for a recovery, and `completed` is told of it. None: the process has nothing left to
  /// do.
  [[nodiscard]] virtual std::optional<Op> next_closing(ProcessId /*process*/) { return std::nullopt; }
  /// Makes `next_final` cover every key that was used, or `keys_max` of them, where it would cover only the
  /// latest. Returns how many keys it leaves out. Requires: `next_final` was not called yet.
  virtual std::uint64_t read_back_all(std::size_t /*keys_max*/) { return 0; }
  /// Whether a final operation that got this `ok` is to be sent again, as when a queue is not empty yet.
  [[nodiscard]] virtual bool asks_again(const Op& /*answer*/) const { return false; }
  /// A final read has ended. `next_final` is asked again then, also when it had nothing more to give.
  virtual void completed_final(const Op& /*invoke*/, const Op& /*completion*/) {}
  /// Final reads of one key must agree, so no write may be open while they run.
  [[nodiscard]] virtual bool compares_final_reads() const { return false; }
  /// The checkers allow a read to lag behind, but not a node's last final read.
  [[nodiscard]] virtual bool allows_stale_reads() const { return compares_final_reads(); }
  /// An acknowledged value may be out of sight for a while, as a message is that somebody has received.
  [[nodiscard]] virtual bool hides_values() const { return false; }
  /// The last checker of its own models needs only the events of one key to judge that key's final reads.
  [[nodiscard]] virtual bool judges_each_key() const { return compares_final_reads(); }
  /// Its own checkers take a key that has lost all its writes for a stale one.
  [[nodiscard]] virtual bool accepts_empty_keys() const { return false; }
  /// A new change of this key, which no condition can fail. It is for after the final reads, so `completed`
  /// is not told of it. None: the workload has no such operation.
  [[nodiscard]] virtual std::optional<Op> change_of(const Value& /*key*/) { return std::nullopt; }
  /// A node of an external system was down, and may have lost its latest writes.
  virtual void node_restarts() {}
  /// Whether this answer to a final read does not fit the changes that were acknowledged. Where stale reads
  /// are allowed, the read is then repeated.
  [[nodiscard]] virtual bool is_behind(const Op& /*answer*/) const { return false; }
  /// Why the condition of this operation held, although it was answered with a mismatch. None: it may not
  /// have. Only for workloads whose checkers do not judge mismatches. Requires: `completed` was told of it.
  [[nodiscard]] virtual std::optional<std::string> refutes_mismatch(const Op& /*invoke*/) const {
    return std::nullopt;
  }
  /// An operation on kProbeKey that each client of this workload can do: answered, the system serves.
  [[nodiscard]] virtual Op probe() const { return make_op({}, "read", kProbeKey); }
  /// Time-outs of these are `fail`, not `info`: they change nothing.
  [[nodiscard]] virtual bool idempotent(std::string_view f) const = 0;
  [[nodiscard]] virtual std::vector<std::unique_ptr<Checker>> checkers() const = 0;
  /// A checker that follows the load while it goes on. kUnsupported says why there is none: the checkers then
  /// judge at the end alone.
  [[nodiscard]] virtual Result<LiveRegisters> live_checker() const {
    return Error{ErrorCode::kUnsupported, "only register workloads are checked during the load"};
  }
  /// Keys on which `next` gives no operation any more, each told once.
  [[nodiscard]] virtual std::vector<Value> take_retired() { return {}; }
};

}  // namespace ordeal
