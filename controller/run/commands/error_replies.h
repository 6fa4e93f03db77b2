#pragma once
// Finds the writes whose command succeeded although the system refused them, as an API does that reports an
// error in the body of a 200. Replies are not part of a history, so the examiner keeps them in memory.

#include "controller/run/commands/footprints.h"

#include <cstdint>
#include <map>
#include <string>
#include <vector>

namespace ordeal {

/// What each acknowledged write printed, by its number.
using WriteReplies = std::map<std::int64_t, std::string>;

/// Returns the missing writes whose replies have a shape that the baseline never had, and with which writes
/// do not arrive. A reply that contains one of the `acknowledgements` is never a refusal.
[[nodiscard]] std::vector<std::int64_t> find_refused_writes(const Footprints& footprints,
                                                            const WriteReplies& replies,
                                                            const std::vector<std::string>& acknowledgements);

}  // namespace ordeal
