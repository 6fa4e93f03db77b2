#pragma once
// Rule 2 of the verdict: what worked must work again. Service is in doubt from each heal on, and from each
// request, until somebody is served. The same holds for each kind of operation that was served before. While
// no fault is active and a doubt has lasted for one step, the examiner asks every entry node. It asks again
// soon after a refusal, and after each step without an answer.
//
// The history has two lines of the nemesis for such a time, called a probe, and `availability` judges its
// length. A probe begins one step after its doubt, and ends at most one step after the recovery. A probe that
// is longer than the limit therefore proves an outage that was longer too. While the system may not be to
// blame, a doubt has no probe, and makes the run vacuous instead.

#include "controller/run/examiner/examiner_part.h"
#include "controller/run/recorder.h"

#include <cstdint>
#include <deque>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

namespace ordeal {

class Recovery : private ExaminerPart {
 public:
  Recovery(const ExaminerPart& part, Recorder& recorder, Rng rng);

  /// A request of the load, or a final read, has begun.
  void requested(const Op& invoke, MonotonicTime now);
  void load_completed(const Op& invoke, const Op& completion, MonotonicTime sent, MonotonicTime now,
                      RunOutput& output);
  void replied(const ExaminerClients::Reply& reply, MonotonicTime now, RunOutput& output);

  // The stages, in their order. `run_due` follows each step of the run in all of them.
  void follow_faults(bool is_active, MonotonicTime now, RunOutput& output);
  /// Everything must be served once more, as after a heal. Requires: the load goes on, without a fault.
  void doubt_all(MonotonicTime now);
  /// `in_charge`: something must be served. `thorough`: so must each kind, and `expect.every_node` applies.
  void begin_after_heal(bool in_charge, bool thorough, MonotonicTime now, RunOutput& output);
  void begin_final_reads(MonotonicTime now, RunOutput& output);
  /// One after the other: each kind at as many nodes as before, a change of each key in use, and each kind of
  /// change once more. A request that is alone and last cannot have an outage begin just behind it.
  void begin_last_round(MonotonicTime now, RunOutput& output);
  /// After the last round: tells the tally of nodes that have not served again, but passed the count.
  void name_refusing_nodes();
  /// True: nothing is in doubt.
  bool run_due(Now now, RunOutput& output);
  /// A node is being restarted after the load, so each doubt gets its whole time again.
  void restart_doubts(MonotonicTime now, RunOutput& output);
  /// Ends all doubts, and their probes with an unknown outcome.
  void stop(MonotonicTime now, RunOutput& output);

  /// Since the latest fault, each kind was served by as many nodes as before the first.
  [[nodiscard]] bool serves_as_before() const;
  /// No fault is active, and nothing has been in doubt since the heal or for a whole step.
  [[nodiscard]] bool is_settled() const;
  /// For how long the oldest probe has been open. Zero: none is.
  [[nodiscard]] Duration longest_probe(MonotonicTime now) const;
  [[nodiscard]] bool has_doubts() const { return !doubts_.empty() || !last_round_.empty(); }
  [[nodiscard]] MonotonicTime stage_began() const { return stage_began_; }
  /// False: nothing was served in time after the final heal.
  [[nodiscard]] bool recovered() const { return recovered_; }

 private:
  enum class Stage : std::uint8_t { kNoFault, kFaultActive, kAfterHeal, kFinalReads, kLastRound };
  enum class KindState : std::uint8_t { kServed, kUnserved, kDropped };

  /// What must be served. With no member set, anything.
  struct Goal {
    std::string kind = {};
    NodeId node = {};
    Value key = {};
    std::set<NodeId> as_many_as = {};  ///< the nodes that served it before

