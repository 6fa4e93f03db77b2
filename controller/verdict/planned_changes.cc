// A planned change must end. If it is to a Deployment with several replicas and a rolling update, it must
// also lose no request. The environment says how each change went in the `measured` of its heal
// (docs/formats/history.md).

#include "checkers/final_reads.h"
#include "checkers/simple/stall_times.h"
#include "common/op_errors.h"
#include "common/user_text.h"
#include "controller/timeline/events.h"
#include "controller/verdict/rounds.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <map>

namespace ordeal::verdict {
namespace {

constexpr const char* kChangesChecker = "changes";
/// After a heal, errors are still the fault's for this long.
constexpr Duration kAftermath = seconds(10);

/// The requests of the load, without those that failed for a reason of Ordeal's own.
struct LoadRequest {
  OperationRow row;
  Duration sent;
  Duration ended;
  std::optional<std::string> error;  ///< none: it was served
};

std::vector<LoadRequest> load_requests(const RoundFacts& facts) {
  const HistoryTable& history = facts.history;
  std::vector<LoadRequest> requests;
  for (const OperationRow& row : facts.operations) {
    if (history.process(row.invoke) == kNemesisProcess || !row.completed() ||
        is_marked_examiner(history, row.invoke))
      continue;
    const Op end = history.op(row.complete);
    if (end.error.starts_with(kErrorClientProgram) || end.error.starts_with(kErrorRunEnded)) continue;
    requests.push_back({row, history.time(row.invoke), end.time,
                        is_answer(end) || is_redirect(end) ? std::nullopt : std::optional(end.error)});
  }
  return requests;
}

/// Errors that differ only in an address or a duration are the same. A status has three digits of its own.
std::string shape_of_error(const std::string& error) {
  std::string shape;
  for (std::size_t at = 0; at < error.size();) {
    const std::size_t end = std::min(error.find_first_not_of("0123456789.", at), error.size());
    const std::string_view number = std::string_view(error).substr(at, end - at);
    const bool is_status = number.size() == 3 && number.find('.') == std::string_view::npos &&
                           !error.substr(end).starts_with("ms") && !error.substr(end).starts_with(" ms");
    shape += number.empty() ? error.substr(at, 1) : is_status ? std::string(number) : "#";
    at = std::max(end, at + 1);
  }
  return shape;
}

/// How the requests of some time ended.
struct ErrorCounts {
  std::size_t requests = 0;
  std::map<std::string, std::size_t> by_shape;

  /// Whether these have the error too, and not far more seldom. Errors come in bursts, so the margin is wide.
  [[nodiscard]] bool explains(const std::string& shape, const ErrorCounts& later) const {
    constexpr std::size_t kMargin = 5;
    const auto own = by_shape.find(shape);
    return own != by_shape.end() &&
           later.by_shape.at(shape) * requests <= kMargin * (own->second + 2) * later.requests;
  }
};

/// The setting that usually causes a loss which began this long after the change did.
std::string hint_for_loss(const FaultRecord& change, Duration first) {
  constexpr Duration kWarmUp = seconds(2);
  const ChangeRecord& measured = *change.change;
  const bool is_upgrade = change.traits().kind == FaultKind::kUpgrade;
  const std::vector<std::int64_t>& joined = measured.ready_ms;
  const auto since = [&](std::int64_t time) { return first - milliseconds(time); };
  // A request may have been sent just before what it met.
  const bool is_before_new_pods = joined.empty() || since(joined.front()) < seconds(-1);
  if (is_upgrade && measured.hooks && is_before_new_pods)
    return "a hook that changes what the old pods still use, such as a migration that renames a column";
  if (milliseconds(measured.away_ms) > Duration())
    return change.traits().kind == FaultKind::kEvict
               ? "a missing PodDisruptionBudget or a single replica, which leaves no pod ready"
               : "a `strategy` or a number of replicas that leaves no pod ready";
  if (!measured.pre_stop)
    return "a missing `preStop`. A pod gets requests for a moment after it is told to stop, so it must wait, "
           "as with `lifecycle: {preStop: {sleep: {seconds: 5}}}`";
  const auto is_fresh = [&](std::int64_t time) {
    return seconds(-1) <= since(time) && since(time) < kWarmUp;
  };
  if (std::ranges::any_of(joined, is_fresh))
    return measured.readiness ? "a `readinessProbe` that passes before the pod can serve"
                              : "a missing `readinessProbe`, so a new pod gets requests before it serves";
  return "a `preStop` or a `terminationGracePeriodSeconds` that is shorter than the requests, or a sidecar "
         "that stops before the main container";
}

class ChangeJudge {
 public:
  ChangeJudge(const RoundFacts& facts, Decision& decision)
      : facts_(facts), decision_(decision), end_(report::last_time(facts.history)) {}

