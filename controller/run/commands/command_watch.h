#pragma once
// The examiner's part for a system with `commands`. It repeats `setup` after each heal, and when the writes
// are denied. Its kinds then wait for the marks of the writes (mark_counts.cc) or for a test that passes
// (test_runs.cc), or play races (race_rounds.h). Their requests have clients of their own, because an answer
// does not show that a node serves.

#include "controller/run/examiner/cold_reads.h"
#include "controller/run/examiner/roll_call.h"
#include "controller/run/recorder.h"

#include <memory>

namespace ordeal {

class CommandWatch : protected ExaminerPart {
 public:
  /// How far the commands have recovered since the latest heal.
  enum class Progress : std::uint8_t { kOpen, kSettled, kFailed };

  /// All references must outlive this.
  CommandWatch(const ExaminerPart& part, ClientPool& pool, Recorder& recorder);
  CommandWatch(const CommandWatch&) = delete;
  CommandWatch& operator=(const CommandWatch&) = delete;
  virtual ~CommandWatch() = default;

  /// A client's event has entered the history.
  virtual void recorded(const Op& /*event*/) {}
  [[nodiscard]] virtual bool owns(ClientPool::Slot slot) const { return own_.owns(slot); }
  virtual void ended(ClientPool::Ended ended) { own_.ended(std::move(ended)); }

  /// Returns true once the baseline is over.
  [[nodiscard]] bool run_starting(Now now, RunOutput& output);
  /// The baseline has shown that the run can prove nothing, and the tally has the reason.
  [[nodiscard]] bool has_given_up() const { return has_given_up_; }
  /// Call this after each step, from the beginning of the load on.
  void watch(Now now, bool no_fault, RunOutput& output);
  /// Counts the writes in a row that lack a login. It ignores any other event.
  void follow_denials(const Op& event);
  /// Repeats `setup` if it is due. Call this in place of `watch` after run_final(), while writes go on.
  void keep_login(Now now, RunOutput& output);
  /// Each command must work once more, as after a heal.
  void begin_recovery(MonotonicTime now);
  [[nodiscard]] Progress progress() const { return progress_; }
  [[nodiscard]] virtual bool holds_load(MonotonicTime /*now*/) const { return false; }
  /// Call this after the final recovery, until it returns true.
  [[nodiscard]] virtual bool run_final(MonotonicTime now) = 0;
  /// It has no reads unless the data is seen only through the system's own answers. It refers to this.
  [[nodiscard]] virtual ColdSample cold_sample() const { return {}; }
  /// While this is set, no further request begins.
  void set_resting(bool rests) { rests_ = rests; }
  [[nodiscard]] bool is_idle() const { return own_.is_idle(); }
  virtual void stop(RunOutput& output) { own_.abandon(output); }

 protected:
  [[nodiscard]] virtual bool run_baseline(Now now, RunOutput& output) = 0;
  /// This is called during the load and after it, also while a fault is active.
  virtual void run_due(Now now, RunOutput& output) = 0;
  virtual void healed() = 0;
  virtual void replied(const ExaminerClients::Reply& reply, MonotonicTime now, RunOutput& output) = 0;

  /// Requires: may_ask().
  void ask(std::string_view f, Value value, Duration timeout, Now now, RunOutput& output);
  void ask_at(NodeId node, Op request, Duration timeout, Now now, RunOutput& output);
  /// One request is open at a time, and `rest_until_` has passed.
  [[nodiscard]] bool may_ask(MonotonicTime now) const { return !is_asking_ && !rests_ && now >= rest_until_; }
  /// Whether `setup` has succeeded since the latest heal, or has had its time.
  [[nodiscard]] bool is_set_up() const { return !is_fault_active_ && !setups_.is_open(); }
  /// No fault has been active from this time on.
  [[nodiscard]] bool is_quiet_since(MonotonicTime time) const {
    return !is_fault_active_ && time >= healed_at_;
  }
  /// Returns the entry nodes that have served, in turn.
  [[nodiscard]] NodeId next_entry();
  /// Whether the time for a recovery has not begun yet.
  [[nodiscard]] bool is_starting(MonotonicTime now) const {
    return nodes_.starting_until(now) || now < starts_until_;
  }
  /// Whether a fault may have removed a node for good.
  [[nodiscard]] bool lacks_a_node() const;
  /// Whether a command need not work again at as many nodes as before.
  [[nodiscard]] bool one_node_is_enough() const { return plan_.expect_every_node == false || lacks_a_node(); }
  /// Records a call of `setup` or `read`. It is overdue if the command has not recovered in time.
  void record_call(const char* command, const ExaminerClients::Request& request, std::string error,
                   bool is_overdue, MonotonicTime now, RunOutput& output);
  void give_up(std::string_view code, std::string text);
  /// Ends the wait after a heal. With `has_waited`, the time until now counts as recovery.
  void settle(bool has_waited, MonotonicTime now, RunOutput& output);

  Recorder& recorder_;
  Progress progress_ = Progress::kSettled;
  MonotonicTime healed_at_;
  MonotonicTime rest_until_;
  /// A node may be starting until then, after a restart that the plan did not ask for.
  MonotonicTime starts_until_;
  NodeId asked_;  ///< `ask` sends to this node. Another one takes its place after a request that fails.

 private:
  void take_replies(MonotonicTime now, RunOutput& output);
  void take_setup(const ExaminerClients::Reply& reply, MonotonicTime now, RunOutput& output);
  void follow_control(const ControlPlan& control, MonotonicTime now);
  void set_up(Now now, RunOutput& output);
  void renew_login(MonotonicTime now);

  ExaminerClients own_;
  std::size_t turn_ = 0;
  bool is_asking_ = false;
  bool rests_ = false;
  bool is_fault_active_ = false;
  bool has_given_up_ = false;
  bool has_setup_ = true;
  RollCall setups_{nodes_};
  bool is_setting_up_ = false;
  MonotonicTime next_setup_;
  MonotonicTime setup_ended_;
  MonotonicTime setup_timed_from_;
  int denials_ = 0;  ///< This many writes in a row have been denied since the latest `setup`.
  std::optional<MonotonicTime> load_start_;
  std::size_t next_heal_ = 0;             ///< This indexes the heals of a control.
  std::optional<Duration> setup_length_;  ///< `setup` took this long in the baseline.
};

/// `connections` are those between the components, and grow as the run learns them.
[[nodiscard]] std::unique_ptr<CommandWatch> make_mark_counts(const ExaminerPart& part, ClientPool& pool,
                                                             Recorder& recorder, FaultRunner& faults,
                                                             const Dependencies& connections);
[[nodiscard]] std::unique_ptr<CommandWatch> make_test_runs(const ExaminerPart& part, ClientPool& pool,
                                                           Recorder& recorder);

}  // namespace ordeal
