#pragma once
// Carries faults out: takes what the schedule says is due, has its policy choose the nodes, asks the
// environment, records what was asked and what the probes saw, and takes each fault away when its time is up.
//
//   due -> waiting (nobody to strike yet) -> applying -> in force -> removing -> gone
//
// A fault is in force only after a probe saw it: its length counts from then. One that could not be verified
// is taken away again and counts as asked, not as verified. A system's own fault may come back after it has
// gone, which the environment tells by answering its ApplyFault again. It is then recorded and removed anew.

#include "controller/run/client_faults.h"
#include "controller/run/member_changes.h"
#include "controller/run/recorder.h"
#include "controller/run/run_loop.h"
#include "nemesis/faults/schedule.h"

#include <map>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

namespace ordeal {

class FaultRunner {
 public:
  /// The environment bounds its own work well below this; an answer later than that does not count.
  static constexpr Duration kRequestTimeout = seconds(45);

  struct Counts {
    std::uint64_t asked = 0;
    std::uint64_t verified = 0;  ///< seen in force
    std::uint64_t healed = 0;    ///< of these, seen gone
    std::uint64_t skipped = 0;   ///< of those asked: could not be and never begun, or declined by the cluster
    std::uint64_t unknown = 0;   ///< of those skipped: changes of members that were given up
    std::uint64_t restarts = 0;  ///< of those verified
    std::uint64_t came_back = 0;  ///< of those asked and verified: nobody injected them again
  };

  /// The references are the run's and must outlive this.
  /// `may_lack_leader`: until some node leads, random faults take any node for the leader or a follower.
  FaultRunner(const Plan& plan, bool may_lack_leader, Rng rng, Recorder& recorder, ClientFaults& clients)
      : system_(plan.system),
        is_external_(may_lack_leader),
        may_lack_leader_(may_lack_leader),
        rng_(rng),
        recorder_(recorder),
        clients_(clients),
        members_(plan) {
    plan_companions(plan);
  }

  /// Injects a fault that stays until `stop`. Requires: `begin` was not called yet.
  void stand(FaultRequest request, MonotonicTime now);
  /// No fault is waiting, being applied or being removed.
  [[nodiscard]] bool settled() const;
  /// The node that the latest transfer chose; kNoNode: there was none.
  [[nodiscard]] NodeId last_transfer() const { return last_transfer_; }

  /// From now on faults may be due. The schedule's times count from `start`. Each round brings a new one.
  void begin(FaultSchedule schedule, MonotonicTime start);
  /// True: the round's faults are over, and no more of them will come.
  [[nodiscard]] bool end_round(MonotonicTime now, RunOutput& output);

  /// The fault is due at the next `run_due`.
  void enqueue(DueFault due, MonotonicTime now);

  // The examiner's restarts: fault_restarts.cc.
  enum class Restart : std::uint8_t { kAfterFailedRound, kAfterLateExit, kToReadDisk, kToReadCold };
  /// Ends the nodes' processes and starts them again, also after `stop`. That meets no expectation of the
  /// plan.
  void restart(std::vector<NodeId> nodes, Restart why, MonotonicTime now, RunOutput& output);
  /// A cold restart that also deletes the nodes' files. It is only for a control's own copy.
  void restart_emptied(std::vector<NodeId> nodes, MonotonicTime now, RunOutput& output);
  [[nodiscard]] bool is_restarting() const;
  /// The examiner has begun its cold reads, so the run's own checks are over and no exit accuses anybody.
  [[nodiscard]] bool has_restarted_cold() const { return has_restarted_cold_; }
  /// The nodes that a fault of the plan has hit, and whether it ended their process or touched their disk.
  [[nodiscard]] const std::map<NodeId, bool>& struck() const { return struck_; }
  /// The latest fault that has started its nodes anew for good, in words. Empty: none has.
  [[nodiscard]] const std::string& last_upgrade() const { return last_upgrade_; }
  [[nodiscard]] std::uint64_t upgrades() const { return upgrades_; }
  /// The nodes of an external system whose writes a fault has failed or cut short.
  [[nodiscard]] const std::set<NodeId>& failed_writers() const { return failed_writers_; }
  /// When the disk fault was healed of which the node may still exit. None: its process has met none.
  [[nodiscard]] std::optional<MonotonicTime> shaken_since(NodeId node) const;

