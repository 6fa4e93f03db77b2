#pragma once
// The baseline: which share of each kind of operation each entry node served before the first fault. The
// load shows that. If the plan's first fault comes too early, the examiner asks before the plan's clock
// starts.

#include "controller/run/examiner/examiner_part.h"
#include "controller/run/recorder.h"

namespace ordeal {

struct ServedCount {
  std::int64_t served = 0;
  std::int64_t refused = 0;

  void add(const Op& completion) { ++(is_answer(completion) ? served : refused); }
  [[nodiscard]] std::int64_t all() const { return served + refused; }
};

/// A kind of operation at an entry node.
using NodeService = std::pair<std::string, NodeId>;

class Baseline : private ExaminerPart {
 public:
  Baseline(const ExaminerPart& part, Recorder& recorder, Rng rng)
      : ExaminerPart(part), recorder_(recorder), rng_(rng) {}

  /// Once the system serves. True: the load may begin.
  [[nodiscard]] bool run_starting(Now now, RunOutput& output);
  void completed(const Op& invoke, const Op& completion, bool of_load);
  /// Ends the baseline, once. False: the system hardly worked even without a fault, which the history then
  /// says.
  bool conclude(MonotonicTime now, RunOutput& output);

  /// The load has shown enough for the first fault to begin.
  [[nodiscard]] bool is_complete() const;
  /// Null unless it was nearly always served.
  [[nodiscard]] const ServedCount* steady(const NodeService& service) const;

 private:
  [[nodiscard]] bool needs_requests();

  Recorder& recorder_;
  Rng rng_;
  std::optional<MonotonicTime> asks_until_;
  std::map<NodeId, std::int64_t> sent_;
  std::map<NodeService, ServedCount> services_;
  std::map<NodeId, ServedCount> load_;  ///< without redirects
  std::map<std::string, std::int64_t> errors_;
  std::optional<bool> works_;  ///< set by `conclude`
};

}  // namespace ordeal
