#pragma once
// The examiner decides whether a real cluster is ready, whether it recovered, and what it holds in the end.
// It has clients of its own and asks every entry node, so the verdict does not depend on the load's number of
// clients, their policies or their timeouts. In the simulator it only checks `expect.every_node`.

#include "controller/run/commands/command_watch.h"
#include "controller/run/commands/invariant_watch.h"
#include "controller/run/examiner/backlog.h"
#include "controller/run/examiner/damage_reads.h"
#include "controller/run/examiner/disk_restarts.h"
#include "controller/run/examiner/health_watch.h"
#include "controller/run/examiner/quiescence.h"
#include "controller/run/examiner/read_back.h"
#include "controller/run/examiner/recovery.h"
#include "controller/run/examiner/round_reads.h"
#include "controller/run/examiner/served_share.h"
#include "controller/run/examiner/visits.h"
#include "controller/run/examiner/warm_answers.h"
#include "controller/run/races/race_rounds.h"

#include <map>
#include <optional>
#include <string>
#include <vector>

namespace ordeal {

class Examiner {
 public:
  /// All references must outlive this.
  Examiner(const Plan& plan, ClientHosting hosting, Workload& workload, ClientPool& pool, Recorder& recorder,
           Tally& tally, FaultRunner& faults, ExaminerClients::Record record, const Rng& rng);

  /// False: the run's readiness and final reads are not the examiner's.
  [[nodiscard]] bool is_in_charge() const { return in_charge_; }
  /// To be told of the nodes' roles, restarts and excuses.
  [[nodiscard]] EntryNodes& nodes() { return nodes_; }
  [[nodiscard]] HealthWatch& health() { return health_; }
  /// Null unless they take the place of the load.
  [[nodiscard]] RaceRounds* races() { return races_; }
  [[nodiscard]] Baseline& baseline() { return baseline_; }
  [[nodiscard]] RoundReads& round_reads() { return round_reads_; }

  // What happens in the run.
  void load_invoked(const Op& invoke, MonotonicTime now);
  void load_completed(Op invoke, const Op& completion, MonotonicTime now, RunOutput& output);
  void recorded(const Op& event);
  [[nodiscard]] bool owns(ClientPool::Slot slot) const {
    return clients_.owns(slot) || invariant_.owns(slot) || cold_.owns(slot) ||
           (commands_ && commands_->owns(slot));
  }
  void ended(ClientPool::Ended ended, MonotonicTime now, RunOutput& output);

  /// Whether the load may begin: somebody serves, and every node is alive. From `limit` on, the first is
  /// enough. `may_serve` false: the cluster is known not to serve yet, and is not asked.
  [[nodiscard]] bool run_starting(Now now, bool may_serve, MonotonicTime limit, RunOutput& output);
  /// Follows `run_starting`. True: it is known how the system behaves without a fault.
  [[nodiscard]] bool run_baseline(Now now, RunOutput& output);
  /// The baseline has shown that a load would prove nothing.
  [[nodiscard]] bool has_given_up() const {
    return invariant_.has_given_up() || (commands_ && commands_->has_given_up());
  }
  /// What a node last said in place of an answer before the load; empty: nothing.
  [[nodiscard]] const std::string& refusal() const { return refusal_; }

  /// To be told after each step, from the beginning of the load on.
  void watch(Now now, bool no_fault, RunOutput& output);
  /// Whether, since the latest fault, the nodes have served as they did before the first.
  [[nodiscard]] bool serves_as_before() const;
  /// kUnproven: the system is not as before, but that accuses nobody yet.
  enum class RoundRecovery : std::uint8_t { kOpen, kRecovered, kFailed, kUnproven };
  void begin_round_recovery(MonotonicTime now);
  /// The system has recovered only if it is still well at `not_before`.
  [[nodiscard]] RoundRecovery run_round_recovery(Now now, MonotonicTime not_before, RunOutput& output);
  /// After kFailed: each check that has failed begins once more.
  void look_again(MonotonicTime now);
  /// expect.recovery counts from this time at the earliest.
  void postpone_limits(MonotonicTime outage_began, MonotonicTime until);
  /// Whether a node is down after an exit that nothing excuses.
  [[nodiscard]] bool has_crash() const;
  /// Of a written round, once the nodes serve as before.
  [[nodiscard]] CommandWatch::Progress judge_round() const;
  /// The load has to wait.
  [[nodiscard]] bool asks_alone(MonotonicTime now) const {
    return share_.asks_alone(now) || invariant_.holds_load() || (commands_ && commands_->holds_load(now));
  }
  [[nodiscard]] bool nears_accusation(MonotonicTime now) const {
    return recovery_.longest_probe(now) > plan_.expect_recovery / 4;
  }
  void load_ended(MonotonicTime now, RunOutput& output);
  /// Begins to read every key through the `flipped` nodes. Returns the nodes whose reads are over.
  [[nodiscard]] std::vector<NodeId> read_damage(const std::vector<NodeId>& flipped, Now now, bool hurried,
                                                RunOutput& output);

