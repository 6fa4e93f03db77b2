#include "controller/verdict/decide.h"

#include "checkers/last_polls.h"
#include "controller/plan/lock_rules.h"
#include "controller/plan/promise.h"
#include "controller/plan/system_kind.h"
#include "controller/verdict/assertions.h"
#include "controller/verdict/commands/control.h"
#include "controller/verdict/damaged_nodes.h"
#include "controller/verdict/limits/limits.h"
#include "controller/verdict/rounds.h"
#include "workloads/revisions.h"

#include <algorithm>
#include <array>

namespace ordeal::verdict {
namespace {

bool any_is(const std::vector<Finding>& findings, Verdict verdict) {
  return std::any_of(findings.begin(), findings.end(),
                     [&](const Finding& finding) { return finding.verdict == verdict; });
}

/// So that the first line says what is wrong; else the order stays.
void worst_first(std::vector<Finding>& findings) {
  std::stable_sort(findings.begin(), findings.end(),
                   [](const Finding& a, const Finding& b) { return a.verdict > b.verdict; });
}

/// Whether a reason for a vacuous run voids only some of its faults, and says nothing against its answers.
bool concerns_only_faults(const VacuousReason& reason) {
  return std::ranges::count(
             std::array<std::string_view, 8>{"fault-unverified", "fault-missed", "too-few-faults",
                                             "fault-without-effect", "no-peer-traffic", "no-data-files",
                                             "unsynced-writes-kept", "recovery-unseen"},
             reason.code) > 0;
}

template <class Item>
void append_all(std::vector<Item>& all, const std::vector<Item>& more) {
  all.insert(all.end(), more.begin(), more.end());
}

/// The rules that need only the plan and the history. A stored run therefore meets them as the run did.
void judge_history(const Plan& plan, const HistoryTable& history, const Evidence& evidence,
                   Decision& decision) {
  const std::optional<StoredEvidence>& stored = evidence.stored;
  const bool had_lost_writes_check =
      stored && stored->record.ok() &&
      std::ranges::count(stored->record->findings, kLostWritesChecker, &Finding::checker) > 0;
  std::vector<std::unique_ptr<Checker>> checkers;
  add_replica_checker(evidence.summary.replicas, checkers);
  if (evidence.real ? evidence.real->allows_loss : had_lost_writes_check)
    checkers.push_back(make_lost_writes_checker(plan));
  if (stored ? stored->is_held_to_recovery : system_kind(plan).takes_extra_requests)
    checkers.push_back(make_recovery_checker(plan));
  if (plan.expect_drain && !evidence.info.is_simulated()) checkers.push_back(make_drain_checker());
  for (const auto& checker : checkers) decision.findings.push_back(checker->check(history, Budget()));
  if (evidence.real) append_all(decision.findings, evidence.real->own_findings);
  judge_health(plan, history, report::faults_of(history), decision);
  judge_member_views(plan, history, decision);
}

/// Whether a real run tested what its plan asks for.
void judge_coverage(const Plan& plan, const HistoryTable& history, const RealEvidence& real,
                    RunSummary& summary) {
  judge_expectations(real.fitted, summary);
  require_records(real, summary.vacuous);
  const bool has_watches = plan.workload.name == kRevisions || plan.system.level == kRevisions;
  if (has_watches && have_all_last_polls_failed(history))
    summary.vacuous.emplace_back(VacuousReason::kFinalReadsUnanswered, std::string(kLastPollsFailed));
  // A load that went past the application has left all of it unchecked.
  if (const auto missed = std::ranges::find(summary.unchecked, "wrong-entry", &Unchecked::code);
      missed != summary.unchecked.end()) {
    summary.vacuous.emplace_back("wrong-entry", missed->text);
    summary.unchecked.erase(missed);
  }
  append_all(summary.unchecked, unchecked_by_fitting(plan, real));
  judge_faults(plan, real.has_peer_traffic, report::faults_of(history), summary);
  if (plan.maelstrom) judge_maelstrom_load(plan, real.maelstrom, summary.vacuous);
}

void apply_excuses(const Plan& plan, const HistoryTable& history, Decision& decision) {
  if (system_kind(plan).has_client_programs) excuse_forced_stops(history, decision);
  blame_hung_clients(plan, decision.findings, decision.vacuous);
  if (const auto reason = why_beyond_promise(plan, decision.findings)) {
    decision.beyond_promise = true;
    note_beyond_promise(*reason, decision.findings);
  }
}

/// Applies the rules in four stages. Each works on what the earlier ones have left in the decision.
class Judge {
 public:
  Judge(const Plan* plan, const HistoryTable& history, const Evidence& evidence)
      : plan_(plan), history_(history), evidence_(evidence), summary_(evidence.summary) {}

  Decision decide() && {
    gather();
    accuse();
    excuse();
    conclude();
    return std::move(decision_);
  }

