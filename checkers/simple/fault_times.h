#pragma once
// When faults were in force, and which nodes ended without having been struck, from the nemesis's lines of a
// history: ours (docs/formats/history.md) and Jepsen's. Behind `availability`.

#include "checkers/history_table.h"

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace ordeal {

/// The `f` of the nemesis's lines about a node that exited with damaged files, and that answers again. The
/// time between the two counts as a fault, and so does all time after damage that lasts.
inline constexpr std::string_view kNodeStopped = "node-stopped";
inline constexpr std::string_view kNodeServing = "node-serving";

/// A fault, from when it was asked for until it was seen gone: between the two it may be in force. One that
/// came back after its heal is listed again, from when it was last seen gone.
struct FaultTime {
  std::string id;                    ///< as the history names it; empty: it has none
  std::string kind;                  ///< partition, kill, ...; "fault" of a bare `start`
  std::uint32_t start = 0;           ///< position of the event that began it
  std::optional<std::uint32_t> end;  ///< of the last event that ended it; none: the history ended first
  std::uint32_t line = 0;            ///< of the event that describes it: `start`, unless it came back
};

/// In the order of `start`. Those that nobody was asked for in the end are left out.
[[nodiscard]] std::vector<FaultTime> fault_times(const HistoryTable& history);

/// A fault with the positions of all its lines, for readers of what those lines say.
struct FaultLines : FaultTime {
  bool never = false;  ///< nothing was done
  bool outlasts_heals = false;
  std::string stopped_node;
  std::vector<std::uint32_t> starts = {};  ///< its request and the answer; empty: the nemesis only saw it
  std::vector<std::uint32_t> stops = {};   ///< the requests to end it, and their answers
};

struct NemesisLines {
  std::vector<FaultLines> faults;              ///< in the order of `line`
  std::optional<std::uint32_t> last_heal;      ///< the last `heal`, `stop` or `stop-KIND`
  std::optional<std::uint32_t> first_unknown;  ///< the first line that is not known to begin or end a fault
};
[[nodiscard]] NemesisLines read_nemesis(const HistoryTable& history);

/// A time in which no fault may have been in force.
struct Calm {
  std::uint32_t begin = 0;              ///< position of its first event
  std::uint32_t end = 0;                ///< position behind its last
  std::optional<std::uint32_t> healed;  ///< the event that ended the last fault; none: there was none before
};

/// In order. Requires: `faults` is of this history.
[[nodiscard]] std::vector<Calm> calms(const HistoryTable& history, const std::vector<FaultTime>& faults);

/// A node that ended although no fault had struck it.
struct NodeEnd {
  std::uint32_t position = 0;
  std::string node;
  std::string how;    ///< "signal 11", "exit code 3"
  std::string words;  ///< the last that it said; may be empty
};

/// Those that ended by themselves. Whom somebody outside has killed is a fault of fault_times.
[[nodiscard]] std::vector<NodeEnd> crashes(const HistoryTable& history);

}  // namespace ordeal
