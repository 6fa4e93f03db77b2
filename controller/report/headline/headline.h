#pragma once
// The first sentence of a result, in an engineer's words: what kind of violation, when, of which key, which
// node answered, what was cut, paused or down then, and who led. It is made from what the checkers found, the
// operations that they name, the faults and the leaders; what nobody recorded is left out.

#include "checkers/checker.h"
#include "controller/store/run_info.h"

#include <string>
#include <vector>

namespace ordeal::report {

/// Of the finding that came to light first; what a checker saw in the answers goes before an outage. `nodes`:
/// how many there are, 0 when not known. `history` may be empty: then the sentence is made of the findings
/// alone. `key_noun` goes before the key: "key ", where keys look like values.
[[nodiscard]] Headline make_headline(const HistoryTable& history, const std::vector<Finding>& findings,
                                     const std::vector<LeaderInterval>& leaders, std::uint32_t nodes,
                                     std::string_view key_noun = "");

/// Its text as if the history had no faults, for a caller who knows better which of them matter.
[[nodiscard]] std::string headline_without_faults(const HistoryTable& history,
                                                  const std::vector<Finding>& findings,
                                                  const std::vector<LeaderInterval>& leaders,
                                                  std::uint32_t nodes);

}  // namespace ordeal::report
