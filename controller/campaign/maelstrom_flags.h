#pragma once
// Turns the flags of `maelstrom test` into a plan.

#include "common/result.h"
#include "controller/plan/plan.h"

#include <cstdint>
#include <map>
#include <string>
#include <string_view>
#include <vector>

namespace ordeal::campaign {

struct MaelstromFlags {
  std::map<std::string, std::string> values;  ///< by long name without dashes; a switch is "true"
  std::vector<std::string> nodes;             ///< of --node
  std::vector<std::string> args;              ///< for the node
};

[[nodiscard]] std::vector<std::string_view> challenge_names();

struct MaelstromTest {
  Plan plan;
  std::vector<std::string> notes;  ///< for the user, before the run
};

/// The seed decides the schedule of faults. Every error is kInvalidArgument, and names the flag.
[[nodiscard]] Result<MaelstromTest> make_maelstrom_test(MaelstromFlags flags, std::uint64_t seed);

}  // namespace ordeal::campaign
