#pragma once
// Plays a plan's rounds one after the other (docs/formats/plan.md). A round begins only when the cluster has
// recovered from the one before, so no time is spent on a cluster that is well, and no restart cures a node
// that is stuck.
//
//   lead-in -> faults -> recovery -> gap -> faults -> ... -> over

#include "controller/run/examiner/examiner.h"
#include "controller/run/fault_runner.h"
#include "controller/run/round_span.h"

#include <cstdint>
#include <vector>

namespace ordeal {

class Rounds {
 public:
  /// The references are the run's and must outlive this.
  Rounds(const Plan& plan, FaultRunner& faults, Examiner& examiner, Tally& tally, const Recorder& recorder);

  [[nodiscard]] bool empty() const { return count_ == 0; }
  /// To be asked at each step of the load. False: the load is to end.
  [[nodiscard]] bool run_due(MonotonicTime now, MonotonicTime load_start, RunOutput& output);
  /// Tells the fault runner of the rounds that never began.
  void load_ended();
  /// By the mean length of the rounds so far. None before the second round.
  [[nodiscard]] std::optional<Duration> time_left(MonotonicTime now) const;

  [[nodiscard]] const std::vector<RoundSpan>& spans() const { return spans_; }

 private:
  enum class Stage : std::uint8_t { kLeadIn, kFaults, kRecovery, kGap };

  void enter(Stage next, MonotonicTime now);
  [[nodiscard]] bool begin_next(MonotonicTime now);
  /// Whether the next fault must wait, because it would be blamed for what the metrics show of this round.
  [[nodiscard]] bool awaits_limits(MonotonicTime now) const;

  const Plan& plan_;
  const std::uint32_t count_;  ///< without the repetitions
  FaultRunner& faults_;
  Examiner& examiner_;
  Tally& tally_;
  const Recorder& recorder_;
  Stage stage_ = Stage::kLeadIn;
  MonotonicTime stage_began_;
  std::uint64_t ok_before_ = 0;  ///< when the stage began
  std::vector<RoundSpan> spans_;
};

}  // namespace ordeal