  /// Everything that is due now. `cluster.down` is filled in here.
  void run_due(MonotonicTime now, const ClusterView& cluster, RunOutput& output);
  /// Faults may wait for this; they are due at the next `run_due`, or when their delay is over.
  void happened(const NodeEvent& event, MonotonicTime now, RunOutput& output);
  void result(const EnvironmentResult& result, MonotonicTime now, RunOutput& output);

  /// Numbers a request and sends it. `result` ignores the answer to one that is not its own.
  [[nodiscard]] EnvironmentRequestId ask(decltype(EnvironmentRequest::verb) verb, RunOutput& output);

  // The members of an external system: fault_members.cc.
  [[nodiscard]] MemberChanges& members() { return members_; }
  [[nodiscard]] const MemberChanges& members() const { return members_; }
  /// Goes on with the task of `members`, and gives its result when it ends.
  [[nodiscard]] std::optional<EnvironmentResult> run_members(MonotonicTime now, RunOutput& output);

  void place(Placement placement) { placement_ = std::move(placement); }
  /// A planned change is under way. Only the platform can end it.
  [[nodiscard]] bool is_changing() const;
  /// Whether a fault has killed, paused or throttled the node at some time from `since` on.
  [[nodiscard]] bool has_held(NodeId node, MonotonicTime since) const;
  /// True once for each fault that stopped the node and was healed after `since`, unless its end was told.
  [[nodiscard]] bool take_untold_end(NodeId node, MonotonicTime since);

  /// Later faults leave the node out, unless the heal of a fault is going to start it.
  void crashed(NodeId node);
  [[nodiscard]] bool has_crashed(NodeId node) const { return crashed_.contains(node); }
  [[nodiscard]] std::size_t count_crashed() const { return crashed_.size(); }
  /// The node answers, so somebody has started it again if it had crashed.
  void seen_running(NodeId node) { crashed_.erase(node); }

  /// The nodes whose bits were flipped since the last call. Their heals put the bits back, so each waits
  /// for `damage_read`.
  [[nodiscard]] std::vector<NodeId> take_flipped() { return std::exchange(flipped_, {}); }
  void damage_read(NodeId node) { unread_.erase(node); }
  /// The nodes that a fault has damaged for good, or may have removed, since the last call.
  [[nodiscard]] std::vector<NodeId> take_changed_for_good() { return std::exchange(changed_for_good_, {}); }
  /// Whether a correct node may refuse to run, because of what a fault has done to its files.
  [[nodiscard]] bool has_damaged(NodeId node) const;
  /// Whether a heal that has not begun is going to repair the node's files and start it.
  [[nodiscard]] bool will_repair(NodeId node) const;

  /// No more faults; those in force are removed now, those being applied as soon as they are.
  void stop(MonotonicTime now, RunOutput& output);
  /// Nothing is in force or on its way.
  [[nodiscard]] bool quiet() const { return active_.empty() && waiting_.empty(); }
  /// The same, except that a fault may be waiting for its target.
  [[nodiscard]] bool none_active() const { return active_.empty(); }
  [[nodiscard]] bool was_active_since(MonotonicTime since) const {
    return !none_active() || last_end_ >= since;
  }
  /// Asks for everything to be healed, a few times if need be. Requires: it was not called before.
  void heal_all(MonotonicTime now, RunOutput& output);
  /// Whether the probes saw everything healed; none as long as that is open.
  [[nodiscard]] std::optional<bool> heal_verified() const { return heal_verified_; }

