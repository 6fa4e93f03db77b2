#pragma once
// Plays random faults in rounds: one fault, its heal, and the recovery. No fault begins before the examiner
// has seen the recovery from the one before. After a round without one, the nodes are restarted.
//
//   baseline -> fault -> recovery -> fault -> ... -> rest -> long outage -> recovery -> ...
//                           \-> restart -> recovery -> fault -> ...
//
// A busy machine gets three times the limit for a recovery. If the system then comes back, its round is
// played once more. If only the restart brings it back, the machine was not to blame.
//
// If several copies share the plan, each claims a further group of rounds when it has played its own.

#include "checkers/simple/stall_times.h"
#include "controller/run/examiner/examiner.h"
#include "controller/run/fault_runner.h"

namespace ordeal {

/// The code of the reason that each failed round gives for a vacuous run.
inline constexpr std::string_view kRoundFailed = "probes-failed";

class RandomRounds {
 public:
  /// The references are the run's and must outlive this. Requires: plan.random_faults.
  RandomRounds(const Plan& plan, FaultRunner& faults, Examiner& examiner, Tally& tally, Recorder& recorder,
               const Rng& rng);

  /// To be asked at each step of the load. False: the load is to end.
  [[nodiscard]] bool run_due(Now now, MonotonicTime load_start, RunOutput& output);
  /// Tells the tally what an application did not meet.
  void load_ended();
  /// By the faults that are still to be played. None: they go on until the time limit.
  [[nodiscard]] std::optional<Duration> time_left(MonotonicTime now) const;
  /// Ordeal itself was stalled for this long, until now.
  void stalled(Duration length, MonotonicTime now);
  /// An idle client notices an outage in another way than a busy one, so the load rests before a long one.
  [[nodiscard]] bool holds_load() const;
  [[nodiscard]] bool is_in_long_round() const { return is_long_; }
  /// A busy machine has delayed this round, which gets to its end also beyond the time limit.
  [[nodiscard]] bool is_overdue() const { return overdue_since_ && stage_ != Stage::kOutOfTime; }

 private:
  enum class Stage : std::uint8_t { kBaseline, kRest, kFault, kRecovery, kOutOfTime };

  [[nodiscard]] bool run_recovery(Now now, RunOutput& output);
  [[nodiscard]] bool begin_next(MonotonicTime now);
  [[nodiscard]] std::vector<FaultRequest> untried() const;
  [[nodiscard]] std::vector<FaultRequest> untried_outages() const;
  /// Without the cards of the groups that this copy has not claimed.
  [[nodiscard]] std::vector<FaultRequest> own_cards(std::vector<FaultRequest> cards, bool is_long) const;
  void claim_next_group(MonotonicTime now);
  [[nodiscard]] Duration usual_round_length() const;
  [[nodiscard]] bool is_outage_due(MonotonicTime now) const;
  [[nodiscard]] bool begin_outage(MonotonicTime now);
  /// Plays `due_`.
  void begin_round(MonotonicTime now);
  void begin_recovery(MonotonicTime now, RunOutput& output);
  [[nodiscard]] bool recovered(MonotonicTime now, RunOutput& output);
  [[nodiscard]] bool restart_or_end(bool has_failed, MonotonicTime now, RunOutput& output);
  [[nodiscard]] bool waits_longer(MonotonicTime now, RunOutput& output);
  [[nodiscard]] bool was_busy(MonotonicTime from, MonotonicTime to) const;
  [[nodiscard]] bool may_restart() const;
  /// Of a round that is dealt.
  [[nodiscard]] std::string name_of(const FaultRequest& card, bool is_long) const;
  void note_tries();
  [[nodiscard]] Value::Map span_of_round(MonotonicTime end) const;
  [[nodiscard]] std::string round_words() const;
  /// A sentence to append if the round has restarted a node, which may only be slow to start.
  [[nodiscard]] std::string advice_on_start() const;

  const Plan& plan_;
  const RandomFaults& random_;
  FaultRunner& faults_;
  Examiner& examiner_;
  Tally& tally_;
  Recorder& recorder_;
  Rng rng_;
  FaultSchedule draws_;  ///< its times count from the latest heal
  Stage stage_ = Stage::kBaseline;
  MonotonicTime healed_;
  MonotonicTime load_limit_;
  std::size_t round_ = 0;
  std::vector<Duration> lengths_;                ///< of the short rounds that are over
  std::vector<FaultRequest> tried_;              ///< once for each try
  std::vector<FaultRequest> tried_outages_;      ///< likewise
  std::map<std::string, std::uint32_t> passes_;  ///< by name: the tries that took effect, and were survived
  bool has_failed_ = false;
  StallTimes stalls_;
  std::optional<Value::Map> late_round_;  ///< its span, while it is played once more

  // Of the present round.
  DueFault due_;
  bool is_long_ = false;
  bool has_dropped_rounds_ = false;  ///< to leave the rest of the time limit to the long outages
  std::string fault_;                ///< in words. Empty: it was not verified
  std::uint64_t upgrades_before_ = 0;
  MonotonicTime began_;
  std::optional<MonotonicTime> overdue_since_;  ///< on a busy machine
  std::optional<MonotonicTime> restarted_;
};

}  // namespace ordeal