  void judge(const FaultRecord& change) {
    const ChangeRecord& measured = *change.change;
    const std::string what =
        fmt::format("the {} of {}", outcome_noun(change), terminal_text(measured.workloads, 200));
    ++changes_;
    if (measured.outcome != "ended") judge_end(change, measured.outcome, what);
    if (measured.outcome == "ended" && measured.no_workload) {
      const std::string why = "the upgrade changed no workload. Check the names of its values";
      if (!measured.hooks) return void(decision_.vacuous.emplace_back("change-unfinished", why));
      decision_.unchecked.push_back({"change-requests", "the replacement of pods, because " + why});
    }
    if (const Duration away = milliseconds(measured.away_ms); away > Duration())
      absences_.push_back(fmt::format("{} left no pod ready for {:.1f}s", what, away.seconds()));
    const bool is_owed = facts_.plan.expect_lossless.value_or(measured.lossless);
    if (is_owed && measured.without_service)
      return decision_.unchecked.push_back(
          {"change-requests", "the requests during " + what + ", because no Service is known to lead there"});
    if (!facts_.plan.expect_lossless && measured.mixed)
      decision_.unchecked.push_back(
          {"change-requests",
           fmt::format("the requests during {}, because not all are rolling Deployments with several "
                       "replicas. To count them, add `expect: {{lossless: true}}`",
                       what)});
    // Until its hooks have finished, an upgrade has stopped no pod.
    const bool only_hooks = !is_owed && !facts_.plan.expect_lossless && measured.hooks;
    if (is_owed || only_hooks)
      judge_requests(change, only_hooks ? change.asked + milliseconds(measured.hooks_ms) : change.to(end_),
                     what);
  }

  void conclude() && {
    constexpr std::size_t kAbsencesMax = 3;
    if (finding_.witnesses.empty()) {
      finding_.verdict = Verdict::kValid;
      finding_.why = fmt::format("{} of {} ended", changes_ - unended_, plural(changes_, "planned change"));
      if (lossless_ > 0)
        finding_.why += fmt::format(", and the {} that had to lose no request lost none", lossless_);
      for (std::size_t i = 0; i < std::min(absences_.size(), kAbsencesMax); ++i)
        finding_.why += (i == 0 ? ", but " : "; ") + absences_[i];
    }
    decision_.findings.push_back(std::move(finding_));
  }

 private:
  static std::string outcome_noun(const FaultRecord& change) {
    const FaultKind kind = change.traits().kind;
    return kind == FaultKind::kEvict ? "eviction" : kind == FaultKind::kScale ? "scaling" : change.kind;
  }

  /// Standing faults are part of the baseline.
  [[nodiscard]] bool meets_other_fault(Duration from, Duration to) const {
    const report::PhaseSpan* load = load_phase(facts_.info);
    return std::ranges::any_of(facts_.faults, [&](const FaultRecord& other) {
      const bool is_lossless = other.change && other.change->lossless;
      return !is_lossless && other.id != current_ && !other.skipped && !other.declined &&
             (load == nullptr || other.asked >= load->from) && other.asked < to && other.to(end_) > from;
    });
  }

