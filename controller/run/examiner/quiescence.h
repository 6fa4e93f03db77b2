#pragma once
// The final operations of a system's own workload are sent once, so replicas and background work get their
// time before. The examiner repeats the probe at every entry node until all answers are equal and stay so, at
// most for expect.recovery. It does not wait if they differed even before the load.

#include "controller/run/examiner/examiner_part.h"

namespace ordeal {

class Quiescence : private ExaminerPart {
 public:
  explicit Quiescence(const ExaminerPart& part) : ExaminerPart(part) {}

  /// Each returns true when it is over.
  [[nodiscard]] bool run_starting(Now now, RunOutput& output);
  [[nodiscard]] bool run_due(Now now, RunOutput& output);
  void replied(const ExaminerClients::Reply& reply);

 private:
  void ask_all(Now now, RunOutput& output);

  std::optional<bool> is_comparable_;
  int sweeps_ = 0;  ///< whose answers are in `answers_`
  int open_ = 0;
  std::set<Value> answers_;
  std::optional<MonotonicTime> deadline_;
  MonotonicTime rests_until_;
};

}  // namespace ordeal
