#pragma once
// The examiner's part for the workload `races`. It takes the place of the load and of the faults: it makes
// the plays that the schedule chooses, one at a time, and records each.

#include "controller/run/commands/command_watch.h"
#include "controller/run/commands/invariant_watch.h"
#include "controller/run/examiner/health_watch.h"
#include "controller/run/races/race_player.h"

namespace ordeal {

class RaceRounds final : public CommandWatch {
 public:
  struct Parts {
    ClientPool& pool;
    Recorder& recorder;
    FaultRunner& faults;
    const HealthWatch& health;
    InvariantWatch& invariant;
    ExaminerClients::Record record;
  };

  /// All references must outlive this.
  RaceRounds(const ExaminerPart& part, Parts parts);

  [[nodiscard]] bool is_over() const { return is_over_; }
  /// No further play begins.
  void load_ended() { is_over_ = true; }
  void result(const EnvironmentResult& result) { player_.result(result); }

  [[nodiscard]] bool owns(ClientPool::Slot slot) const override {
    return player_.owns(slot) || CommandWatch::owns(slot);
  }
  void ended(ClientPool::Ended ended) override;
  void stop(RunOutput& output) override;
  [[nodiscard]] bool run_final(MonotonicTime /*now*/) override { return true; }

 private:
  [[nodiscard]] bool run_baseline(Now /*now*/, RunOutput& /*output*/) override { return true; }
  void run_due(Now now, RunOutput& output) override;
  void healed() override { progress_ = Progress::kSettled; }
  void replied(const ExaminerClients::Reply& /*reply*/, MonotonicTime /*now*/,
               RunOutput& /*output*/) override {}

  [[nodiscard]] RacePlayer::Cast cast_of(const RacePlay& play);

  const HealthWatch& health_;
  InvariantWatch& invariant_;
  RaceSchedule schedule_;
  RacePlayer player_;
  std::optional<MonotonicTime> began_;
  bool is_round_over_ = true;
  bool is_over_ = false;
};

}  // namespace ordeal
