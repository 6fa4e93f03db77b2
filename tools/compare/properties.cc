#include "tools/compare/properties.h"

#include "checkers/driver/driver.h"
#include "controller/plan/promise.h"
#include "controller/plan/protocol_rules.h"
#include "controller/verdict/decide.h"

#include <algorithm>

namespace ordeal::compare {
namespace {

constexpr std::string_view kLinearizable = "linearizable";
constexpr std::string_view kCausal = "causal-convergence";

bool is_promised(const Plan& plan, const Finding& finding) {
  if (finding.verdict != Verdict::kInvalid) return true;
  if (finding.checker == kLinearizable && powers_of(plan).merges) return false;
  // The lack of fencing explains what the lock's checkers find, and not, say, a broken assertion.
  if (plan.workload.name == "lock" && !finding.checker.starts_with("lock-")) return true;
  return !why_beyond_promise(plan, {finding});
}

/// The causal checker needs plain reads, and writes of unique values.
bool suits_both_models(const Plan& plan, const HistoryTable& history) {
  if (history.find_name("cas")) return false;
  return plan.workload.name == "causal-register" ||
         (plan.workload.name == "register" && plan.workload.unique_values &&
          plan.workload.delete_weight == 0);
}

void check_also(std::string_view checker, std::string_view model, const LoadedHistory& loaded,
                std::vector<Finding>& findings) {
  if (std::ranges::count(findings, checker, &Finding::checker) > 0) return;
  const Result<Finding> finding = check_loaded(loaded, std::string(model), CheckLimits());
  findings.push_back(finding.ok() ? *finding
                                  : Finding{"", Verdict::kUnknown, finding.error().message, {}, {}});
  findings.back().checker = checker;
}

report::RunVerdict judge_by_promise(const Plan& plan, const report::VerdictRecord& stored) {
  std::vector<Finding> promised = stored.findings;
  if (std::erase_if(promised, [&](const Finding& each) { return !is_promised(plan, each); }) == 0)
    return stored.verdict;
  // An invalid run does not store why it would have been vacuous, so its counts must show that it was not.
  const bool is_complete = stored.healed && stored.faults.took_effect() >= plan.expect_faults &&
                           stored.operations.ok >= plan.expect_operations;
  const report::RunVerdict rest = verdict::judge(promised, stored.vacuous);
  return is_complete ? rest : std::max(rest, report::RunVerdict::kUnknown);
}

}  // namespace

void list_properties(const Plan& plan, const LoadedHistory& loaded, MeasuredRun& run) {
  std::vector<Finding> findings = run.stored.findings;
  // The control is another run, and not a property of this one.
  std::erase_if(findings, [](const Finding& each) { return each.checker == "control"; });
  // The nodes of an external system may not even share their registers.
  if (run.is_built_in && suits_both_models(plan, loaded.history)) {
    check_also(kLinearizable, "register", loaded, findings);
    check_also(kCausal, kCausal, loaded, findings);
  }
  for (const Finding& finding : findings)
    run.properties.push_back({finding.checker, finding.verdict, is_promised(plan, finding), finding.why});
  run.by_promise = judge_by_promise(plan, run.stored);
}

}  // namespace ordeal::compare
