#pragma once
// Clock and disk faults on their way through a ShimRecord: what is written into it, and whether its evidence
// shows that the program has met them.

#include "nemesis/agent/mechanism.h"
#include "nemesis/agent/proc.h"
#include "nemesis/agent/shim_record.h"

#include <array>
#include <cstdint>
#include <functional>
#include <map>
#include <string>
#include <string_view>
#include <vector>

namespace ordeal::agent {

inline constexpr std::string_view kClockKind = "clock";
/// A tracer changes only the wall clock, and not its rate.
inline constexpr std::array<std::string_view, 3> kTracedClockShapes = {"jump-forward", "jump-back", "strobe"};

[[nodiscard]] boost::json::object read_clock(JsonObject& body);
/// All faults of the clocks together: jumps and rates add up.
[[nodiscard]] WantedClocks wanted_clocks(const std::vector<WantedFault>& faults);
[[nodiscard]] shim::Disk wanted_disk(const std::vector<WantedFault>& faults);

class ProgramEvidence {
 public:
  struct Program {
    Result<ProcessRef> root;
    /// Whether the process gets its faults without the library.
    std::function<bool(const ProcessRef&)> is_traced;
  };

  /// Begins to count for the new ones among all these faults. False: none is new.
  bool follow(const std::vector<WantedFault>& faults, const shim::Record& record);
  /// Requires: the last follow() had this fault.
  [[nodiscard]] FaultSeen look(const WantedFault& fault, const shim::Record& record, const Program& program);

 private:
  /// What the program had met when the fault began.
  struct Before {
    std::uint64_t wall_reads = 0;
    std::uint64_t steady_reads = 0;
    std::uint64_t syncs = 0;
    std::uint64_t refusals = 0;
    std::uint64_t sync_delay_ns = 0;
    MonotonicTime at = {};
    bool served = false;  ///< since then a serving process has read the false clock; stays true
  };
  [[nodiscard]] static Before count(const shim::Record& record);
  /// Whether the processes that serve have the false time, and not only others beside them.
  [[nodiscard]] static Status check_servers(const shim::Readers& readers, const Program& program,
                                            Before& before);

  std::map<std::string, Before> before_;  ///< by fault
};

}  // namespace ordeal::agent