    friend auto operator<=>(const Goal&, const Goal&) = default;
  };
  struct Doubt {
    MonotonicTime since;
    Duration step;
    NodeId asked_alone = kNoNode;  ///< until it refuses, or a step has passed
    bool is_asked = false;
    std::optional<MonotonicTime> timed_from = {};  ///< none: the limit does not run yet
    std::int64_t probe = 0;                        ///< its number; 0: the history has no open one
    std::int64_t tries = 0;
    std::uint32_t misses = 0;  ///< operations in a row that the workload gave, and were of other kinds
    std::uint32_t refusals = 0;
    bool was_redirected = false;
    bool server_refused = false;        ///< the node that served it last, which is then not merely busy
    bool distrusts_mismatches = false;  ///< one of them was certainly unfounded
    std::set<NodeId> servers = {};
    std::string error = {};  ///< what the nodes last said. If a node is lost, what that one did
    std::map<NodeId, std::string> errors = {};
  };
  /// How an entry node has answered one kind of operation. The counts end at the first fault. A node that
  /// refuses may own only some keys, or may have led only for a while.
  struct Answers {
    std::uint32_t successes = 0;
    std::uint32_t refusals = 0;
    std::uint32_t refusals_in_a_row = 0;
    bool is_unsteady = false;  ///< it refused in a way that aborted transactions do not explain
    MonotonicTime last_served;
    MonotonicTime last_refused;
  };
  struct Service {
    NodeId server;     ///< that gave the latest success
    Duration latency;  ///< of the latest answer without a fault
    std::map<NodeId, Answers> nodes;
  };
  struct Turn {
    MonotonicTime next;
    std::size_t count = 0;
  };

  // Doubts and their probes: recovery.cc.
  void doubt(const Goal& goal, MonotonicTime now);
  void completed(const Op& invoke, const Op& completion, MonotonicTime sent, MonotonicTime now,
                 RunOutput& output);
  void doubt_nodes(const std::string& kind, MonotonicTime now);
  void count_server(const Op& invoke, const Op& completion, bool is_served, MonotonicTime now,
                    RunOutput& output);
  void remember(const Op& invoke, const Op& completion, MonotonicTime sent, MonotonicTime now);
  [[nodiscard]] std::set<NodeId> servers_before_faults(const std::string& kind) const;
  [[nodiscard]] bool shows_service(const Op& invoke, const Op& completion, MonotonicTime now);
  void take_answer(const Goal& goal, NodeId asked, const Op& completion, bool is_served, MonotonicTime now,
                   RunOutput& output);
  void follow(const Goal& goal, MonotonicTime now, RunOutput& output);
  [[nodiscard]] std::optional<VacuousReason> other_cause(const Goal& goal, const Doubt& doubt);
  [[nodiscard]] std::string describe_outage(const Goal& goal, const Doubt& doubt) const;
  void end(const Goal& goal, OpType outcome, MonotonicTime now, RunOutput& output);
  void record(const Goal& goal, Doubt& doubt, OpType type, MonotonicTime now, RunOutput& output);
  /// A node may be silent, but a final read that it swallows would delay the last round.
  [[nodiscard]] bool only_awaits(const Goal& goal) const {
    return goal.node != kNoNode && plan_.expect_every_node != true;
  }
  [[nodiscard]] bool gives_up() const { return stage_ == Stage::kAfterHeal || stage_ == Stage::kLastRound; }

  // The examiner's requests: recovery_requests.cc.
  [[nodiscard]] std::vector<Goal> goals_at(NodeId node) const;
  void send_due(Now now, RunOutput& output);
  [[nodiscard]] std::optional<ExaminerClients::Request> request_for(const Goal& goal, NodeId node,
                                                                    MonotonicTime now);
  void drop_unasked(MonotonicTime now, RunOutput& output);

  const Duration step_;
  const bool watches_load_;
  /// The workload is the system's own. Its operations cannot be chosen, and one may be refused for good.
  const bool own_workload_;
  Recorder& recorder_;
  Rng rng_;

  Stage stage_ = Stage::kNoFault;
  MonotonicTime stage_began_;
  MonotonicTime last_fault_;                 ///< when one was last active
  std::map<std::string, Service> services_;  ///< by kind. The empty name stands for all kinds
  /// That took a change: whether the latest one was refused, and when it ended.
  std::map<Value, std::pair<bool, MonotonicTime>> keys_;
  // Of the load before the first fault, and between faults while it is overloaded.
  std::uint64_t answered_ = 0;
  std::uint64_t abandoned_ = 0;
  /// Without any fault, the system answered the examiner but was too slow for the load. Requests that the
  /// clients abandon then pile up, so a later silence may be the plan's doing.
  bool overloaded_ = false;
  std::map<std::string, KindState> kinds_;  ///< that were served; kUnserved: not since a fault or a request
  std::map<Goal, Doubt> doubts_;
  std::deque<Goal> last_round_;  ///< the goals that are not in doubt yet
  std::set<std::string> blamed_;
  /// The nodes that refused a kind, and since when they have answered it with nothing but mismatches.
  std::map<Goal, std::optional<MonotonicTime>> refusing_;
  std::map<NodeId, Turn> turns_;
  std::int64_t probes_ = 0;  ///< number of the latest
  bool recovered_ = true;
};

}  // namespace ordeal
