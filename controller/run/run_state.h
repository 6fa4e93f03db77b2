#pragma once
// All that the run loop holds, and its steps: run_loop.cc has the phases, run_operations.cc what clients do
// in them.

#include "controller/plan/protocol_rules.h"
#include "controller/run/agreement.h"
#include "controller/run/arrivals.h"
#include "controller/run/client_pool.h"
#include "controller/run/cluster_watch.h"
#include "controller/run/examiner/crowded_nodes.h"
#include "controller/run/examiner/examiner.h"
#include "controller/run/fault_runner.h"
#include "controller/run/final_answers.h"
#include "controller/run/random_rounds.h"
#include "controller/run/readiness.h"
#include "controller/run/recorder.h"
#include "controller/run/rounds.h"
#include "controller/run/run_loop.h"
#include "controller/run/standing_faults.h"
#include "controller/run/tally.h"

#include <deque>
#include <map>
#include <set>

namespace ordeal {

struct RunLoop::State {
  using Slot = ClientPool::Slot;

  State(Plan the_plan, std::uint64_t seed, std::unique_ptr<Workload> the_workload, ClientFactory make_client,
        MonotonicTime at, ClientHosting hosting);

  // What the driver tells.
  void on(const Wake&) {}
  void on(const CallReply& reply) { finish(clients.reply(reply, now, *output)); }
  void on(const CallClosed& closed) { finish(clients.closed(closed, now, *output)); }
  void on(const EnvironmentResult& result) {
    if (examiner.races() != nullptr) examiner.races()->result(result);
    faults.result(clients.faults().settle(result), now.monotonic, *output);
  }
  void on(const NodeObservation& observation);
  void on(const NodeEvent& event) { faults.happened(event, now.monotonic, *output); }
  void on(const Trouble& trouble);
  void on(const NodeDeath& death);
  void on(const Checkup& checkup) { examiner.health().take(checkup, now.monotonic, *output); }
  void on(const MachineBusy& busy) { note_stall(busy.length); }
  void on(const Placement& placement) { faults.place(placement); }
  void on(const Interrupt&);

  void note_stall(Duration length);

  // Exits: run_excuses.cc.
  enum class Exit : std::uint8_t {
    kAskedFor,        ///< a fault has stopped the node
    kAfterTheChecks,  ///< during the examiner's cold reads
    kByPlatform,
    kOfNonMember,
    kAtDamage,
    kDuringFault,
    kAfterDiskFault,
    // These four make the run vacuous.
    kFromOutside,
    kPerhapsFromOutside,
    kAfterMemoryFault,
    kSideEffect,
    kCrash,
  };
  [[nodiscard]] Exit judge_exit(const NodeDeath& death, bool was_stopped) const;
  void record_unexcused_exit(const NodeDeath& death, Exit exit);
  void record_exit(std::string_view f, const NodeDeath& death);
  void record_excused_exit(const NodeDeath& death);
  void record_platform_end(const NodeDeath& death);

  // Damaged files.
  void stop_at_damage(const NodeDeath& death);
  void follow_damage();
  void follow_unseen_repairs();
  void name_stopped_nodes();

  // Members: run_members.cc. The last two are true when they are over.
  void follow_members();
  [[nodiscard]] std::optional<EnvironmentResult> compare_members(Duration limit);
  [[nodiscard]] bool run_first_views();
  [[nodiscard]] bool run_last_views();

  // The phases, each until it is over: then true, and the next one has begun.
  bool run_phase();
  bool run_starting();
  bool run_load();
  [[nodiscard]] bool stops_at_crash() const;
  [[nodiscard]] MonotonicTime load_limit() const;
  [[nodiscard]] Duration load_left() const;
  bool run_healing();
  bool run_converging();
  bool run_final_reads();
  bool is_ready();
  bool has_settled();
  void enter(RunPhase next);
  void begin_load();
  void begin_healing();
  void begin_final_reads();
  void begin_done();
  void abandon_operations();