  void judge_end(const FaultRecord& change, const std::string& outcome, const std::string& what) {
    ++unended_;
    current_ = change.id;
    const ChangeRecord& measured = *change.change;
    const bool is_blocked = outcome == "blocked";
    const std::string text =
        fmt::format("{} {}: {}", what, is_blocked ? "is blocked for good" : "did not end",
                    terminal_text(measured.problem, 400));
    if (is_blocked && measured.of_operator)
      return decision_.unchecked.push_back(
          {"change-end", "whether its operator moves a pod off a drained machine, since " + text});
    if (!is_blocked && (outcome != "stuck" || meets_other_fault(change.asked, change.to(end_))))
      return void(decision_.vacuous.emplace_back("change-unfinished", text));
    // A budget blocks by its numbers, however slow the machine is.
    if (!is_blocked && stalls_.disturb(change.asked, change.to(end_))) return excuse(change, text);
    Witness witness;
    witness.anomaly = is_blocked ? "eviction-blocked" : "change-stuck";
    witness.summary = text;
    witness.stuck = {{report::first_event_from(facts_.history, change.probed + milliseconds(1)), std::nullopt,
                      fmt::format("it began at {:.1f}s", change.asked.seconds())}};
    add_hinted(
        std::move(witness),
        is_blocked ? "a PodDisruptionBudget whose `minAvailable` equals the replicas, or whose "
                     "`maxUnavailable` is 0. It blocks every drain of the pod's machine"
        : measured.hook_failed
            ? "a hook that fails on the data of the first release"
            : "a `readinessProbe` that new pods never pass, or an affinity that leaves them no machine",
        finding_);
  }

  void excuse(const FaultRecord& change, const std::string& text) {
    blame_stall(text, decision_);
    decision_.stalled.push_back(change.asked);
  }

  /// Whether it met no fault, and no recovery from one. Standing faults are part of the baseline.
  [[nodiscard]] bool is_calm(const LoadRequest& request) const {
    const report::PhaseSpan* load = load_phase(facts_.info);
    const auto is_during = [&](const FaultRecord& fault) {
      return !fault.skipped && !fault.declined && (load == nullptr || fault.asked >= load->from) &&
             request.ended >= fault.asked && request.sent <= fault.to(end_) + kAftermath;
    };
    const auto is_inside = [&](const RoundSpan& round) {
      return round.healed && request.ended >= *round.healed && request.sent <= round.recovered.value_or(end_);
    };
    return std::ranges::none_of(facts_.faults, is_during) &&
           std::ranges::none_of(facts_.info.rounds, is_inside);
  }

  template <class Fits>
  [[nodiscard]] ErrorCounts count_errors(const Fits& fits) const {
    ErrorCounts counts;
    for (const LoadRequest& request : requests_) {
      if (!fits(request)) continue;
      ++counts.requests;
      if (request.error) ++counts.by_shape[shape_of_error(*request.error)];
    }
    return counts;
  }

  void judge_requests(const FaultRecord& change, Duration until, const std::string& what) {
    // A controller that is stalled learns of a removal even later than the load is meant to.
    constexpr Duration kStallReach = seconds(2);
    current_ = change.id;
    // One that has hung since long before the change was lost to something else.
    const auto is_judged = [&](const LoadRequest& request) {
      return request.sent >= change.asked - seconds(1) && request.ended >= change.asked &&
             request.sent <= until && !meets_other_fault(request.sent, request.ended);
    };
    const ErrorCounts during = count_errors(is_judged);
    // An earlier fault may still cause them.
    const ErrorCounts recent = count_errors([&](const LoadRequest& request) {
      return request.sent >= change.asked - seconds(1) && request.ended < change.asked;
    });
    std::vector<LoadRequest> lost;
    std::size_t as_usual = 0;
    std::size_t in_stall = 0;
    for (const LoadRequest& request : requests_) {
      if (!request.error || !is_judged(request)) continue;
      const std::string shape = shape_of_error(*request.error);
      if (calm_.explains(shape, during) || recent.explains(shape, during)) {
        ++as_usual;
      } else if (stalls_.disturb(request.sent - kStallReach, request.ended)) {
        ++in_stall;
      } else {
        lost.push_back(request);
      }
    }
    const auto leave_out = [&](std::size_t count, std::string_view why) {
      if (count == 0) return;
      decision_.unchecked.push_back({"change-requests", fmt::format("{} that failed during {}, because {}",
                                                                    plural(count, "request"), what, why)});
    };
    leave_out(as_usual, "some also do without it");
    if (!lost.empty()) {
      leave_out(in_stall, "Ordeal itself was stalled");
      return accuse(change, what, lost, during.requests);
    }
    if (in_stall > 0) return excuse(change, "requests failed during " + what);
    if (during.requests == 0)
      return decision_.unchecked.push_back(
          {"change-requests", "the requests during " + what + ", because all met another fault"});
    if (as_usual == 0) ++lossless_;
  }

