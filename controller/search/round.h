#pragma once
// The unit of a search. A round is a few faults and the time to recover from them, and a run is an ordinary
// plan of several rounds. Pure.

#include "controller/plan/plan.h"

#include <array>
#include <cstdint>
#include <optional>
#include <string>
#include <vector>

namespace ordeal::search {

/// The load before the first round, so that there is something to lose.
inline constexpr Duration kLeadIn = seconds(2);
/// The shortest fault.
inline constexpr Duration kBrief = milliseconds(100);
inline constexpr const char* kSteadyScene = "steady";
inline constexpr const char* kSwarmScene = "random";
inline constexpr const char* kFailoverScene = "random failover";

enum class Crash : std::uint8_t { kKillNode, kPowerAll, kPowerNode, kKillAll };
inline constexpr std::array kCrashes = {Crash::kKillNode, Crash::kPowerAll, Crash::kPowerNode,
                                        Crash::kKillAll};
[[nodiscard]] FaultRequest request_of(Crash crash);

/// A crash at a point.
struct Aim {
  FilePoint point;
  Crash crash = Crash::kKillNode;

  friend auto operator<=>(const Aim&, const Aim&) = default;
};
/// None: the event does not wait for a file call.
[[nodiscard]] std::optional<Aim> aim_of(const FaultEvent& event);

struct Round {
  std::string scene;               ///< what its faults before the last crash at a point are meant to be
  std::vector<FaultEvent> events;  ///< their times count from the start of the round
  Duration length;

  /// The place of its last crash at a point.
  [[nodiscard]] std::optional<std::size_t> find_aim() const;

  friend bool operator==(const Round&, const Round&) = default;
};

/// When the event is over at the latest.
[[nodiscard]] Duration end_of(const FaultEvent& event);
/// With `rest` after the last of the events.
[[nodiscard]] Round make_round(std::string scene, std::vector<FaultEvent> events, Duration rest);
/// The base plan with these rounds as its only faults. Any of them may fail to come.
[[nodiscard]] Plan lay_out(Plan base, const std::vector<Round>& rounds);
[[nodiscard]] Duration length_of(const std::vector<Round>& rounds);
/// Shorter, because a crash at a point skips the rest of its wait.
[[nodiscard]] Duration likely_length_of(const std::vector<Round>& rounds);

}  // namespace ordeal::search
