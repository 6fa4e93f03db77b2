// A planned change must end. If it is to a Deployment with a rolling update and enough replicas, it must also
// lose no request: neither of the plan's load, which the history has, nor of the load through the Services.
// The environment says how each change went in the `measured` of its heal (details.md).

#include "checkers/final_reads.h"
#include "checkers/simple/stall_times.h"
#include "common/op_errors.h"
#include "common/user_text.h"
#include "controller/run/commands/same_error.h"
#include "controller/timeline/events.h"
#include "controller/verdict/release/change_causes.h"
#include "controller/verdict/rounds.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <map>
#include <set>

namespace ordeal::verdict {
namespace {

constexpr const char* kChangesChecker = "changes";
constexpr const char* kSingleReplicaAdvice =
    "to accept that a single replica loses requests, add `lossless_replicas: 2` to system.yaml, or "
    "`expect: {lossless: false}` to the plan";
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

/// How the requests of some time ended.
struct ErrorCounts {
  std::size_t requests = 0;
  std::map<std::string, std::size_t> by_pattern;

  /// Whether these have the error too, and not far more seldom. Errors come in bursts, so the margin is wide.
  [[nodiscard]] bool explains(const std::string& pattern, const ErrorCounts& later) const {
    constexpr std::size_t kMargin = 5;
    const auto own = by_pattern.find(pattern);
    return own != by_pattern.end() &&
           later.by_pattern.at(pattern) * requests <= kMargin * (own->second + 2) * later.requests;
  }
};

/// The requests of both loads during one change.
struct ChangeRequests {
  std::map<ChangeLoss::Way, std::size_t> sent;
  std::vector<ChangeLoss> lost;  ///< in the order of their ends
  std::size_t as_usual = 0;      ///< failed with an error that also occurs without the change
  std::size_t in_stall = 0;      ///< failed while Ordeal itself was stalled
};

/// "lost 4 of 310 requests on kept connections through the Service (ERROR), and ...".
std::string loss_words(const ChangeRequests& requests) {
  using Way = ChangeLoss::Way;
  std::vector<std::string> parts;
  for (const auto& [way, words] :
       {std::pair(Way::kNewConnection, " on new connections through the Service"),
        {Way::kKeptConnection, " on kept connections through the Service"},
        {Way::kLateEndpoints, " that followed the endpoints, as an ingress controller does"}}) {
    const auto first = std::ranges::find(requests.lost, way, &ChangeLoss::way);
    if (first == requests.lost.end()) continue;
    std::size_t count = 0;
    for (const ChangeLoss& loss : requests.lost) count += loss.way == way ? loss.count : 0;
    parts.push_back(fmt::format("{} of {}{} ({})", count, plural(requests.sent.at(way), "request"), words,
                                terminal_text(first->error, 100)));
  }
  const bool is_service_whole =
      requests.sent.at(Way::kNewConnection) > 0 &&
      std::ranges::all_of(requests.lost, [](const ChangeLoss& loss) { return loss.row.has_value(); });
  return fmt::format("lost {}{}", fmt::join(parts, ", and "),
                     is_service_whole ? ", but none through the Service" : "");
}

void add_lines(const char* member, const std::vector<std::string>& lines, Finding& finding) {
  if (finding.details.is_nil()) finding.details = Value::Map();
  Value::List& all = *finding.details.as_map()->try_emplace(member, Value::List()).first->second.as_list();
  for (const std::string& line : lines) {
    if (std::ranges::count(all, Value(line)) == 0) all.emplace_back(line);
  }
}

/// `facts`: what the platform reported. `hints`: each completes "the usual cause is".
void add_explained(Witness witness, const std::vector<std::string>& facts, std::vector<std::string> hints,
                   Finding& finding, const std::string& advice = "") {
  std::erase(hints, "");
  for (std::string& hint : hints) hint.insert(0, "the usual cause is ");
  if (!advice.empty()) hints.push_back(advice);
  witness.why = witness.summary;
  if (!facts.empty()) witness.why += fmt::format(". Events: {}", fmt::join(facts, "; "));
  for (const std::string& hint : hints) witness.why += ". Hint: " + hint;
  if (finding.witnesses.empty()) finding.why = witness.summary;
  add_lines("hints", hints, finding);
  // Those of later changes would say the same about other pods.
  if (!facts.empty() && finding.witnesses.empty()) add_lines("events", facts, finding);
  finding.witnesses.push_back(std::move(witness));
}

class ChangeJudge {
 public:
  ChangeJudge(const RoundFacts& facts, Decision& decision)
      : facts_(facts), decision_(decision), end_(report::last_time(facts.history)) {}

