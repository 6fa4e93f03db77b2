#pragma once
// An aim is an action at a point. Points are file calls, sends and elections. Pure.

#include "controller/plan/components.h"
#include "tools/search/trial.h"

#include <cstdint>
#include <optional>
#include <span>
#include <string>

namespace ordeal::search {

inline constexpr std::string_view kElectionCall = "election";

struct Point {
  std::string component;  ///< empty: the system has none
  /// Of a send, as in a list of calls, with a role, `peers` or `clients` as its peer. Of a file call, an
  /// empty `follows` stands for anything.
  FilePoint call;

  [[nodiscard]] bool is_file_call() const { return !call.is_send() && call.call != kElectionCall; }
  /// What users count as one point: "db: sync wal/#", whatever it follows.
  [[nodiscard]] std::string name() const;

  friend auto operator<=>(const Point&, const Point&) = default;
};
/// To watch sends or reads slows a system down, so only some runs do.
enum class Watch : std::uint8_t { kAlways, kSends, kReads };
[[nodiscard]] Watch watch_of(const FilePoint& call);
[[nodiscard]] Watch watch_of(const FaultEvent& event);
/// The role of the node. Empty: it has none.
[[nodiscard]] std::string component_of(NodeId node, const Roles& roles);

enum class Action : std::uint8_t {
  kKill,
  kKillAll,
  kPower,
  kPowerAll,
  kTornPower,
  kError,
  kFullDisk,
  kShortWrite,
  kReadError,
  kSlowCall,
  kPause,
  kIsolation,
  kClockForward,
  kClockBack,
};

struct ActionTraits {
  Action action;
  std::string_view title;  ///< on the page
  std::string_view fault;
  std::string_view shape;
  bool targets_all;
};
/// In the order of Action.
[[nodiscard]] std::span<const ActionTraits> actions();
[[nodiscard]] FaultRequest request_of(Action action);
/// It ends a process or fails a call, so what it does depends on the exact point.
[[nodiscard]] bool is_exact(Action action);

struct Aim {
  Point point;
  Action action = Action::kKill;

  friend auto operator<=>(const Aim&, const Aim&) = default;
};
/// Lower is likelier to show a bug, in units of one earlier try. None: the action makes no sense there.
[[nodiscard]] std::optional<double> reluctance(const Aim& aim);
/// It waits at any node of the point's component. `absence` is long enough for the others to notice.
[[nodiscard]] FaultEvent event_of(const Aim& aim, const Roles& roles, Duration absence);
/// None: the event does not wait for a point, or has no action.
[[nodiscard]] std::optional<Aim> aim_of(const FaultEvent& event, const Roles& roles);

}  // namespace ordeal::search
