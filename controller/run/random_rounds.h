#pragma once
// Plays random faults in rounds: one fault, its heal, and the recovery. No fault begins before the examiner
// has seen the recovery from the one before. After a round without one, the nodes are restarted.
//
//   baseline -> fault -> recovery -> fault -> ...
//                           \-> restart -> recovery -> fault -> ...

#include "controller/run/examiner.h"
#include "controller/run/fault_runner.h"

namespace ordeal {

class RandomRounds {
 public:
  /// The references are the run's and must outlive this. Requires: plan.random_faults.
  RandomRounds(const Plan& plan, FaultRunner& faults, Examiner& examiner, Tally& tally, const Rng& rng);

  /// To be asked at each step of the load. False: the load is to end.
  [[nodiscard]] bool run_due(Now now, MonotonicTime load_start, RunOutput& output);
  /// Tells the tally what an application did not meet.
  void load_ended();

 private:
  enum class Stage : std::uint8_t { kBaseline, kFault, kRecovery, kOutOfTime };

  [[nodiscard]] bool run_recovery(Now now, RunOutput& output);
  [[nodiscard]] bool begin_next(MonotonicTime now);
  [[nodiscard]] std::vector<FaultRequest> untried() const;

  const Plan& plan_;
  const RandomFaults& random_;
  FaultRunner& faults_;
  Examiner& examiner_;
  Tally& tally_;
  Rng rng_;
  FaultSchedule draws_;  ///< its times count from the latest heal
  Stage stage_ = Stage::kBaseline;
  MonotonicTime healed_;
  MonotonicTime load_limit_;
  bool is_restarting_ = false;
  std::size_t round_ = 0;
  std::string fault_;  ///< of this round, in words. Empty: it was not verified
  std::vector<FaultRequest> tried_;
};

}  // namespace ordeal