  void judge(const FaultRecord& change) {
    const ChangeRecord& measured = *change.change;
    const std::string what =
        fmt::format("the {} of {}", outcome_noun(change), terminal_text(measured.workloads, 200));
    const ChangeCauses causes(change);
    ++changes_;
    current_ = change.id;
    if (measured.outcome != "ended") judge_end(change, causes, what);
    if (measured.outcome == "ended" && measured.no_workload) {
      const std::string why = "the upgrade changed no workload. Check the names of its values";
      if (!measured.hooks && !causes.measured().jobs) {
        decision_.vacuous.emplace_back("change-unfinished", why);
        return;
      }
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
           fmt::format("the requests during {}, because not all are rolling Deployments with enough "
                       "replicas. To count them, add `expect: {{lossless: true}}`",
                       what)});
    // Until its hooks have finished, an upgrade has stopped no pod.
    const bool only_hooks = !is_owed && !facts_.plan.expect_lossless && measured.hooks;
    const Duration until = end_of(change, causes);
    if (is_owed || only_hooks)
      judge_requests(change, causes, only_hooks ? change.asked + milliseconds(measured.hooks_ms) : until,
                     what);
    if (is_owed) note_limits(causes.measured(), what);
  }

  /// Empty: it lost none, or they count.
  [[nodiscard]] std::string uncounted_losses(const FaultRecord& change) {
    if (facts_.plan.expect_lossless.value_or(change.change->lossless)) return {};
    const ChangeCauses causes(change);
    current_ = change.id;
    const ChangeRequests requests = requests_of(change, causes, end_of(change, causes));
    if (requests.lost.empty()) return {};
    return fmt::format("these do not count: it {}", loss_words(requests));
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

  [[nodiscard]] Duration end_of(const FaultRecord& change, const ChangeCauses& causes) const {
    const std::int64_t until_ms = causes.measured().until_ms;
    return until_ms == 0 ? change.to(end_) : change.asked + milliseconds(until_ms);
  }

  /// The nemesis's line that says that it has begun.
  [[nodiscard]] WitnessStep beginning_of(const FaultRecord& change) const {
    std::size_t line = report::first_event_from(facts_.history, change.probed);
    while (line + 1 < facts_.history.size() && facts_.history.process(line) != kNemesisProcess) ++line;
    return {line, std::nullopt, fmt::format("it began at {:.1f}s", change.asked.seconds())};
  }

  void leave_unchecked(const char* code, const std::string& text) {
    if (std::ranges::count(decision_.unchecked, code, &Unchecked::code) == 0)
      decision_.unchecked.push_back({code, text});
  }

  void note_limits(const ChangeFacts& measured, const std::string& what) {
    if (!measured.why_unsent.empty()) {
      leave_unchecked(
          "change-service",
          fmt::format("requests through the Service itself and on kept connections during {}, because {}",
                      what, terminal_text(measured.why_unsent, 400)));
    } else if (measured.sent_new > 0 && measured.sent_kept == 0) {
      leave_unchecked(
          "change-service",
          "requests through the Service during planned changes, except that it accepts connections. For "
          "more, Ordeal needs the option `path`, with the HTTP check or with `commands`");
    }
    if (measured.supervised)
      leave_unchecked(
          "change-process",
          fmt::format("how the program stops as process 1 during {}, because other faults needed Ordeal's "
                      "supervisor. Give the change a round or a plan of its own",
                      what));
  }

  void judge_end(const FaultRecord& change, const ChangeCauses& causes, const std::string& what) {
    ++unended_;
    const ChangeRecord& measured = *change.change;
    const std::string& outcome = measured.outcome;
    const bool is_rejected = causes.measured().rejected;
    const bool is_blocked = outcome == "blocked";
    const std::string text = fmt::format("{} {}: {}", what,
                                         is_blocked    ? "is blocked for good"
                                         : is_rejected ? "was rejected"
                                                       : "did not end",
                                         terminal_text(measured.problem, 600));
    if (is_blocked && measured.of_operator)
      return decision_.unchecked.push_back(
          {"change-end", "whether its operator moves a pod off a drained machine, since " + text});
    // A budget blocks by its numbers, and the API server rejects by its rules, whatever else goes on.
    const bool is_certain = is_blocked || is_rejected;
    if (!is_certain && (outcome != "stuck" || meets_other_fault(change.asked, change.to(end_)))) {
      decision_.vacuous.emplace_back("change-unfinished", text);
      return;
    }
    if (!is_certain && stalls_.disturb(change.asked, change.to(end_))) return excuse(change, text);
    Witness witness;
    witness.anomaly = is_blocked ? "eviction-blocked" : is_rejected ? "release-rejected" : "change-stuck";
    witness.summary = text;
    witness.stuck = {beginning_of(change)};
    add_explained(std::move(witness), causes.facts_beside({}), {causes.of_end()}, finding_);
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
      if (request.error) ++counts.by_pattern[error_pattern(*request.error)];
    }
    return counts;
  }

