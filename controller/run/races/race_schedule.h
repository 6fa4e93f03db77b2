#pragma once
// Chooses the plays of the workload `races`, round by round. For each request, a first round learns its
// change and its calls. Its pairs are then sent at once, and held at each call that may write. The lost
// replies and the calls that only read come after all requests, because a lost reply may break the
// application, and the time may not suffice for the reads.

#include "controller/plan/plan.h"
#include "controller/run/races/race_evidence.h"
#include "controller/run/tally.h"

#include <deque>

namespace ordeal {

/// A play that is still to be made.
struct PlayOrder {
  RacePlay play;
  bool lists_calls = false;
  Duration rest = {};   ///< Work in the background gets this long after each request.
  Duration still = {};  ///< An unexpected change is read again until it has stood still for this long.
  Duration hold = {};   ///< A call is held for at most this long.
};

class RaceSchedule {
 public:
  /// The references must outlive this.
  RaceSchedule(const Plan& plan, Tally& tally);

  /// Returns nothing if the round is over.
  [[nodiscard]] std::optional<PlayOrder> next_play(Duration now);
  /// Whether there is no reason to wait for more of the change.
  [[nodiscard]] bool expects(const RacePlay& play) const;
  [[nodiscard]] bool are_alike(const StoreChange& one, const StoreChange& other) const {
    return evidence().are_alike(one, other);
  }
  void played(RacePlay play) { evidence_.at(round_.value().request).add(std::move(play)); }
  /// Ends the round and begins the next, or returns false if there is none. Rounds at calls that only read
  /// begin only if `has_time`.
  [[nodiscard]] bool next_round(bool has_time, RunOutput& output);

 private:
  [[nodiscard]] const RaceEvidence& evidence() const { return evidence_.at(round_.value().request); }
  [[nodiscard]] std::vector<std::size_t> plays_of_round() const;
  [[nodiscard]] PlayOrder order_of(RacePlay play) const;
  [[nodiscard]] std::optional<PlayOrder> next_sample() const;
  [[nodiscard]] std::optional<PlayOrder> next_trial() const;
  [[nodiscard]] bool needs_reset() const;
  void give_up(const std::string& why);
  void add_trials(RunOutput& output);
  void add_trial(RacePlay trial, const std::string& when, std::deque<RacePlay>& queue);
  void conclude();

  const Plan& plan_;
  Tally& tally_;
  std::map<std::string, RaceEvidence> evidence_;  ///< The key is the request's name.
  // These queues hold the rounds to come, each as its first play.
  std::deque<RacePlay> races_;
  std::deque<RacePlay> lost_replies_;
  std::deque<RacePlay> reads_;
  std::optional<RacePlay> round_;
  std::set<std::string> names_;  ///< It has all rounds so far, also those that are not chosen.
  std::int64_t trials_ = 0;      ///< It counts the rounds of trials that have begun.
};

}  // namespace ordeal
