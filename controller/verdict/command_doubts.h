#pragma once
// Signs that a system's `commands` do not measure what they should. The run is then vacuous, because neither
// a wrong write nor a passed test says anything about the system.

#include "controller/run/footprints.h"
#include "controller/verdict/rounds.h"

namespace ordeal::verdict {

[[nodiscard]] std::optional<VacuousReason> doubt_footprints(const RoundFacts& facts,
                                                            const Footprints& footprints);
[[nodiscard]] std::optional<VacuousReason> doubt_tests(const RoundFacts& facts);

/// The first acknowledged write from which on `read` shows none, as if it printed only a first page. 0: there
/// is no such write.
[[nodiscard]] std::int64_t first_beyond_page(const Footprints& footprints);

}  // namespace ordeal::verdict
