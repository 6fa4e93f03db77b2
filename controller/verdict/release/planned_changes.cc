// A planned change must end. If it is to a Deployment with a rolling update and enough replicas, it must also
// lose no request. After any change, each Service must answer again. The environment says how each change
// went in the `measured` of its heal (details.md). `change_losses.h` finds the lost requests,
// `change_causes.h` their causes, and `change_words.h` has the sentences.

#include "controller/run/commands/same_error.h"
#include "controller/timeline/events.h"
#include "controller/verdict/release/change_words.h"

#include <algorithm>
#include <set>

namespace ordeal::verdict {
namespace {

constexpr const char* kChangesChecker = "changes";

/// One change that has begun, with what the rules need to know of it.
struct JudgedChange {
  const FaultRecord& fault;
  const ChangeRecord& record = *fault.change;
  const ChangeCauses causes{fault};
  const ChangeWords words{fault};
};

/// Whether the change must lose no request. The plan overrides what the environment has found.
bool must_be_lossless(const Plan& plan, const ChangeRecord& record) {
  return plan.expect_lossless.value_or(record.lossless);
}

/// The change itself may end before its heal does, because Ordeal then restores the copy.
Duration end_of_change(const JudgedChange& change, const HistoryTable& history) {
  const std::int64_t until_ms = change.causes.measured().until_ms;
  return until_ms == 0 ? change.fault.to(report::last_time(history))
                       : change.fault.asked + milliseconds(until_ms);
}

class ChangeJudge {
 public:
  ChangeJudge(const RoundFacts& facts, Decision& decision) : facts_(facts), decision_(decision) {}

  void judge(const JudgedChange& change) {
    const ChangeRecord& record = change.record;
    ++totals_.changes;
    if (record.outcome != "ended") {
      judge_end(change);
    } else if (record.no_workload) {
      // An upgrade that replaces no pod can still break the old ones, but only with a hook or a Job.
      if (!record.hooks && !change.causes.measured().jobs) {
        decision_.vacuous.emplace_back("change-unfinished", kNoWorkloadChanged);
        return;
      }
      decision_.unchecked.push_back(ChangeWords::no_replacement());
    }
    if (record.away_ms > 0) totals_.absences.push_back(change.words.absence());
    judge_load(change);
    judge_services(change);
  }

  void conclude() && {
    if (finding_.witnesses.empty()) {
      finding_.verdict = Verdict::kValid;
      finding_.why = totals_words(totals_);
    }
    decision_.findings.push_back(std::move(finding_));
  }

 private:
  /// Judges a change that did not end.
  void judge_end(const JudgedChange& change) {
    ++totals_.unended;
    const FaultRecord& fault = change.fault;
    const bool is_blocked = change.record.outcome == "blocked";
    const bool is_rejected = change.causes.measured().rejected;
    // An operator may block evictions on purpose, and move the pod itself.
    if (is_blocked && change.record.of_operator)
      return decision_.unchecked.push_back(change.words.end_by_operator());
    const std::string text = change.words.failure(is_rejected);
    // A budget blocks by its numbers, and the API server rejects by its rules, whatever else goes on. Any
    // other change may have been held up by the cluster, by another fault or by a busy machine.
    if (!is_blocked && !is_rejected) {
      const Duration end = fault.to(report::last_time(facts_.history));
      if (change.record.outcome != "stuck" || losses_.meets_other_fault(fault, fault.asked, end)) {
        decision_.vacuous.emplace_back("change-unfinished", text);
        return;
      }
      if (stalls_.disturb(fault.asked, end)) return excuse(fault, text);
    }
    Witness witness;
    witness.anomaly = is_rejected ? "release-rejected" : "change-stuck";
    if (is_blocked) witness.anomaly = "eviction-blocked";
    witness.summary = text;
    witness.stuck = {{first_line_of(fault), std::nullopt, change.words.beginning()}};
    add_explained(std::move(witness), {change.causes.facts_beside({}), {change.causes.of_end()}}, finding_);
  }

  /// Any workload may lose requests during its change, but its Service must answer again afterwards.
  void judge_services(const JudgedChange& change) {
    const FaultRecord& fault = change.fault;
    const Duration end = end_of_change(change, facts_.history);
    const Duration from = std::max(fault.asked, end - facts_.plan.expect_recovery);
    for (const SilentService& service : change.causes.measured().silent) {
      const std::string text = change.words.silence(service, facts_.plan.expect_recovery);
      if (service.withdrawn) {
        decision_.unchecked.push_back({"service-withdrawn", text});
      } else if (losses_.meets_other_fault(fault, from, end)) {
        decision_.vacuous.emplace_back("change-unfinished", text + ", but another fault was active");
      } else if (stalls_.disturb(from, end) && service.error == "timeout") {
        excuse(fault, text);
      } else {
        Witness witness;
        witness.anomaly = "service-dead";
        witness.summary = text;
        witness.stuck = {{first_line_of(fault), std::nullopt, change.words.beginning()}};
        add_hinted(std::move(witness), "a `targetPort` or a `selector` that no longer fits the pods",
                   finding_);
      }
    }
  }

  /// Decides for which part of the change the requests count, if for any.
  void judge_load(const JudgedChange& change) {
    const ChangeRecord& record = change.record;
    const bool is_owed = must_be_lossless(facts_.plan, record);
    const bool plan_decides = facts_.plan.expect_lossless.has_value();
    if (is_owed && record.without_service)
      return decision_.unchecked.push_back(change.words.without_service());
    if (!plan_decides && record.mixed) decision_.unchecked.push_back(change.words.mixed_workloads());
    if (is_owed) {
      judge_requests(change, end_of_change(change, facts_.history));
      note_limits(change);
    } else if (!plan_decides && record.hooks) {
      // Until its hooks have finished, an upgrade has stopped no pod, so any workload must still serve.
      judge_requests(change, change.fault.asked + milliseconds(record.hooks_ms));
    }
  }

