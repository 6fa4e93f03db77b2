#pragma once
// Damaged files excuse only the node that has them. The other nodes must do as well as they do when that node
// is merely down. Only an experiment shows how well that is, because they may need it. So an outage of all
// nodes after damage is followed by a control: a fresh copy, in which a kill takes the place of the damage.
// What the control has shown becomes the last line of the run's history, and `decide` reads it from there.

#include "controller/verdict/rounds.h"

#include <functional>
#include <optional>
#include <vector>

namespace ordeal::verdict {

using PlayControl = std::function<Result<HistoryTable>(Plan)>;

/// The line for the end of the history. None: no outage followed damage, and nothing was played.
[[nodiscard]] std::optional<Op> control_damage(const RoundFacts& facts, const PlayControl& play);
/// Says which nodes were not held to the recovery limit, and which of them ran on without serving.
void name_damaged_nodes(const RoundFacts& facts, std::vector<Unchecked>& unchecked);
/// Judges the line of the control, and doubts the rounds of nodes that ran on without serving. Requires:
/// `decision` has the entries of `name_damaged_nodes`, if the run made any.
void judge_damage(const RoundFacts& facts, Decision& decision);

}  // namespace ordeal::verdict
