#pragma once
// The line of one seed in a shard's log (docs/formats/shards.md). It has those members of a SimResult that
// campaign::HuntResult and the list of failures use.

#include "common/result.h"
#include "common/value.h"
#include "controller/sim/simulation.h"

#include <string>
#include <vector>

namespace ordeal::cli {

/// The names of a protocol's own coverage marks are long, so a log has them only where they change.
using MarkNames = std::vector<std::string>;

/// A copy of the members that a line has.
[[nodiscard]] sim::SimResult seed_outline(const sim::SimResult& result);
/// `names`: those of the log's previous line; they become those of this one.
[[nodiscard]] Value print_seed_line(const sim::SimResult& result, MarkNames& names);
/// The same for `names`, to which the result refers.
[[nodiscard]] Result<sim::SimResult> parse_seed_line(const Value& line, MarkNames& names);

}  // namespace ordeal::cli