  void accuse(const FaultRecord& change, const std::string& what, const std::vector<LoadRequest>& lost,
              std::size_t sent) {
    constexpr std::size_t kRequestsShownMax = 5;
    Witness witness;
    witness.anomaly = "requests-dropped";
    witness.summary =
        fmt::format("{} at {:.1f}s lost {} of {} ({})", what, change.asked.seconds(), lost.size(),
                    plural(sent, "request"), terminal_text(lost.front().error.value(), 100));
    for (std::size_t i = 0; i < std::min(lost.size(), kRequestsShownMax); ++i)
      witness.stuck.push_back(
          {lost[i].row.invoke, lost[i].row.complete, "it ended with: " + lost[i].error.value()});
    add_hinted(std::move(witness), hint_for_loss(change, lost.front().sent - change.asked), finding_);
  }

  const RoundFacts& facts_;
  Decision& decision_;
  const Duration end_;
  const StallTimes stalls_{facts_.history};
  const std::vector<LoadRequest> requests_ = load_requests(facts_);
  const ErrorCounts calm_ = count_errors([this](const LoadRequest& request) { return is_calm(request); });
  Finding finding_{kChangesChecker, Verdict::kInvalid, "", {}, {}};
  std::string current_;  ///< the id of the change that is being judged
  std::size_t changes_ = 0;
  std::size_t unended_ = 0;
  std::size_t lossless_ = 0;
  std::vector<std::string> absences_;
};

}  // namespace

void add_hinted(Witness witness, const std::string& hint, Finding& finding) {
  const Value text("the usual cause is " + hint);
  witness.why = fmt::format("{}. Hint: {}", witness.summary, *text.as_string());
  if (finding.witnesses.empty()) {
    finding.why = witness.summary;
    finding.details = Value::Map{{"hints", Value::List()}};
  }
  Value::List& hints = *finding.details.as_map()->at("hints").as_list();
  if (std::ranges::count(hints, text) == 0) hints.push_back(text);
  finding.witnesses.push_back(std::move(witness));
}

void judge_changes(const RoundFacts& facts, Decision& decision) {
  std::optional<ChangeJudge> judge;
  for (const FaultRecord& fault : facts.faults) {
    if (!fault.change || !fault.began) continue;
    if (!judge) judge.emplace(facts, decision);
    judge->judge(fault);
  }
  if (judge) std::move(*judge).conclude();
}

void judge_placement(const RoundFacts& facts, Decision& decision) {
  std::vector<std::string> outages;
  for (const FaultRecord& fault : facts.faults) {
    if (fault.place.empty() || !fault.began || !fault.shape_traits().takes_node_down()) continue;
    const auto [requests, served] = served_during(facts, fault);
    for (const report::ComponentInfo& component : facts.info.components) {
      const auto is_hit = [&](NodeId node) { return std::ranges::count(fault.nodes, node) > 0; };
      if (component.nodes.size() < 2 || !std::ranges::all_of(component.nodes, is_hit)) continue;
      outages.push_back(fmt::format(
          "all {} replicas of {} ran in {}, so its loss was an outage: {} of {} were served",
          component.nodes.size(), component.name, fault.place, served, plural(requests, "request")));
    }
  }
  if (outages.empty()) return;
  const Value hint(
      "the usual cause is a missing `topologySpreadConstraints`, or an affinity that keeps the replicas "
      "together");
  decision.findings.push_back(
      {"placement", Verdict::kValid, outages.front(), {}, Value::Map{{"hints", Value::List{hint}}}});
}

}  // namespace ordeal::verdict
