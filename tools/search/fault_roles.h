#pragma once
// The part that each fault plays in a search. A kind that is not listed in fault_roles.cc does not compile.

#include "nemesis/faults/fault.h"

#include <cstdint>
#include <set>
#include <string>

namespace ordeal::search {

enum class Part : std::uint8_t {
  kCondition,  ///< the node goes on, and other faults meet it in that state
  kSilence,    ///< the others stop hearing from it
  kCrash,
};
[[nodiscard]] Part part_of(const FaultRequest& request);

[[nodiscard]] bool has_one_node(const FaultRequest& request);
/// How often it is picked. Most published bugs needed only the faults with 1 or more.
[[nodiscard]] double weight_of(const FaultRequest& request);
/// Its probe would measure another such fault too.
[[nodiscard]] bool shapes_traffic(const FaultRequest& request);
/// How it looks to the system. Failures after faults that look alike may have one cause.
[[nodiscard]] std::set<std::string> effects_of(const FaultRequest& request);
/// The effects that lose or delay a message, or take a node away for a while, are all "interruption".
[[nodiscard]] std::string family_of(const std::string& effect);
/// "killing {}", "moving the clock of {} back": a format for the target.
[[nodiscard]] std::string words_of(const FaultRequest& request);

/// "kill", "clock fault".
[[nodiscard]] std::string noun_of(const FaultRequest& request);

}  // namespace ordeal::search