  [[nodiscard]] std::optional<MonotonicTime> next_due() const;
  /// By how much triggers have brought the end of the load forward.
  [[nodiscard]] Duration skipped() const { return schedule_ ? schedule_->skipped() : Duration(); }
  [[nodiscard]] const Counts& counts() const { return counts_; }
  /// Of the faults that the plan lists: those that nobody saw in force, each with the reason.
  [[nodiscard]] const std::vector<std::string>& missed() const { return missed_; }
  void miss(std::string text) { missed_.push_back(std::move(text)); }
  /// ": n3 is not healthy", of the last heal that was not verified; empty when it was.
  [[nodiscard]] const std::string& heal_problem() const { return heal_problem_; }
  /// Whether the node may be down because of a fault, also one that was not seen gone.
  [[nodiscard]] bool may_have_killed(NodeId node) const;
  /// Whether the node may have ended by itself on account of a fault: its disk fails it.
  [[nodiscard]] bool may_have_broken(NodeId node) const;
  /// The node has ended during such a fault, so the heal starts it anew.
  void broke(const NodeDeath& death);
  [[nodiscard]] bool is_short_of_memory(NodeId node) const {
    return dying_until_.contains(node) && !dying_until_.at(node);
  }
  /// Whether the node may have run out of memory during a fault that is just over, and been slow to exit.
  [[nodiscard]] bool may_be_dying(NodeId node, MonotonicTime now) const;
  [[nodiscard]] std::vector<std::string> in_force() const;

 private:
  static constexpr Duration kChooseGiveUp = seconds(5);
  static constexpr Duration kLongerThanAnyLoad = seconds(30 * 24 * 3600);

  enum class Stage { kApplying, kInForce, kRemoving, kRemoveAgain };
  struct Active {
    DueFault due;
    FaultSpec spec;    ///< of a fault of clients: empty, as it does nothing to nodes
    std::string text;  ///< for notes
    Value::Map value;  ///< for the history
    Stage stage = Stage::kApplying;
    EnvironmentRequestId request;  ///< that is open, when applying or removing
    MonotonicTime deadline;        ///< of the request; when in force the end; else when to remove again
    bool verified = false;
    int removals = 0;
    std::map<NodeId, bool> exited =
        {};  ///< on account of it. True: perhaps too late for the heal to start it
  };
  struct Waiting {
    DueFault due;
    MonotonicTime again;
    MonotonicTime give_up;
    std::string obstacle = {};  ///< of the last attempt
  };

  // Triggers and rounds: fault_triggers.cc.
  void tell_armed(MonotonicTime now, RunOutput& output);
  void miss_triggers(RunOutput& output);
  /// In a round, later faults may refer to the node.
  [[nodiscard]] Result<FaultRequest> with_named_node(FaultRequest request, const ClusterView& cluster);

  [[nodiscard]] bool is_member_change(const FaultRequest& request) const;
  void plan_companions(const Plan& plan);
  void enqueue_companion(MonotonicTime at);
  /// Queues a random fault, together with a change of members.
  void accompany(Waiting fault, MonotonicTime now);
  /// Whether an active fault acts on the node's process or machine.
  [[nodiscard]] bool is_struck_itself(NodeId node) const;
  void show_members(ClusterView& cluster) const;
  [[nodiscard]] Result<FaultSpec> choose_member_change(const DueFault& due, ClusterView cluster);
  void follow_change(MonotonicTime now, RunOutput& output);

