#pragma once
// The words for the symptoms that system.yaml lists as `known`. The terminal, the report and --summary share
// them. Results are plain text: escape them where they go.

#include "controller/store/run_info.h"

#include <string>
#include <vector>

namespace ordeal::report {

/// Why the exit code is what it is. Empty: the run had no known symptom.
[[nodiscard]] std::string known_words(const VerdictRecord& verdict);
/// "lost write in rounds 1, 3: REASON", once for each symptom and reason.
[[nodiscard]] std::vector<std::string> known_lines(const std::vector<RoundResult>& rounds);
/// The reasons for which the round's symptoms are accepted.
[[nodiscard]] std::string known_reasons(const RoundResult& round);
/// The items for `known` that would accept the round's other symptoms, as YAML.
[[nodiscard]] std::vector<std::string> known_entries(const VerdictRecord& verdict, const RoundResult& round);
/// "round 3" or "rounds 1, 3".
[[nodiscard]] std::string round_list_words(const std::vector<std::string>& numbers);

}  // namespace ordeal::report
