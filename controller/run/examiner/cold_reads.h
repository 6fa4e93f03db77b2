#pragma once
// A cache or a node's memory may still serve what a fault has taken from the disk. So the examiner's last act
// is to stop some nodes cleanly, one at a time, and to repeat a sample of its reads after each start.
//
// These reads are not in the history. A loss becomes the line kOldWritesGone, which accuses the system only
// if a fresh copy keeps its data through the same restarts (verdict/cold_losses.cc).

#include "controller/run/examiner/examiner_part.h"
#include "controller/run/fault_runner.h"

#include <functional>

namespace ordeal {

/// The `f` of the nemesis's lines: writes were gone after the examiner's clean restarts, or none were.
inline constexpr std::string_view kOldWritesGone = "old-writes-gone";
inline constexpr std::string_view kColdRead = "cold-read";
/// The `f` of a line that says that the system did not serve again after the last of those restarts.
inline constexpr std::string_view kNotBack = "not-back";
/// The `f` of a line about a node that exited after the first of the cold reads' restarts.
inline constexpr std::string_view kExitAtColdRead = "exit-at-cold-read";

/// Whether the event asks for one of the cold reads' restarts.
[[nodiscard]] bool is_cold_restart(const Op& event);

/// `loss` says in words what is gone.
[[nodiscard]] Op old_writes_gone(const std::vector<NodeId>& restarted, const std::string& loss);

struct ColdSample {
  struct Read {
    Op question;
    /// Says in words what an answer lacks. Empty: nothing. None: the answer does not show the data.
    std::function<std::optional<std::string>(const Value& answer)> loss;
  };
  std::vector<Read> reads;
  std::vector<NodeId> nodes = {};  ///< that gave all of these answers
  std::optional<Op> set_up = {};   ///< comes before the reads, because a restart may end a login
};

class ColdReads : private ExaminerPart {
 public:
  /// All references must outlive this.
  ColdReads(const ExaminerPart& part, ClientPool& pool, FaultRunner& faults, Recorder& recorder)
      : ExaminerPart(part), faults_(faults), recorder_(recorder), own_(pool, nullptr) {}

  /// The nodes whose memory may hide what the run's faults did, in the order of their restarts.
  [[nodiscard]] std::vector<NodeId> suspects() const;
  void begin(ColdSample sample, std::vector<NodeId> restarts, MonotonicTime now);
  /// True: it is over, or has not begun.
  [[nodiscard]] bool run_due(Now now, RunOutput& output);

  [[nodiscard]] bool owns(ClientPool::Slot slot) const { return own_.owns(slot); }
  void ended(ClientPool::Ended ended) { own_.ended(std::move(ended)); }
  void stop(RunOutput& output) { own_.abandon(output); }

 private:
  void take(const ExaminerClients::Reply& reply, MonotonicTime now, RunOutput& output);
  void ask(Now now, RunOutput& output);
  void restart_next(MonotonicTime now, RunOutput& output);
  void give_up(std::string_view why);
  void give_up_waiting(MonotonicTime now, RunOutput& output);

  FaultRunner& faults_;
  Recorder& recorder_;
  ExaminerClients own_;
  ColdSample sample_;
  std::vector<NodeId> restarts_;   ///< all that are planned. Empty: it is over
  std::vector<NodeId> restarted_;  ///< only grows
  std::uint64_t restarts_expected_ = 0;
  MonotonicTime deadline_;           ///< for the present reads
  bool answers_show_start_ = false;  ///< requests were refused while the struck node was down
  bool has_waited_ = false;          ///< a control reads once more, some time after its last restart
  // Since the latest restart.
  std::size_t next_read_ = 0;
  std::size_t turn_ = 0;  ///< which of the sample's nodes is asked
  bool is_set_up_ = true;
  std::optional<MonotonicTime> lacking_until_;  ///< an answer lacked data, which may come back until then
  MonotonicTime rests_until_;
};

}  // namespace ordeal
