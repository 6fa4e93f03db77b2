#pragma once
// The examiner's part for the command `check`. The invariant must hold in the baseline, after each heal and
// in the end. A write that is under way may break it for a moment, so the load rests meanwhile. Only the
// result of each wait enters the history. One run may miss a replica or a worker that is wrong, so the check
// must hold several times in a row, at the entries in turn.

#include "controller/run/examiner/examiner_part.h"
#include "controller/run/recorder.h"

namespace ordeal {

class InvariantWatch : ExaminerPart {
 public:
  /// All references must outlive this.
  InvariantWatch(const ExaminerPart& part, ClientPool& pool, Recorder& recorder);

  [[nodiscard]] bool owns(ClientPool::Slot slot) const { return own_.owns(slot); }
  void ended(ClientPool::Ended ended) { own_.ended(std::move(ended)); }

  /// Returns true once the baseline is over.
  [[nodiscard]] bool run_starting(Now now, RunOutput& output);
  /// The invariant did not hold in the baseline, and the tally says so.
  [[nodiscard]] bool has_given_up() const { return has_given_up_; }
  /// Call this after each step, from the beginning of the load on. `is_idle` says that no other request is
  /// open.
  void watch(Now now, bool no_fault, bool is_idle, RunOutput& output);
  /// Call this once the system has recovered from the latest fault. It returns true when the invariant has
  /// its result.
  bool run_after_heal(MonotonicTime now);
  /// Call this after the last write, until it returns true.
  [[nodiscard]] bool run_final(MonotonicTime now);
  [[nodiscard]] bool holds_load() const { return wait_.has_value(); }
  [[nodiscard]] bool is_due() const { return is_due_; }
  void stop(RunOutput& output) { own_.abandon(output); }

 private:
  /// A wait lasts until the invariant holds, or has had its time.
  struct Wait {
    MonotonicTime began;
    MonotonicTime timed_from = began;
    std::optional<MonotonicTime> disturbed = {};  ///< Another request was last open then.
    std::optional<MonotonicTime> holds_since = {};
    int streak = 0;    ///< It counts the runs from `holds_since` on.
    int relapses = 0;  ///< A witness has ended a streak this often.
  };

  void run_due(Now now, bool is_idle, RunOutput& output);
  void take(const ExaminerClients::Reply& reply, MonotonicTime now, RunOutput& output);
  [[nodiscard]] bool is_streak_long(MonotonicTime now) const;
  /// Returns whether the invariant has held for long enough. `is_broken`: the latest run printed a witness.
  bool follow_streak(bool is_broken, MonotonicTime now);
  void refuse_baseline(const Value& result);

  const bool is_active_;
  Recorder& recorder_;
  ExaminerClients own_;
  bool is_due_ = is_active_;
  std::optional<Wait> wait_;
  bool is_asking_ = false;
  MonotonicTime rest_until_;
  std::size_t turn_ = 0;
  bool has_baseline_ = false;
  bool has_given_up_ = false;
  bool is_broken_ = false;  ///< The latest result says so.
  bool is_final_ = false;
  bool is_unsteady_ = false;  ///< A streak ended in the baseline, so one run that holds must do.
};

}  // namespace ordeal
