#include "tools/cli/next_step.h"

#include "checkers/detail_members.h"
#include "common/user_text.h"
#include "controller/plan/system_kind.h"
#include "controller/report/known_text.h"
#include "controller/report/round_table.h"
#include "controller/run/commands/command_terms.h"
#include "tools/cli/rounds_text.h"
#include "tools/cli/terminal.h"

#include <algorithm>

namespace ordeal::cli {
namespace {

std::string step_after_violation(const campaign::CampaignOptions& run, const campaign::RunResult& result) {
  const std::vector<report::RoundResult> rounds = report::all_rounds(result.verdict);
  const std::vector<report::RoundResult> failed = report::first_failures(rounds);
  const bool is_application = !run.plan.system.node_names.empty() || plays_races(run.plan);
  const auto is_other = [&](const report::RoundResult& round) { return round.name != rounds.front().name; };
  const bool was_alone = std::ranges::none_of(rounds, is_other);
  if (plays_races(run.plan) && run.plan.races.only.empty())
    return next_line("open the report in a browser, which draws the calls of each violation");
  if (!failed.empty() && !was_alone && !run.plan.is_inspected && !plays_races(run.plan)) {
    const bool has_copy = run.system->application() != nullptr;
    return next_line(has_copy ? "repeat a failed round alone. Add --inspect to look into the copy afterwards"
                              : "open the report in a browser, or repeat a failed round alone") +
           replay_text(result);
  }
  if (failed.empty() || (!is_application && run.plan.system.known.empty()))
    return next_line(
        "open the report in a browser. To report the bug, run `ordeal shrink` and `ordeal export` on the "
        "run's folder");
  std::string text =
      next_line("fix it and run this again. Or accept it, with this under `known:` in system.yaml");
  for (const std::string& entry : report::known_entries(result.verdict, failed.front()))
    text += "  " + terminal_text(entry, entry.size()) + "\n";
  return text;
}

std::string step_after_valid_run(const Plan& plan, const report::VerdictRecord& record) {
  // Two statements without a transaction show only in such writes, so this is often the bug itself.
  const auto has_half_done = [](const Finding& finding) {
    return detail_number(finding.details, "unknown-half-done") > 0;
  };
  if (std::ranges::any_of(record.findings, has_half_done))
    return "some writes were not acknowledged, and ended half done. If a write must be all or nothing, add "
           "`atomic: true` to `commands`, and run it again";
  if (plan.rounds_repeat == 1 && std::ranges::contains(record.unchecked, "few-tries", &Unchecked::code))
    return "one try can miss a failure. To see whether it is gone, add --tries 20";
  if (!(plan.random_faults ? plan.random_faults->only : plan.races.only).empty())
    return "run all rounds again, without --only";
  if (plays_races(plan)) return "add further requests to `requests` (docs/guides/races.md)";
  if (system_kind(plan).can_be_simulated && plan.plants.empty())
    return "to see Ordeal catch a bug, run: ordeal run --plan plants/R9 --stop-at-violation";
  if (plan.system.node_names.empty())
    return "one run tries few faults. Add --test-count 10, or let `ordeal search` write the plans";
  if (plan.system.level.empty())
    return "one run tries one order of faults. Add --test-count 10. To check data, add a `write` command "
           "(docs/guides/your-application.md)";
  return "keep this test in CI, with --summary FILE for the job's page (docs/guides/your-application.md)";
}

}  // namespace

std::string step_after_run(const campaign::CampaignOptions& run, const campaign::RunResult& result,
                           Duration checking) {
  const report::VerdictRecord& record = result.verdict;
  switch (record.without_known.value_or(record.verdict)) {
    case report::RunVerdict::kInvalid:
      return step_after_violation(run, result);
    case report::RunVerdict::kVacuous:
      return next_line(
          "this run proves nothing. Remove the causes that are marked vacuous above, and run it again");
    case report::RunVerdict::kUnknown:
      return next_line(
          checking.seconds() < run.check_seconds
              ? "see above why a check has no verdict. If it ran out of memory, raise --check-memory"
              : "see above why a check has no verdict. If it ran out of time, raise --check-seconds");
    case report::RunVerdict::kValid:
      break;
  }
  return next_line(step_after_valid_run(run.plan, record));
}

}  // namespace ordeal::cli
