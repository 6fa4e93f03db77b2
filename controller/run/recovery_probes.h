#pragma once
// The examiner's check of recovery. Service is in doubt from each heal on, and from each request of the load,
// until somebody is served. The same holds for each kind of operation that was served before. While no fault
// is active and a doubt has lasted for one step, the examiner asks every node. It asks again soon after a
// refusal, and after each step without an answer.
//
// The history has two lines of the nemesis for such a time, called a probe, and `availability` judges its
// length. A probe begins one step after its doubt, and ends at most one step after the recovery. A probe that
// is longer than the limit therefore proves an outage that was longer too.

#include "controller/run/contested_kinds.h"
#include "controller/run/examiner_clients.h"
#include "controller/run/recorder.h"
#include "controller/run/roll_call.h"
#include "controller/run/tally.h"

#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

namespace ordeal {

class RecoveryProbes {
 public:
  /// All references must outlive this.
  RecoveryProbes(const Plan& plan, Workload& workload, ExaminerClients& clients, const RollCall& roll,
                 Recorder& recorder, Tally& tally, Rng rng);

  void load_invoked(const Op& invoke, MonotonicTime now);
  void load_completed(const Op& invoke, const Op& completion, MonotonicTime now, RunOutput& output);
  void recorded(const Op& event) { contested_.recorded(event); }
  void replied(const ExaminerClients::Reply& reply, MonotonicTime now, RunOutput& output);
  /// To be told after each step of the run until `begin_last`.
  void watch(Now now, bool no_fault, RunOutput& output);

  /// What must be served after the final heal.
  struct Last {
    bool anything = false;
    bool kinds = false;
    bool nodes = false;
    bool anew = false;  ///< also the kinds that were served since the last fault
  };
  void begin_last(Last wanted, MonotonicTime now, RunOutput& output);
  /// True: all was served, or has had its time. Requires: begin_last.
  [[nodiscard]] bool run_last(Now now, RunOutput& output);
  /// Gives open requests a step, and then doubts the contested kinds. True: none is left to ask for. False:
  /// call `run_last` until it is over, and then this again. Requires: `run_last` is over.
  [[nodiscard]] bool confirm(Now now, RunOutput& output);
  /// Ends all doubts, and their probes with an unknown outcome.
  void stop(MonotonicTime now, RunOutput& output);

  [[nodiscard]] std::optional<MonotonicTime> next_due(MonotonicTime now) const;
  /// When `run_last` gives up. None: before `begin_last`.
  [[nodiscard]] std::optional<MonotonicTime> deadline() const { return deadline_; }
  /// False: nothing was served until the deadline.
  [[nodiscard]] bool recovered() const { return recovered_; }

 private:
  /// What must be served. With neither a kind nor a node, anything.
  struct Goal {
    std::string kind;
    NodeId node;

    friend auto operator<=>(const Goal&, const Goal&) = default;
  };
  struct Doubt {
    MonotonicTime since;
    /// If any, the only node to be asked for a step, so that no standby's refusal overlaps its answer.
    NodeId asked_first = kNoNode;
    /// A kind that was just served may only be waiting behind abandoned requests. Its silence proves no
    /// outage, unless the node that is asked first refuses it.
    bool may_be_backlog = false;
    bool is_asked = false;   ///< it has lasted for a step
    std::int64_t probe = 0;  ///< its number; 0: it is not in the history yet
    std::int64_t tries = 0;
    std::uint32_t misses = 0;  ///< operations in a row that the workload gave, and were of other kinds
    std::uint32_t refusals = 0;
    bool distrusts_mismatches = false;  ///< one of them was certainly unfounded
    std::string error = {};             ///< what the nodes last said

    void refused(const Op& completion);
  };
  struct Turn {
    MonotonicTime next;
    std::size_t count = 0;
  };

  void completed(const Op& invoke, const Op& completion, MonotonicTime now, RunOutput& output);
  void blame_refused_kinds(MonotonicTime now);
  void blame_overload(MonotonicTime now);
  [[nodiscard]] MonotonicTime last_deadline(MonotonicTime now) const;
  void doubt_all(MonotonicTime now);
  void begin_due(MonotonicTime now, RunOutput& output);
  void send_due(Now now, RunOutput& output);
  [[nodiscard]] std::vector<Goal> goals_at(NodeId node) const;
  [[nodiscard]] std::optional<ExaminerClients::Request> request_for(const Goal& goal, NodeId node);
  [[nodiscard]] std::optional<Op> draw(const std::string& kind, ProcessId process);
  void drop_unasked(MonotonicTime now, RunOutput& output);
  void give_up(const Goal& goal, MonotonicTime now, RunOutput& output);
  void end(const Goal& goal, OpType outcome, MonotonicTime now, RunOutput& output);
  void record(const Goal& goal, const Doubt& doubt, OpType type, MonotonicTime now, RunOutput& output);

  const Plan& plan_;
  const Duration step_;
  const bool watches_load_;
  /// The workload is the system's own. Its operations cannot be chosen, and one may be refused for good.
  const bool own_workload_;
  Workload& workload_;
  ExaminerClients& clients_;
  const RollCall& roll_;
  Recorder& recorder_;
  Tally& tally_;
  Rng rng_;

  bool struck_ = false;  ///< a fault is active
  bool had_faults_ = false;
  // Of the load before the first fault, and between faults while it is overloaded.
  std::uint64_t answered_ = 0;
  std::uint64_t abandoned_ = 0;
  /// Without any fault, the system answered the examiner but was too slow for the load. Requests that the
  /// clients abandon then pile up, so a later silence may be the plan's doing.
  bool overloaded_ = false;
  bool blamed_overload_ = false;
  /// The kinds that were served, and whether that was since the last fault and their last request.
  std::map<std::string, bool> kinds_;
  std::set<std::string> blamed_kinds_;  ///< they are no longer watched
  std::map<Goal, Doubt> doubts_;
  /// The nodes that refused a kind, and since when they have answered it with nothing but mismatches.
  std::map<Goal, std::optional<MonotonicTime>> refusing_;
  ContestedKinds contested_;
  std::optional<MonotonicTime> confirm_at_;
  std::map<NodeId, Turn> turns_;
  std::int64_t probes_ = 0;  ///< number of the latest
  std::optional<MonotonicTime> deadline_;
  bool recovered_ = true;
};

}  // namespace ordeal