  /// Adds those of the plan's load.
  void add_own_requests(const FaultRecord& change, Duration from, Duration until, ChangeRequests& all) const {
    // One that has hung since long before the change was lost to something else.
    const auto is_judged = [&](const LoadRequest& request) {
      return request.sent >= from - seconds(1) && request.ended >= from && request.sent <= until &&
             !meets_other_fault(request.sent, request.ended);
    };
    const ErrorCounts during = count_errors(is_judged);
    // An earlier fault may still cause them.
    const ErrorCounts recent = count_errors([&](const LoadRequest& request) {
      return request.sent >= from - seconds(1) && request.ended < from;
    });
    all.sent[ChangeLoss::Way::kLateEndpoints] = during.requests;
    for (const LoadRequest& request : requests_) {
      if (!request.error || !is_judged(request)) continue;
      const std::string pattern = error_pattern(*request.error);
      if (calm_.explains(pattern, during) || recent.explains(pattern, during)) {
        ++all.as_usual;
        continue;
      }
      all.lost.push_back({.sent = request.sent - change.asked,
                          .ended = request.ended - change.asked,
                          .error = *request.error,
                          .row = request.row});
    }
  }

  void add_service_requests(const FaultRecord& change, const ChangeFacts& measured, Duration until,
                            ChangeRequests& all) const {
    using Way = ChangeLoss::Way;
    all.sent[Way::kNewConnection] = static_cast<std::size_t>(measured.sent_new);
    all.sent[Way::kKeptConnection] = static_cast<std::size_t>(measured.sent_kept);
    ErrorCounts before{static_cast<std::size_t>(measured.sent_before), {}};
    ErrorCounts during{static_cast<std::size_t>(measured.sent_new + measured.sent_kept), {}};
    std::vector<ChangeLoss> failed;
    for (const ServiceLoss& each : measured.losses) {
      const ChangeLoss loss{each.kept ? Way::kKeptConnection : Way::kNewConnection,
                            milliseconds(each.sent_ms),
                            milliseconds(each.ended_ms),
                            static_cast<std::size_t>(each.count),
                            each.error,
                            each.cut};
      // Those of the baseline's beginning may have hung until now.
      const bool is_baseline = each.ended_ms < measured.from_ms || each.sent_ms < measured.from_ms - 500;
      (is_baseline ? before : during).by_pattern[error_pattern(loss.error)] += loss.count;
      if (!is_baseline && change.asked + loss.sent <= until &&
          !meets_other_fault(change.asked + loss.sent, change.asked + loss.ended))
        failed.push_back(loss);
    }
    for (const ChangeLoss& loss : failed) {
      const std::string pattern = error_pattern(loss.error);
      if (before.explains(pattern, during) || calm_.explains(pattern, during)) {
        all.as_usual += loss.count;
      } else {
        all.lost.push_back(loss);
      }
    }
  }

