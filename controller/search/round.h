#pragma once
// The unit of a search. A round is a few faults and the time to recover from them, and a run is an ordinary
// plan of several rounds. Pure.

#include "common/prng.h"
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

/// What can be injected here.
struct Repertoire {
  std::uint32_t nodes = 3;
  bool file_calls = false;
  std::vector<FaultRequest> requests;  ///< with every shape and target that fits

  [[nodiscard]] bool has(std::string_view fault) const;
  /// For a system that does not say who leads.
  [[nodiscard]] Repertoire without_roles() const;
};

/// One round for each situation in which a system may use its files differently. `pace` is how long the
/// cluster takes to serve again after a restart.
[[nodiscard]] std::vector<Round> scenes(const Repertoire& repertoire, Duration pace, Rng& rng);
/// A random part of the kinds of faults, because some faults hide what others would show.
[[nodiscard]] std::vector<FaultRequest> draw_swarm(const Repertoire& repertoire, Rng& rng);
/// Up to four of these faults, short or long, which may overlap, perhaps on a slow network.
[[nodiscard]] Round random_round(const std::vector<FaultRequest>& swarm, Duration pace, Rng& rng);

}  // namespace ordeal::search