  // The load. Without an examiner in charge, its clients also send the final reads.
  bool hold_load();
  void dispatch_load();
  void dispatch_schedule(const std::vector<ScheduledOp>& schedule);
  bool dispatch_final_reads();
  bool dispatch_repeats();
  void dispatch_closing();
  void start_final(Slot slot, Op op, bool early);
  std::optional<Slot> free_slot();
  /// When an open loop may add a client, if nobody is free until then; none when there are enough.
  [[nodiscard]] std::optional<MonotonicTime> next_growth() const;
  void start(Slot slot, Op&& op, std::optional<MonotonicTime> planned, std::optional<Attempt> attempt = {});
  void finish(std::optional<ClientPool::Ended>&& ended);
  void make_room_for_examiner(const ClientOutcome& outcome);
  void fire_due();
  void add_client();
  /// Appends to the history, and watches it while the load goes on.
  void record(Op&& op);
  [[nodiscard]] std::uint64_t open_operations() const;
  [[nodiscard]] std::uint64_t open_final_reads() const;

  [[nodiscard]] MonotonicTime next_wake() const;
  /// Where there is to be a leader, nobody answers before one is known.
  [[nodiscard]] bool may_serve() const { return !powers.leader || cluster.leader() != kNoNode; }
  /// How long this phase may take, where that is decided already.
  [[nodiscard]] std::optional<Duration> phase_limit() const;
  [[nodiscard]] bool in_final_reads() const { return phase == RunPhase::kFinalReads; }

  const Plan plan;
  const ProtocolPowers powers;  ///< of the protocol; of a system that is not ours no more is known than that
  const Rng rng;
  const std::unique_ptr<Workload> workload;

  Now now;                      ///< of this step; never goes back
  RunOutput* output = nullptr;  ///< of this step
  RunPhase phase = RunPhase::kStarting;
  MonotonicTime phase_start;
  MonotonicTime last_stall;  ///< its end
  MonotonicTime wake_asked;  ///< by the previous step
  std::vector<PhaseTime> past_phases;
  MonotonicTime load_start;  ///< set when the load begins
  MonotonicTime load_end;    ///< set when it ends
  bool load_began = false;
  bool load_held = false;  ///< by hold_load
  bool interrupted = false;
  bool hurried = false;  ///< interrupted twice, or stopped at a crash: no final reads
  bool stopped_at_violation = false;
  bool had_crash = false;
  NodeId troubled = kNoNode;  ///< of the previous input, if that was Trouble
  /// The environment failed at a node, which ended with it. Nobody can start that node again.
  bool has_lost_node = false;
  std::set<NodeId> stopped_nodes;            ///< the history says so
  std::set<NodeId> broken_nodes;             ///< they exited of a fault whose heal starts them again
  std::map<NodeId, MonotonicTime> repaired;  ///< stopped nodes that never show life, and when they restarted

  std::optional<EnvironmentResult> first_views;  ///< of the members, once they were compared
  bool has_last_views = false;
  bool has_broken_command = false;  ///< of `members`; the tally knows

  std::optional<LiveRegisters> live;       ///< until the load is over or something was found
  std::optional<LiveViolation> violation;  ///< set once

  Recorder recorder;
  ClientPool clients;
  Readiness readiness;
  ClusterWatch cluster;
  Agreement agreement;
  FaultRunner faults;
  StandingFaults standing;
  Arrivals arrivals;
  Tally tally;
  FinalAnswers answers;
  Examiner examiner;
  Rounds rounds;
  std::optional<RandomRounds> random_rounds;
  CrowdedNodes crowded;

  Rng workload_rng;

  std::vector<Slot> load_slots;
  MonotonicTime last_growth;                           ///< when the newest of them was added
  std::deque<Slot> idle;                               ///< first in, first out: every client gets its turn
  std::deque<std::pair<MonotonicTime, Slot>> resting;  ///< by time
  bool starved = false;                    ///< the workload had nothing; asked again when an operation ends
  std::size_t next_scheduled = 0;          ///< of a workload with a schedule
  std::map<Slot, std::deque<Op>> waiting;  ///< due, and their client is not free
  std::set<Slot> final_ops;                ///< slots whose open operation is a final read
  std::set<Slot> early_reads;              ///< of these, begun too early to be compared
  std::set<Slot> repeated_reads;           ///< of these, given by `answers`
  std::deque<Op> unread;                   ///< final reads to be asked again
  bool heal_asked = false;
  bool has_recovered = false;                   ///< or the examiner has given up
  std::optional<MonotonicTime> recovery_start;  ///< when the heal was verified, or given up
  /// When a client's first final read was answered. Replicas get their time to catch up from then on.
  std::optional<MonotonicTime> catch_up_start;
};

}  // namespace ordeal