  [[nodiscard]] ChangeRequests requests_of(const FaultRecord& change, const ChangeCauses& causes,
                                           Duration until) const {
    // A controller that is stalled learns of a removal even later than the load is meant to.
    constexpr Duration kStallReach = seconds(2);
    ChangeRequests all;
    add_own_requests(change, change.asked + milliseconds(causes.measured().from_ms), until, all);
    add_service_requests(change, causes.measured(), until, all);
    std::erase_if(all.lost, [&](const ChangeLoss& loss) {
      // A slow machine may make any request time out. It does not refuse those that a setting dooms.
      const bool is_slow = loss.ended - loss.sent >= facts_.plan.client.operation_timeout / 2;
      if (!stalls_.disturb(change.asked + loss.sent - kStallReach, change.asked + loss.ended) ||
          (!is_slow && causes.of_loss(loss, /*outlasts=*/false).is_certain))
        return false;
      all.in_stall += loss.count;
      return true;
    });
    std::ranges::stable_sort(all.lost, {}, &ChangeLoss::ended);
    return all;
  }

  void judge_requests(const FaultRecord& change, const ChangeCauses& causes, Duration until,
                      const std::string& what) {
    const ChangeRequests requests = requests_of(change, causes, until);
    const auto leave_out = [&](std::size_t count, std::string_view why) {
      if (count == 0) return;
      decision_.unchecked.push_back({"change-requests", fmt::format("{} that failed during {}, because {}",
                                                                    plural(count, "request"), what, why)});
    };
    leave_out(requests.as_usual, "some also do without it");
    if (!requests.lost.empty()) {
      leave_out(requests.in_stall, "Ordeal itself was stalled");
      return accuse(change, causes, what, requests);
    }
    if (requests.in_stall > 0) return excuse(change, "requests failed during " + what);
    if (requests.sent.at(ChangeLoss::Way::kLateEndpoints) == 0)
      return decision_.unchecked.push_back(
          {"change-requests", "the requests during " + what + ", because all met another fault"});
    if (requests.as_usual == 0) ++lossless_;
  }

  /// Whether the plan's load still failed when the change was over.
  [[nodiscard]] bool outlasts(Duration end) const {
    return std::ranges::any_of(requests_, [&](const LoadRequest& request) {
      return request.error && request.sent > end + seconds(1) && request.sent < end + seconds(3) &&
             !meets_other_fault(request.sent, request.ended);
    });
  }

  void accuse(const FaultRecord& change, const ChangeCauses& causes, const std::string& what,
              const ChangeRequests& requests) {
    constexpr std::size_t kRequestsShownMax = 5;
    Witness witness;
    witness.anomaly = "requests-dropped";
    witness.summary = fmt::format("{} at {:.1f}s {}", what, change.asked.seconds(), loss_words(requests));
    std::set<std::string> patterns;
    std::vector<std::string> hints;
    for (const ChangeLoss& loss : requests.lost) {
      if (loss.row && witness.stuck.size() < kRequestsShownMax)
        witness.stuck.push_back({loss.row->invoke, loss.row->complete, "it ended with: " + loss.error});
      // A later loss of one kind may only happen to meet another fact.
      if (!patterns.insert(error_pattern(loss.error)).second) continue;
      const LossCause cause = causes.of_loss(loss, outlasts(end_of(change, causes)));
      if ((patterns.size() == 1 || cause.is_certain) && std::ranges::count(hints, cause.hint) == 0)
        hints.push_back(cause.hint);
    }
    if (witness.stuck.empty()) {
      // The history lacks the requests through the Services.
      witness.stuck = {beginning_of(change)};
      witness.stuck.front().text += fmt::format(", and lost the first at {:.1f}s",
                                                (change.asked + requests.lost.front().ended).seconds());
    }
    // The plan's `expect.lossless` overrides the key.
    const bool can_relax =
        !facts_.plan.expect_lossless && change.change->lossless && change.change->single_replica;
    add_explained(std::move(witness), causes.facts_beside(requests.lost), std::move(hints), finding_,
                  can_relax ? kSingleReplicaAdvice : "");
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
  add_explained(std::move(witness), {}, {hint}, finding);
}

std::string uncounted_losses(const RoundFacts& facts, const FaultRecord& change) {
  Decision unused;
  return change.change && change.began ? ChangeJudge(facts, unused).uncounted_losses(change) : "";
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
