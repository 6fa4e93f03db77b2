#include "controller/verdict/assertions.h"

#include "checkers/detail_members.h"
#include "checkers/simple/stall_times.h"
#include "common/user_text.h"
#include "controller/run/examiner/cold_reads.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>

namespace ordeal::verdict {
namespace {

constexpr const char* kBrokenAssertion = "broken-assertion";
constexpr std::size_t kAssertionNamesMax = 5;
/// The supervisor and the controller each look only now and then.
constexpr Duration kBreachArrivesWithin = milliseconds(300);

std::string assertion_words(const std::string& message, const std::string& place) {
  return fmt::format("\"{}\"{}", terminal_text(message), place.empty() ? "" : " at " + terminal_text(place));
}

std::string first_names(std::vector<std::string> names) {
  const std::size_t more = names.size() - std::min(names.size(), kAssertionNamesMax);
  names.resize(names.size() - more);
  return fmt::format("{}{}", fmt::join(names, ", "), more == 0 ? "" : fmt::format(" and {} more", more));
}

std::string breach_words(const Value& breach) {
  return fmt::format("{} {} {}", terminal_text(detail_text(breach, "node")),
                     detail_text(breach, "type") == "unreachable" ? "reached the unreachable" : "broke",
                     assertion_words(detail_text(breach, "message"), detail_text(breach, "place")));
}

/// `when` follows the name of the first breach.
void tell_breaches(Finding& finding, const std::string& when) {
  const std::span<const Value> breaches = detail_list(finding.details, "broken");
  finding.summary = breach_words(breaches.front()) + when;
  if (const std::string details = detail_text(breaches.front(), "details"); !details.empty())
    finding.summary += ", with " + terminal_text(details);
  std::set<std::string> told = {detail_text(breaches.front(), "message")};
  std::vector<std::string> others;
  for (const Value& breach : breaches) {
    if (told.insert(detail_text(breach, "message")).second) others.push_back(breach_words(breach));
  }
  finding.why = finding.summary + (others.empty() ? "" : ". Later, " + first_names(others));
}

}  // namespace

std::optional<Finding> judge_assertions(AssertionsSeen seen, const HistoryTable& history) {
  if (seen.declared.empty() && seen.damaged.empty() && seen.unread.empty()) return std::nullopt;
  std::size_t excused = 0;
  for (const std::size_t line : nemesis_lines(history, "start-shutdown")) {
    if (is_cold_restart(history.op(line)))
      excused +=
          std::erase_if(seen.breaches, [&](const auto& each) { return each.time > history.time(line); });
  }
  std::vector<std::string> missed;
  for (const auto& [id, declared] : seen.declared) {
    if (!declared.is_met) missed.push_back(assertion_words(declared.message, declared.place));
  }
  Value::List broken;
  for (const AssertionsSeen::Breach& breach : seen.breaches) {
    broken.emplace_back(Value::Map{{"type", breach.is_unreachable ? "unreachable" : "always"},
                                   {"message", breach.message},
                                   {"place", breach.place},
                                   {"node", breach.node},
                                   {"details", breach.details},
                                   {"time_ns", breach.time.ns()}});
  }
  Finding finding{std::string(kAssertionsChecker),
                  Verdict::kValid,
                  "nothing was broken among " + plural(seen.declared.size(), "assertion") +
                      (excused > 0 ? ", before Ordeal's own restart of the nodes" : ""),
                  {},
                  Value::Map{{"assertions", std::ssize(seen.declared)},
                             {"broken", std::move(broken)},
                             {"not_reached", Value::List(missed.begin(), missed.end())}}};
  if (!missed.empty())
    finding.unchecked.push_back(
        {"assertions-not-reached", fmt::format("{} that the run has not reached: {}",
                                               plural(missed.size(), "assertion"), first_names(missed))});
  if (!seen.damaged.empty())
    finding.unchecked.push_back(
        {"assertions-damaged",
         fmt::format("damaged lines among the assertions of {}. A kill can cut a line",
                     terminal_text(first_names({seen.damaged.begin(), seen.damaged.end()})))});
  if (!seen.breaches.empty()) {
    finding.verdict = Verdict::kInvalid;
    finding.anomaly = kBrokenAssertion;
    set_detail(finding.details, "time_ns", seen.breaches.front().time.ns());
    tell_breaches(finding, "");
  } else if (!seen.unread.empty()) {
    const auto& [node, why] = *seen.unread.begin();
    finding.verdict = Verdict::kUnknown;
    finding.why =
        fmt::format("assertions of {} were not read, because {}", terminal_text(node), terminal_text(why));
  }
  return finding;
}

void time_breaches(const Finding& finding, std::vector<TimedAnomaly>& all) {
  for (const Value& breach : detail_list(finding.details, "broken")) {
    const Duration time(detail_number(breach, "time_ns"));
    // It is only an example, because an SDK reports just the first breach of each process.
    all.push_back({kBrokenAssertion, time - kBreachArrivesWithin, time, true, false, breach_words(breach)});
  }
}

void name_round_of_breach(Decision& decision) {
  const auto finding = std::ranges::find(decision.findings, kAssertionsChecker, &Finding::checker);
  if (finding == decision.findings.end() || detail_list(finding->details, "broken").empty() ||
      decision.rounds.empty())
    return;
  const Duration time(detail_number(finding->details, "time_ns"));
  const auto later = std::ranges::upper_bound(decision.rounds, time, {}, &report::RoundResult::began);
  if (later == decision.rounds.begin()) return tell_breaches(*finding, " before the first fault");
  tell_breaches(*finding,
                fmt::format(" in round {} ({})", std::prev(later)->number, std::prev(later)->fault));
}

}  // namespace ordeal::verdict
