#include "controller/verdict/release/change_losses.h"

#include "checkers/final_reads.h"
#include "common/op_errors.h"
#include "controller/run/commands/same_error.h"
#include "controller/timeline/events.h"

#include <algorithm>

namespace ordeal::verdict {

bool ChangeLosses::ErrorCounts::explains(const std::string& pattern, const ErrorCounts& later) const {
  // Errors come in bursts, so the margin is wide.
  constexpr std::size_t kMargin = 5;
  const auto own = by_pattern.find(pattern);
  // This compares the two rates without a division.
  return own != by_pattern.end() &&
         later.by_pattern.at(pattern) * requests <= kMargin * (own->second + 2) * later.requests;
}

template <class Fits>
ChangeLosses::ErrorCounts ChangeLosses::count_errors(const Fits& fits) const {
  ErrorCounts counts;
  for (const Request& request : requests_) {
    if (!fits(request)) continue;
    ++counts.requests;
    if (request.error) ++counts.by_pattern[error_pattern(*request.error)];
  }
  return counts;
}

ChangeLosses::ChangeLosses(const RoundFacts& facts, const StallTimes& stalls)
    : facts_(facts),
      stalls_(stalls),
      end_(report::last_time(facts.history)),
      requests_(requests_of(facts)),
      fault_free_(count_errors([this](const Request& request) { return is_fault_free(request); })) {}

std::vector<ChangeLosses::Request> ChangeLosses::requests_of(const RoundFacts& facts) {
  const HistoryTable& history = facts.history;
  std::vector<Request> requests;
  for (const OperationRow& row : facts.operations) {
    if (history.process(row.invoke) == kNemesisProcess || !row.completed() ||
        is_marked_examiner(history, row.invoke))
      continue;
    const Op end = history.op(row.complete);
    // These errors come from Ordeal's side, and say nothing about the release.
    if (end.error.starts_with(kErrorClientProgram) || end.error.starts_with(kErrorRunEnded)) continue;
    requests.push_back({row, history.time(row.invoke), end.time,
                        is_answer(end) || is_redirect(end) ? std::nullopt : std::optional(end.error)});
  }
  return requests;
}

/// A standing fault begins before the load, and so is part of the baseline.
bool ChangeLosses::disturbs_load(const FaultRecord& fault) const {
  const report::PhaseSpan* load = load_phase(facts_.info);
  return !fault.skipped && !fault.declined && (load == nullptr || fault.asked >= load->from);
}

bool ChangeLosses::meets_other_fault(const FaultRecord& change, Duration from, Duration to) const {
  return std::ranges::any_of(facts_.faults, [&](const FaultRecord& other) {
    // Another change that must lose nothing is not an excuse.
    const bool is_lossless = other.change && other.change->lossless;
    return !is_lossless && other.id != change.id && disturbs_load(other) && other.asked < to &&
           other.to(end_) > from;
  });
}

/// Whether the request met no fault, and no recovery from one.
bool ChangeLosses::is_fault_free(const Request& request) const {
  // A fault may still cause errors for this long after its heal.
  constexpr Duration kAftermath = seconds(10);
  const auto is_during = [&](const FaultRecord& fault) {
    return disturbs_load(fault) && request.ended >= fault.asked &&
           request.sent <= fault.to(end_) + kAftermath;
  };
  const auto is_in_recovery = [&](const RoundSpan& round) {
    return round.healed && request.ended >= *round.healed && request.sent <= round.recovered.value_or(end_);
  };
  return std::ranges::none_of(facts_.faults, is_during) &&
         std::ranges::none_of(facts_.info.rounds, is_in_recovery);
}

/// Adds the requests of the plan's load, which the history has.
void ChangeLosses::add_own_requests(const FaultRecord& change, Duration from, Duration until,
                                    ChangeRequests& all) const {
  // A request that has hung since long before the change was lost to something else.
  const auto is_judged = [&](const Request& request) {
    return request.sent >= from - seconds(1) && request.ended >= from && request.sent <= until &&
           !meets_other_fault(change, request.sent, request.ended);
  };
  const ErrorCounts during = count_errors(is_judged);
  // The last second before the change is a baseline too, because an earlier fault may still cause errors.
  const ErrorCounts recent = count_errors(
      [&](const Request& request) { return request.sent >= from - seconds(1) && request.ended < from; });
  all.sent[ChangeLoss::Way::kLateEndpoints] = during.requests;
  for (const Request& request : requests_) {
    if (!request.error || !is_judged(request)) continue;
    const std::string pattern = error_pattern(*request.error);
    if (fault_free_.explains(pattern, during) || recent.explains(pattern, during)) {
      ++all.as_usual;
      continue;
    }
    all.lost.push_back({.sent = request.sent - change.asked,
                        .ended = request.ended - change.asked,
                        .error = *request.error,
                        .row = request.row});
  }
}

/// Adds the requests through the Services. The environment has counted them, and listed those that failed.
void ChangeLosses::add_service_requests(const FaultRecord& change, const ChangeFacts& measured,
                                        Duration until, ChangeRequests& all) const {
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
    // A request that was sent early in the baseline belongs to it, even if it has hung until the change.
    const bool is_baseline = each.ended_ms < measured.from_ms || each.sent_ms < measured.from_ms - 500;
    ErrorCounts& period = is_baseline ? before : during;
    period.by_pattern[error_pattern(loss.error)] += loss.count;
    if (!is_baseline && change.asked + loss.sent <= until &&
        !meets_other_fault(change, change.asked + loss.sent, change.asked + loss.ended))
      failed.push_back(loss);
  }
  for (const ChangeLoss& loss : failed) {
    const std::string pattern = error_pattern(loss.error);
    if (before.explains(pattern, during) || fault_free_.explains(pattern, during)) {
      all.as_usual += loss.count;
    } else {
      all.lost.push_back(loss);
    }
  }
}

bool ChangeLosses::is_due_to_stall(const FaultRecord& change, const ChangeCauses& causes,
                                   const ChangeLoss& loss) const {
  // A stalled controller learns too late that a pod is gone, so a stall shortly before the request counts
  // too.
  constexpr Duration kStallReach = seconds(2);
  if (!stalls_.disturb(change.asked + loss.sent - kStallReach, change.asked + loss.ended)) return false;
  // A slow machine may make any request time out. But it does not explain one that failed fast, for a cause
  // that any machine would have.
  const bool is_slow = loss.ended - loss.sent >= facts_.plan.client.operation_timeout / 2;
  return is_slow || !causes.of_loss(loss, /*outlasts=*/false).is_certain;
}

ChangeRequests ChangeLosses::during(const FaultRecord& change, const ChangeCauses& causes,
                                    Duration until) const {
  ChangeRequests all;
  add_own_requests(change, change.asked + milliseconds(causes.measured().from_ms), until, all);
  add_service_requests(change, causes.measured(), until, all);
  for (ChangeLoss& loss : std::exchange(all.lost, {})) {
    if (is_due_to_stall(change, causes, loss)) {
      all.in_stall += loss.count;
    } else {
      all.lost.push_back(std::move(loss));
    }
  }
  std::ranges::stable_sort(all.lost, {}, &ChangeLoss::ended);
  return all;
}

bool ChangeLosses::outlasts(const FaultRecord& change, Duration end) const {
  return std::ranges::any_of(requests_, [&](const Request& request) {
    return request.error && request.sent > end + seconds(1) && request.sent < end + seconds(3) &&
           !meets_other_fault(change, request.sent, request.ended);
  });
}

}  // namespace ordeal::verdict
