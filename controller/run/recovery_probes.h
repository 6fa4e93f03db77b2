#pragma once
// Requests that a run sends beside the workload, where the workload leaves open whether the system recovered:
//
//   1. After a heal, while all clients still wait for older requests, a fresh one.
//   2. After the final reads, each kind of operation that was served before the last fault and not since.
//   3. After these, a request to each node, if the plan expects every node to serve.
//
// A probe asks one node after the other until it is served. The history has two lines of the nemesis for it,
// so only `availability` sees it, and no measure counts it. A probe that changes data comes after the last
// read, which is why the checkers need not know of it. The simulator has its liveness check in place of 1
// and 2.

#include "controller/run/client_pool.h"
#include "controller/run/recorder.h"

#include <cstdint>
#include <deque>
#include <map>
#include <optional>
#include <string>
#include <vector>

namespace ordeal {

class RecoveryProbes {
 public:
  /// The plan, the workload, the pool and the recorder must outlive this.
  RecoveryProbes(const Plan& plan, ClientHosting hosting, Workload& workload, ClientPool& pool,
                 Recorder& recorder, Rng rng);

  /// A client of the load has sent a request.
  void client_asked() { unasked_since_.reset(); }
  void client_completed(const Op& invoke, const Op& completion);
  /// To be told after each step until `begin_last`. `quiet`: no fault is active. `all_wait`: each client has
  /// a request open.
  void watch(Now now, bool quiet, bool all_wait, RunOutput& output);

  /// The final reads are over.
  void begin_last(MonotonicTime now, RunOutput& output);
  /// True: nothing is left to ask. Requires: begin_last.
  [[nodiscard]] bool run_last(Now now, RunOutput& output);
  /// Ends the open probe, if there is one, with an unknown outcome.
  void stop(MonotonicTime now, RunOutput& output);

  [[nodiscard]] bool owns(ClientPool::Slot slot) const { return lanes_.contains(slot); }
  void ended(const ClientPool::Ended& ended, MonotonicTime now, RunOutput& output);

  [[nodiscard]] std::optional<MonotonicTime> next_due(MonotonicTime now) const;
  /// Why the last probes gave up; none: they did not.
  [[nodiscard]] const std::optional<std::string>& failure() const { return failure_; }

 private:
  /// What must be served. With neither a kind nor a node, anything.
  struct Goal {
    std::string kind;
    NodeId node;
  };
  struct Probe {
    Goal goal;
    MonotonicTime since;
    MonotonicTime next_try;
    std::uint32_t tries = 0;
    std::uint32_t open = 0;
    std::string error = {};  ///< of the latest try that failed
  };
  struct Kind {
    std::optional<std::uint64_t> served_after;  ///< so many heals, when it was last served
    std::uint32_t refusals = 0;                 ///< since then
  };

  void begin(Goal goal, MonotonicTime now);
  void send_due(Now now, RunOutput& output);
  [[nodiscard]] std::optional<Op> draw(const std::string& kind, ProcessId process);
  [[nodiscard]] ClientPool::Slot free_lane(ProcessId process);
  void end(OpType outcome, MonotonicTime now, RunOutput& output);
  void record(OpType type, MonotonicTime now, RunOutput& output);
  [[nodiscard]] MonotonicTime deadline() const;

  const Plan& plan_;
  const bool sends_fresh_;
  const bool asks_kinds_;
  Workload& workload_;
  ClientPool& pool_;
  Recorder& recorder_;
  Rng rng_;

  bool struck_ = false;
  std::uint64_t heals_ = 0;
  std::optional<MonotonicTime> unasked_since_;  ///< the last heal, until a client sends a request
  std::map<std::string, Kind> kinds_;

  bool last_ = false;
  std::deque<Goal> goals_;  ///< of the last probes
  std::optional<Probe> probe_;
  std::int64_t probes_ = 0;  ///< number of the latest
  std::int64_t tries_ = 0;   ///< of all probes
  struct Lane {
    std::int64_t probe = 0;
    bool drawn = false;  ///< the workload gave the operation, and is told how it ended
  };
  std::map<ClientPool::Slot, Lane> lanes_;
  std::optional<std::string> failure_;
};

}  // namespace ordeal