 private:
  /// Takes what the run and its checkers have said, and finds out what the run has tested.
  void gather() {
    if (evidence_.real || evidence_.is_simulated) {
      ORDEAL_CHECK(plan_ != nullptr);
      if (evidence_.real) judge_coverage(*plan_, history_, *evidence_.real, summary_);
      append_all(summary_.unchecked, unchecked_by_plan(*plan_, history_, evidence_.info));
    }
    decision_.findings = evidence_.findings;
    decision_.vacuous = summary_.vacuous;
    decision_.unchecked = summary_.unchecked;
    if (is_as_planned() && !plan_->maelstrom && !evidence_.info.is_simulated())
      facts_.emplace(RoundFacts{*plan_, history_, evidence_.info});
  }

  void accuse() {
    if (is_as_planned()) judge_history(*plan_, history_, evidence_, decision_);
    if (facts_) {
      judge_shares(*facts_, decision_);
      judge_limits(*facts_, decision_);
      judge_quiet_time(*facts_, decision_);
      judge_commands(*facts_, decision_);
      judge_cold_losses(*facts_, decision_);
      if (evidence_.real) judge_emptied_copy(*facts_, decision_);
      judge_invariant(*facts_, decision_);
      judge_changes(*facts_, decision_);
      judge_placement(*facts_, decision_);
      judge_platform_ends(*facts_, decision_);
      if (evidence_.real) judge_locks(*facts_, decision_);
    }
    if (evidence_.stored) keep_stored(*evidence_.stored, evidence_.info, history_, decision_);
    if (facts_) judge_damage(*facts_, decision_);
    decision_.agreement = check_agreement(summary_, decision_.findings);
    if (auto live = live_finding(summary_, decision_.findings))
      decision_.findings.push_back(*std::move(live));
    if (evidence_.broken_invariant)
      decision_.findings.insert(decision_.findings.begin(), *evidence_.broken_invariant);
    worst_first(decision_.findings);
  }

  void excuse() {
    // The simulator knows more ways to exceed the guarantee than the plan shows, and has marked its findings.
    if (plan_ != nullptr && !evidence_.is_simulated) apply_excuses(*plan_, history_, decision_);
    if (!facts_) return;
    excuse_outages(*facts_, decision_);
    excuse_restarts(*facts_, decision_);
    if (evidence_.real) judge_control(*facts_, decision_);
    explain_undecided_commands(decision_);
    if (evidence_.real) blame_hidden_outages(*facts_, decision_);
    if (evidence_.real) blame_unexplained_exits(*facts_, decision_);
  }

  void conclude() {
    decision_.verdict = judge(decision_.findings, decision_.vacuous);
    // A run that shows what is wrong proves something, though it could not do all that its plan expects.
    std::vector<VacuousReason> outranked;
    if (decision_.verdict == RunVerdict::kInvalid) outranked.swap(decision_.vacuous);
    if (facts_) decision_.rounds = judge_rounds(*facts_, decision_);
    if (facts_ && evidence_.real && decision_.verdict == RunVerdict::kValid)
      require_passed_round(*facts_, decision_);
    if (facts_ && evidence_.stored && evidence_.stored->was_killed) judge_killed_run(*facts_, decision_);
    // The run knew more if a checker has no verdict now, as when its program may not run.
    if (facts_ && evidence_.stored && evidence_.stored->record.ok() &&
        any_is(decision_.findings, Verdict::kUnknown))
      decision_.rounds = evidence_.stored->record->rounds;
    if (!decision_.beyond_promise) name_round_of_breach(decision_);
    if (facts_ && decision_.verdict == RunVerdict::kInvalid)
      accept_known(*facts_, std::move(outranked), decision_);
  }

  [[nodiscard]] bool is_as_planned() const {
    return plan_ != nullptr && (evidence_.real || (evidence_.stored && evidence_.stored->as_planned));
  }

  const Plan* const plan_;
  const HistoryTable& history_;
  const Evidence& evidence_;
  RunSummary summary_;
  std::optional<RoundFacts> facts_;  ///< none: the history has no rounds to judge
  Decision decision_;
};

}  // namespace

Decision decide(const Plan* plan, const HistoryTable& history, const Evidence& evidence) {
  return Judge(plan, history, evidence).decide();
}

void mark_excused(std::string_view anomaly, std::string what, std::string why, Decision& decision) {
  decision.excused.push_back({std::string(anomaly), std::move(what), std::move(why)});
}

RunVerdict judge(const std::vector<Finding>& findings, const std::vector<VacuousReason>& vacuous) {
  if (any_is(findings, Verdict::kInvalid)) return RunVerdict::kInvalid;
  if ((findings.empty() && vacuous.empty()) || any_is(findings, Verdict::kUnknown))
    return RunVerdict::kUnknown;
  return vacuous.empty() ? RunVerdict::kValid : RunVerdict::kVacuous;
}

RunVerdict judge_answers(const report::VerdictRecord& record, bool is_excused) {
  if (record.verdict == RunVerdict::kInvalid && is_excused) return RunVerdict::kVacuous;
  const bool only_faults =
      record.verdict == RunVerdict::kVacuous && std::ranges::all_of(record.vacuous, concerns_only_faults);
  return only_faults ? RunVerdict::kValid : record.verdict;
}

}  // namespace ordeal::verdict