  void try_waiting(MonotonicTime now, const ClusterView& cluster, RunOutput& output);
  [[nodiscard]] Result<FaultSpec> choose(const DueFault& due, ClusterView cluster, MonotonicTime now,
                                         Value::Map& marks);
  // The platform: fault_places.cc.
  /// Picks the machine or the zone, and gives its name.
  [[nodiscard]] Result<std::string> choose_place(const FaultRequest& request, ClusterView& cluster,
                                                 MonotonicTime now);
  /// For the answer to the request that injects or heals it.
  [[nodiscard]] Duration patience_with(const Active& fault) const;
  void widen_to_components(ChangeFault& change) const;
  void release(const FaultSpec& spec, MonotonicTime now);
  [[nodiscard]] bool awaits_reads(const Active& fault) const;
  void apply(const DueFault& due, FaultSpec spec, MonotonicTime now, RunOutput& output,
             Value::Map marks = {});
  void apply_to_clients(const DueFault& due, const ClusterView& cluster, MonotonicTime now,
                        RunOutput& output);
  /// Records that the fault `last_fault_` is asked for, and waits for the result.
  void await(Active fault, MonotonicTime now, RunOutput& output);
  void remove(FaultId id, Active& fault, MonotonicTime now, RunOutput& output);
  void applied(FaultId id, Active& fault, const EnvironmentResult& result, MonotonicTime now,
               RunOutput& output);
  void removed(FaultId id, Active& fault, const EnvironmentResult& result, MonotonicTime now,
               RunOutput& output);
  void came_back(FaultId id, Active fault, const EnvironmentResult& result, MonotonicTime now,
                 RunOutput& output);
  void note_struck(const FaultSpec& spec);
  void follow_disk_heal(const Active& fault, MonotonicTime now, RunOutput& output);
  void set_grace(KillFault& kill) const;
  void end(FaultId id, MonotonicTime now);
  void miss(const DueFault& due, std::string_view what, std::string_view reason);
  void pass_deadlines(MonotonicTime now, RunOutput& output);
  void note_downtimes(const EnvironmentResult& result);
  void ask_for_heal(MonotonicTime now, RunOutput& output);
  void healed(const EnvironmentResult& result, MonotonicTime now, RunOutput& output);
  void record_skipped(const DueFault& due, std::string_view reason, MonotonicTime now, RunOutput& output);
  void record(std::string f, OpType type, Value::Map value, std::string error, MonotonicTime now,
              RunOutput& output);
  void record_result(const std::string& f, const Value::Map& value, const EnvironmentResult& result,
                     MonotonicTime now, RunOutput& output);
  /// `coming_up`: those whose fault is being taken away just now count as up.
  /// `killed_too` false: so do those that are only killed.
  [[nodiscard]] std::vector<NodeId> down(bool coming_up, bool killed_too = true) const;

  const SystemPlan& system_;
  const bool is_external_;
  bool may_lack_leader_;
  Rng rng_;
  Recorder& recorder_;
  ClientFaults& clients_;
  MemberChanges members_;
  std::map<std::string, std::vector<FaultRequest>> companions_;  ///< the random changes of members, by shape
  std::optional<FaultRequest>
      leader_cut_;  ///< the random partition that isolates the leader, if there is one
  NodeId leader_;   ///< as of the latest `run_due`
  std::optional<FaultSchedule> schedule_;
  MonotonicTime schedule_start_;
  std::vector<ArmedCall> armed_;  ///< as the environment was last told
  NodeId that_node_;              ///< of the latest fault in a round that had a single node
  std::map<FaultId, Active> active_;
  /// The system's own faults that were injected, by the request that did it. Only grows.
  std::map<EnvironmentRequestId, std::pair<FaultId, Active>> may_come_back_;
  std::vector<Waiting> waiting_;
  bool stopped_ = false;
  EnvironmentRequestId last_request_;
  FaultId last_fault_;
  NodeId last_transfer_;
  std::optional<MonotonicTime> last_end_;  ///< of any fault
  int heals_ = 0;
  EnvironmentRequestId heal_request_;           ///< of the last try
  std::optional<MonotonicTime> heal_deadline_;  ///< of the open request, or when to try again
  bool heal_open_ = false;                      ///< the last try waits for its answer
  std::optional<bool> heal_verified_;
  std::string heal_problem_;
  std::set<NodeId> left_down_;  ///< by faults that were left to the final heal
  std::set<NodeId> crashed_;
  std::set<NodeId> failed_writers_;
  std::map<NodeId, bool> struck_;
  std::string last_upgrade_;
  std::uint64_t upgrades_ = 0;
  bool has_restarted_cold_ = false;
  std::map<NodeId, MonotonicTime> shaken_;
  std::map<NodeId, int> damaged_;  ///< for good, and how often
  std::vector<NodeId> changed_for_good_;
  std::vector<NodeId> flipped_;
  std::set<NodeId> unread_;
  /// Of the processes that have met a memory fault. None: it is still active.
  std::map<NodeId, std::optional<MonotonicTime>> dying_until_;
  Placement placement_;
  /// The latest machine and the latest zone that a fault has picked, and when.
  std::map<std::string, std::pair<MonotonicTime, std::string>> last_places_;
  std::map<NodeId, MonotonicTime> released_;  ///< from the latest fault that killed, paused or throttled it
  std::set<NodeId> untold_ends_;              ///< a fault has stopped them, and no NodeDeath has said so yet
  std::vector<std::string> missed_;
  Value::List downtimes_;  ///< that the history does not have yet
  Counts counts_;
};

}  // namespace ordeal
