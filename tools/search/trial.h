#pragma once
// The unit of a search. A trial is a few faults in one or more rounds of a plan, and a run is an ordinary
// plan of several trials. Pure.

#include "controller/plan/plan.h"

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

namespace ordeal::search {

/// The shortest fault.
inline constexpr Duration kBrief = milliseconds(100);
/// How long the clients of some runs wait. A server's own retries show only to a client that still waits.
inline constexpr Duration kPatientTimeout = seconds(8);

/// How a trial was made. Only older records have kReuse.
enum class Method : std::uint8_t {
  kScene,
  kAimed,
  kSequence,
  kFailover,
  kDense,
  kLate,
  kRotation,
  kReuse,
  kReplay
};
inline constexpr std::size_t kMethods = static_cast<std::size_t>(Method::kReplay) + 1;
[[nodiscard]] std::string_view to_text(Method method);

/// Their rounds count from 1, without gaps.
using Events = std::vector<FaultEvent>;

struct Trial {
  Events events;
  Method method = Method::kReplay;
  std::string scene = {};  ///< its name in the opening, or the key of the way to its point

  friend bool operator==(const Trial&, const Trial&) = default;
};

/// A run that is to take place.
struct Job {
  std::uint64_t number = 0;  ///< also the run's seed
  bool explores = true;      ///< false: it shrinks or confirms a failure
  Plan base;                 ///< its time_limit counts only if there is no fault
  std::vector<Trial> trials;
  std::uint32_t times = 1;

  /// Any of its faults may fail to come.
  [[nodiscard]] Plan plan() const;
  /// Equal for jobs with the same faults, workload and options.
  [[nodiscard]] std::uint64_t key() const;
  /// The options of the system, which decide how it uses its files.
  [[nodiscard]] std::string settings() const;
  /// Of its last trial but for a rotation. Requires: it has trials.
  [[nodiscard]] Method method() const;
  [[nodiscard]] bool is_patient() const { return base.client.operation_timeout == kPatientTimeout; }
  /// It has no faults, and only shows whether the system and its client take long values.
  [[nodiscard]] bool tries_long_values() const {
    return explores && trials.empty() && base.workload.value_size > 0;
  }
};

/// In the first round.
[[nodiscard]] FaultEvent timed(Duration at, Duration length, FaultRequest request);
/// When the event is over at the latest, from the start of its round.
[[nodiscard]] Duration end_of(const FaultEvent& event);
[[nodiscard]] std::uint32_t rounds_of(const Events& events);
/// If each trigger fires early in its window, and each round takes `recovery` to recover.
[[nodiscard]] Duration likely_length_of(const Events& events, Duration recovery);
/// Each of `later` in a round after those of `events`.
[[nodiscard]] Events followed_by(Events events, Events later);
/// Closes the gaps that removed events have left, and lets none race.
[[nodiscard]] Events tidy(Events events);
/// Seconds, rounded to what a plan shows well.
[[nodiscard]] Duration rounded(double seconds);

/// Its `to`, where one node is as good as any of the peers.
[[nodiscard]] std::string far_end_of(const FaultRequest& request);
/// "kill", "disk short-write", "request hold to peers".
[[nodiscard]] std::string label_of(const FaultRequest& request);
/// The label, and whom it targets if that is the leader, a role or all nodes.
[[nodiscard]] std::string step_of(const FaultRequest& request);
/// The same, also if its target is the leader as the `node` of its trigger.
[[nodiscard]] std::string step_of(const FaultEvent& event);
/// Equal for events that do much the same. A call that follows itself counts as no point.
[[nodiscard]] std::string signature_of(const Events& events, bool with_points = true);

/// Whether it waits for its call together with others, each of which fires when its own call comes.
[[nodiscard]] bool is_in_volley(const FaultEvent& event);
/// The places of what a trial was made for: the first of a race, or a volley, or else the last trigger.
[[nodiscard]] std::vector<std::size_t> aimed_events(const Events& events);

}  // namespace ordeal::search
