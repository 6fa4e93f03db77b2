#include "controller/report/known_text.h"

#include "controller/run/commands/command_terms.h"
#include "controller/timeline/anomaly_kinds.h"
#include "workloads/options.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <map>
#include <set>
#include <utility>

namespace ordeal::report {

std::string known_words(const VerdictRecord& verdict) {
  if (!verdict.without_known) return "";
  switch (*verdict.without_known) {
    case RunVerdict::kValid:
      return "Each symptom is a known one, and the rest of the run is valid, so the exit code is 0.";
    case RunVerdict::kInvalid:
      return "Beside the known symptoms, the run has a new one, so the exit code is 1.";
    case RunVerdict::kVacuous:
    case RunVerdict::kUnknown:
      break;
  }
  return fmt::format("Without its known symptoms the run is {}, so the exit code is 2.",
                     to_text(*verdict.without_known));
}

std::vector<std::string> known_lines(const std::vector<RoundResult>& rounds) {
  std::map<std::pair<std::string, std::string>, std::vector<std::string>> seen;
  for (const RoundResult& round : rounds) {
    for (const RoundAnomaly& anomaly : round.anomalies) {
      if (anomaly.known.empty()) continue;
      std::vector<std::string>& numbers = seen[{std::string(symptom_of(anomaly.code)), anomaly.known}];
      if (numbers.empty() || numbers.back() != round_label(round)) numbers.push_back(round_label(round));
    }
  }
  std::vector<std::string> lines;
  lines.reserve(seen.size());
  for (const auto& [what, numbers] : seen)
    lines.push_back(fmt::format("{} in {}: {}", what.first, round_list_words(numbers), what.second));
  return lines;
}

std::string known_reasons(const RoundResult& round) {
  std::set<std::string> reasons;
  for (const RoundAnomaly& anomaly : round.anomalies) {
    if (!anomaly.known.empty()) reasons.insert(anomaly.known);
  }
  return fmt::to_string(fmt::join(reasons, "; "));
}

std::vector<std::string> known_entries(const VerdictRecord& verdict, const RoundResult& round) {
  // One race shows in many rounds of its request.
  const bool is_race = std::ranges::count(verdict.findings, kRaces, &Finding::checker) > 0;
  const std::string name = is_race ? round.name.substr(0, round.name.find(' ')) + " *" : round.name;
  std::set<std::string> entries;
  for (const RoundAnomaly& anomaly : round.anomalies) {
    if (anomaly.known.empty() && anomaly.code != kDiffers)
      entries.insert(fmt::format("- {{round: {}, symptom: {}, reason: WHY}}", quoted_yaml(name),
                                 quoted_yaml(symptom_of(anomaly.code))));
  }
  return {entries.begin(), entries.end()};
}

std::string round_list_words(const std::vector<std::string>& numbers) {
  return fmt::format("round{} {}", numbers.size() == 1 ? "" : "s", fmt::join(numbers, ", "));
}

}  // namespace ordeal::report
