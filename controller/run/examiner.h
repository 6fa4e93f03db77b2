#pragma once
// The examiner decides whether a real cluster is ready, whether it recovered, and what it holds in the end.
// It has clients of its own and asks every node, so the verdict does not depend on the load's number of
// clients, their policies or their timeouts. In the simulator it only checks `expect.every_node`.

#include "controller/run/damage_reads.h"
#include "controller/run/examiner_clients.h"
#include "controller/run/read_back.h"
#include "controller/run/recovery_probes.h"
#include "controller/run/roll_call.h"
#include "controller/run/visits.h"

#include <map>
#include <optional>
#include <string>
#include <vector>

namespace ordeal {

class Examiner {
 public:
  /// All references must outlive this.
  Examiner(const Plan& plan, ClientHosting hosting, Workload& workload, ClientPool& pool, Recorder& recorder,
           Tally& tally, ExaminerClients::Record record, const Rng& rng);

  /// False: the run's readiness and final reads are not the examiner's.
  [[nodiscard]] bool is_in_charge() const { return in_charge_; }

  // What happens in the run.
  void observe(const NodeObservation& observation) { roll_.observe(observation); }
  void load_invoked(const Op& invoke, MonotonicTime now);
  void load_completed(const Op& invoke, const Op& completion, MonotonicTime now, RunOutput& output);
  void recorded(const Op& event);
  [[nodiscard]] bool owns(ClientPool::Slot slot) const { return clients_.owns(slot); }
  void ended(ClientPool::Ended ended, MonotonicTime now, RunOutput& output);

  /// Whether the load may begin: somebody serves, and every node is alive. From `limit` on, the first is
  /// enough. `may_serve` false: the cluster is known not to serve yet, and is not asked.
  [[nodiscard]] bool run_starting(Now now, bool may_serve, MonotonicTime limit, RunOutput& output);
  /// What a node last said in place of an answer before the load; empty: nothing.
  [[nodiscard]] const std::string& refusal() const { return refusal_; }

  /// To be told after each step, from the beginning of the load on.
  void watch(Now now, bool no_fault, RunOutput& output);
  void load_ended();

  /// The node has exited with damaged files, as a correct one may.
  void stopped(NodeId node, bool stays_down) { roll_.stopped(node, stays_down); }
  [[nodiscard]] bool has_stopped(NodeId node) const {
    return roll_.nodes().contains(node) && roll_.at(node).stopped;
  }
  /// Begins to read every key through the `flipped` nodes. Returns the nodes whose reads are over.
  [[nodiscard]] std::vector<NodeId> read_damage(const std::vector<NodeId>& flipped, Now now, bool hurried,
                                                RunOutput& output);

  /// After the final heal. `thorough` false: the run has its verdict, or cannot be valid.
  void begin_recovery(bool thorough, MonotonicTime now, RunOutput& output);
  [[nodiscard]] bool run_recovery(Now now, RunOutput& output);

  /// `changes_open`: an operation that is not a final read has not ended. True: the reads are over.
  [[nodiscard]] bool run_final_reads(Now now, bool changes_open, RunOutput& output);
  /// What is still open has no known outcome.
  void stop(MonotonicTime now, RunOutput& output);

  [[nodiscard]] std::optional<MonotonicTime> next_due(MonotonicTime now) const;
  /// When the recovery or the final reads end at the latest. None: they are not going on.
  [[nodiscard]] std::optional<MonotonicTime> deadline() const;

 private:
  enum class Stage : std::uint8_t { kStarting, kWatching, kRecovery, kRollCall, kFinalReads, kDone };

  void take_replies(MonotonicTime now, RunOutput& output);
  void ask(const std::vector<NodeId>& nodes, Now now, RunOutput& output);
  [[nodiscard]] bool run_roll_call(Now now, RunOutput& output);
  [[nodiscard]] bool is_ready(NodeId node, MonotonicTime now) const;

  const Plan& plan_;
  const bool in_charge_;
  Workload& workload_;
  Tally& tally_;
  ExaminerClients clients_;
  RollCall roll_;
  Visits visits_;
  RecoveryProbes probes_;
  ReadBack read_back_;
  DamageReads damage_reads_;

  Stage stage_ = Stage::kStarting;
  bool thorough_ = true;
  bool must_confirm_ = false;      ///< the contested kinds are asked for after the recovery
  bool answered_at_once_ = false;  ///< a request ended in the step that sent it, so the next may be due
  std::map<NodeId, MonotonicTime> ask_again_;
  std::optional<MonotonicTime> roll_call_until_;  ///< none: no node is awaited after the final heal

  // Before the load.
  std::optional<MonotonicTime> first_served_;
  std::string refusal_;
  bool told_wait_ = false;
};

}  // namespace ordeal