  /// After the final heal. `thorough` false: the run has its verdict, or cannot be valid.
  void begin_recovery(bool thorough, MonotonicTime now, RunOutput& output);
  [[nodiscard]] bool run_recovery(Now now, RunOutput& output);

  /// The final reads, the last round of changes, the health checks and the cold reads. `changes_open`: an
  /// operation that is not a final read has not ended. True: all are over.
  [[nodiscard]] bool run_final_reads(Now now, bool changes_open, RunOutput& output);
  /// What is still open has no known outcome.
  void stop(MonotonicTime now, RunOutput& output);

  [[nodiscard]] std::optional<MonotonicTime> next_due(MonotonicTime now) const;
  /// When the present stage ends at the latest. None: it has no limit of the examiner's.
  [[nodiscard]] std::optional<MonotonicTime> deadline(MonotonicTime now) const;

 private:
  /// Only ever moves forward.
  enum class Stage : std::uint8_t {
    kStarting,
    kLoad,
    kRecovery,
    kFinalReads,
    kDiskRestarts,
    kSecondReads,
    kLastRound,
    kShares,
    kHealth,
    kColdReads,
    kDone
  };

  void enter(Stage next);
  void watch_invariant(Now now, bool no_fault, RunOutput& output);
  [[nodiscard]] bool run_last_requests(Now now, bool changes_open, RunOutput& output);
  [[nodiscard]] bool run_reads(Now now, bool changes_open, RunOutput& output);
  [[nodiscard]] bool nodes_are_back() const;
  void ask_absent_nodes(Now now, RunOutput& output);
  void read_unread_sets(Now now, RunOutput& output);
  /// Whether the cold reads are those of a built-in workload.
  [[nodiscard]] bool reads_cold() const;
  void keep_for_cold_reads(const ExaminerClients::Reply& reply);
  void begin_cold_reads(MonotonicTime now);
  void probe_health(MonotonicTime now, RunOutput& output);
  void count(const Op& invoke, const Op& completion, MonotonicTime sent, MonotonicTime now, bool of_load);
  void take_replies(MonotonicTime now, RunOutput& output);
  [[nodiscard]] bool is_ready(NodeId node, MonotonicTime now) const;
  [[nodiscard]] std::string waiting_note(const std::vector<NodeId>& awaited) const;

  const Plan& plan_;
  const bool in_charge_;
  Workload& workload_;
  Tally& tally_;
  FaultRunner& faults_;
  const Recorder& recorder_;
  ExaminerClients clients_;
  EntryNodes nodes_;
  const ExaminerPart part_;
  Visits visits_;
  Recovery recovery_;
  ReadBack read_back_;
  DamageReads damage_reads_;
  HealthWatch health_;
  Baseline baseline_;
  ServedShare share_;
  DiskRestarts disk_restarts_;
  WarmAnswers warm_;
  ColdReads cold_;
  Quiescence quiescence_;
  Backlog backlog_;
  RoundReads round_reads_;
  InvariantWatch invariant_;
  std::unique_ptr<CommandWatch> commands_;  ///< null: the system has no `commands`
  RaceRounds* races_ = nullptr;             ///< `commands_`, if it is of this kind

  Stage stage_ = Stage::kStarting;
  bool thorough_ = true;
  bool fault_active_ = false;
  Duration first_start_;  ///< until the load began
  // Of a round's recovery.
  MonotonicTime last_well_;
  std::optional<MonotonicTime> first_well_;
  bool asked_twice_ = false;
  bool health_asked_ = false;
  std::map<ProcessId, std::pair<NodeId, MonotonicTime>> load_sent_;  ///< where and when, of open requests

  std::map<NodeId, MonotonicTime> ask_again_;  ///< a node that has not served yet
  // Before the load.
  std::optional<MonotonicTime> first_served_;
  std::string refusal_;
  bool told_wait_ = false;
};

}  // namespace ordeal