  void judge_requests(const JudgedChange& change, Duration until) {
    const ChangeRequests requests = losses_.during(change.fault, change.causes, until);
    if (requests.as_usual > 0) decision_.unchecked.push_back(change.words.usual_failures(requests.as_usual));
    if (!requests.lost.empty()) {
      if (requests.in_stall > 0)
        decision_.unchecked.push_back(change.words.stalled_failures(requests.in_stall));
      accuse(change, requests);
    } else if (requests.in_stall > 0) {
      excuse(change.fault, change.words.failures_in_stall());
    } else if (requests.sent.at(ChangeLoss::Way::kLateEndpoints) == 0) {
      decision_.unchecked.push_back(change.words.all_in_other_faults());
    } else if (requests.as_usual == 0) {
      ++totals_.lossless;
    }
  }

  void accuse(const JudgedChange& change, const ChangeRequests& requests) {
    constexpr std::size_t kRequestsShownMax = 5;
    Witness witness;
    witness.anomaly = "requests-dropped";
    witness.summary = change.words.losses(requests);
    for (const ChangeLoss& loss : requests.lost) {
      if (loss.row && witness.stuck.size() < kRequestsShownMax)
        witness.stuck.push_back({loss.row->invoke, loss.row->complete, "it ended with: " + loss.error});
    }
    // The history lacks the requests through the Services, so the witness may have only the change to show.
    if (witness.stuck.empty())
      witness.stuck = {
          {first_line_of(change.fault), std::nullopt, change.words.beginning(&requests.lost.front())}};
    Explanation explanation{change.causes.facts_beside(requests.lost), causes_of(change, requests.lost)};
    // The advice would not work if the plan overrides `lossless_replicas`.
    if (!facts_.plan.expect_lossless && change.record.lossless && change.record.single_replica)
      explanation.advice = kSingleReplicaAdvice;
    add_explained(std::move(witness), explanation, finding_);
  }

  /// Returns the likely cause of the first loss, and those causes of other errors that are certain.
  [[nodiscard]] std::vector<std::string> causes_of(const JudgedChange& change,
                                                   const std::vector<ChangeLoss>& lost) const {
    const bool outlasts = losses_.outlasts(change.fault, end_of_change(change, facts_.history));
    std::set<std::string> patterns;
    std::vector<std::string> hints;
    for (const ChangeLoss& loss : lost) {
      // Only the first loss with each error is explained, because a later one may meet another fact by
      // chance.
      if (!patterns.insert(error_pattern(loss.error)).second) continue;
      const LossCause cause = change.causes.of_loss(loss, outlasts);
      if ((patterns.size() == 1 || cause.is_certain) && std::ranges::count(hints, cause.hint) == 0)
        hints.push_back(cause.hint);
    }
    return hints;
  }

  void excuse(const FaultRecord& fault, const std::string& text) {
    blame_stall(text, decision_);
    decision_.stalled.push_back(fault.asked);
  }

  /// Returns the nemesis's line of the history which says that the change has begun.
  [[nodiscard]] std::size_t first_line_of(const FaultRecord& fault) const {
    std::size_t line = report::first_event_from(facts_.history, fault.probed);
    while (line + 1 < facts_.history.size() && facts_.history.process(line) != kNemesisProcess) ++line;
    return line;
  }

  /// Says in what the test of the change fell short of production.
  void note_limits(const JudgedChange& change) {
    const ChangeFacts& measured = change.causes.measured();
    if (!measured.why_unsent.empty()) {
      note_once(change.words.no_service_load(measured.why_unsent));
    } else if (measured.sent_new > 0 && measured.sent_kept == 0) {
      note_once(ChangeWords::only_connections());
    }
    if (measured.supervised) note_once(change.words.not_process_one());
  }

  /// A limit of the run's setup is the same for every change, so the first one stands for all.
  void note_once(Unchecked limit) {
    if (std::ranges::count(decision_.unchecked, limit.code, &Unchecked::code) == 0)
      decision_.unchecked.push_back(std::move(limit));
  }

  const RoundFacts& facts_;
  Decision& decision_;
  const StallTimes stalls_{facts_.history};
  const ChangeLosses losses_{facts_, stalls_};
  Finding finding_{kChangesChecker, Verdict::kInvalid, "", {}, {}};
  ChangeTotals totals_;
};

}  // namespace

std::string uncounted_losses(const RoundFacts& facts, const FaultRecord& change) {
  if (!change.change || !change.began || must_be_lossless(facts.plan, *change.change)) return {};
  const JudgedChange judged{change};
  const StallTimes stalls(facts.history);
  const ChangeRequests requests =
      ChangeLosses(facts, stalls).during(change, judged.causes, end_of_change(judged, facts.history));
  return requests.lost.empty() ? "" : ChangeWords::uncounted_losses(requests);
}

void judge_changes(const RoundFacts& facts, Decision& decision) {
  // A run without changes gets no finding, and does not pay for reading all its requests.
  std::optional<ChangeJudge> judge;
  for (const FaultRecord& fault : facts.faults) {
    if (!fault.change || !fault.began) continue;
    if (!judge) judge.emplace(facts, decision);
    judge->judge({fault});
  }
  if (judge) std::move(*judge).conclude();
}

}  // namespace ordeal::verdict
