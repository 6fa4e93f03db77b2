#include "checkers/final_reads.h"
#include "checkers/simple/service.h"
#include "checkers/simple/stall_times.h"
#include "common/duration.h"
#include "common/user_text.h"
#include "controller/plan/limit_rules.h"
#include "controller/timeline/events.h"
#include "controller/timeline/wording.h"
#include "controller/verdict/limits/limits.h"
#include "controller/verdict/limits/metric_samples.h"

#include <fmt/format.h>

#include <cmath>

namespace ordeal::verdict {
namespace {

/// A round whose fault took effect. It ends with the load at the latest, because an idle system has no
/// errors.
struct LimitRound {
  report::RoundResult result;
  Duration proven_from;
  Duration proven_to;
  Duration end;
};

std::vector<LimitRound> limit_rounds(const RoundFacts& facts) {
  const Duration last = report::last_time(facts.history);
  const report::PhaseSpan* load = load_phase(facts.info);
  std::vector<LimitRound> rounds;
  for (const report::RoundResult& result : judge_rounds(facts, Decision())) {
    LimitRound round{result, last, Duration(), std::min(result.ended, load != nullptr ? load->to : last)};
    for (const FaultRecord& fault : facts.faults) {
      if (!fault.began || fault.asked < result.began || fault.asked >= result.ended) continue;
      round.proven_from = std::min(round.proven_from, fault.proven_from());
      round.proven_to = std::max(round.proven_to, fault.proven_to(last));
    }
    if (round.proven_to > Duration()) rounds.push_back(std::move(round));
  }
  return rounds;
}

void conclude_check(LimitCheck& check, LimitOutcome outcome, std::string why) {
  check.outcome = outcome;
  check.why = std::move(why);
}

/// For a check that has found nothing, but needs the load to go on for `rest` after the heal.
void require_rest(const LimitRound& round, Duration rest, LimitCheck& check) {
  if (check.outcome != LimitOutcome::kHeld || round.result.healed + rest <= round.end) return;
  conclude_check(check, LimitOutcome::kUnchecked,
                 fmt::format("needs {} of load without a fault after the heal. Raise the time between "
                             "faults, or time_limit",
                             print_duration(rest)));
}

struct TimedRequest {
  Duration began;  ///< as planned, in an open loop
  Duration ended;
  bool has_timed_out = false;  ///< then `ended` is at least just beyond the limit

  [[nodiscard]] Duration length() const { return ended - began; }
};

/// An attempt, or the server, may give up long before the operation's own time is over.
bool names_timeout(std::string_view error) {
  const std::string text = ascii_lower(error);
  return text.contains("timeout") || text.contains("timed out");
}

/// In the order of their start. A quick refusal is left out, or a system that is down would look fast.
std::vector<TimedRequest> timed_requests(const RoundFacts& facts, Duration limit) {
  const HistoryTable& history = facts.history;
  const report::PhaseSpan* load = load_phase(facts.info);
  std::vector<TimedRequest> requests;
  for (const OperationRow& row : facts.operations) {
    const Duration sent = history.time(row.invoke);
    if (is_marked_examiner(history, row.invoke) ||
        (load != nullptr && (sent < load->from || sent > load->to)))
      continue;
    TimedRequest request{history.op(row.invoke).intended.value_or(sent),
                         row.completed() ? history.time(row.complete) : report::last_time(history)};
    const bool is_answered = row.completed() && is_served(history, row.complete);
    // A client that gives up before the limit must not hide a slow answer.
    request.has_timed_out =
        !is_answered && (request.ended - sent >= facts.plan.client.operation_timeout ||
                         (row.completed() && names_timeout(history.op(row.complete).error)));
    if (request.has_timed_out)
      request.ended = std::max(request.ended, request.began + limit + nanoseconds(1));
    if (is_answered || request.length() > limit) requests.push_back(request);
  }
  std::ranges::stable_sort(requests, {}, &TimedRequest::began);
  return requests;
}

/// By the nearest rank. Requires: there is a length.
Duration percentile_of(std::vector<Duration> lengths, std::uint32_t share) {
  const auto rank = lengths.begin() + ((std::ssize(lengths) * share + 999) / 1000 - 1);
  std::ranges::nth_element(lengths, rank);
  return *rank;
}

/// By the median, because a single slow request, as at the start of the load, must not excuse a round.
bool was_slow_before(const std::vector<TimedRequest>& requests, const LatencyLimit& limit, Duration time) {
  std::vector<Duration> lengths;
  for (const TimedRequest& request : requests) {
    if (time - kLimitWatchMin <= request.ended && request.ended < time) lengths.push_back(request.length());
  }
  return !lengths.empty() && percentile_of(lengths, std::min(limit.share, 500U)) > limit.max;
}

LimitCheck check_latency(const RoundFacts& facts, const LatencyLimit& limit, const LimitRound& round,
                         const std::vector<TimedRequest>& requests, const StallTimes& stalls) {
  const Duration settle = settle_time(facts.plan);
  LimitCheck check{round.result, limit.is_after ? round.result.healed + settle : round.proven_from,
                   limit.is_after ? round.end : std::min(round.proven_to, round.end)};
  std::vector<Duration> all;
  std::vector<Duration> undisturbed;
  std::size_t timeouts = 0;
  std::optional<Duration> first_slow;
  for (const TimedRequest& request : requests) {
    if (request.began > check.to) break;
    // After a heal, the next fault may hold up the last requests. Only their wait until then counts.
    const Duration length =
        limit.is_after ? std::min(request.ended, check.to) - request.began : request.length();
    if (limit.is_after ? request.began < check.from || (request.ended > check.to && length <= limit.max)
                       : request.ended < check.from || request.began + limit.max < round.result.began)
      continue;
    all.push_back(length);
    if (request.has_timed_out) ++timeouts;
    if (length > limit.max && !first_slow) first_slow = request.began + limit.max;
    if (!stalls.disturb(request.began, request.ended)) undisturbed.push_back(length);
  }
  if (limit.is_after) require_rest(round, settle + kLimitWatchMin, check);
  if (check.outcome != LimitOutcome::kHeld) return check;
  if (all.empty()) {
    conclude_check(check, LimitOutcome::kUnchecked, "is unknown, because no request was served");
    return check;
  }
  const Duration measured = percentile_of(all, limit.share);
  check.why = fmt::format("was {} over {}", report::length_words(measured), plural(all.size(), "request"));
  if (measured <= limit.max) return check;
  const bool is_proven = !undisturbed.empty() && percentile_of(undisturbed, limit.share) > limit.max;
  // Nobody knows how long a request would have taken that timed out.
  const bool is_unknown = timeouts > 0 && measured == limit.max + nanoseconds(1);
  conclude_check(check, is_proven ? LimitOutcome::kBroken : LimitOutcome::kStalled,
                 is_unknown ? fmt::format("was above the limit of {}, because {} of {} timed out",
                                          print_duration(limit.max), timeouts, plural(all.size(), "request"))
                            : fmt::format("{}, above the limit of {}", check.why, print_duration(limit.max)));
  const Duration shown = std::max(std::min(first_slow.value_or(check.from), check.to - milliseconds(1)),
                                  check.from + milliseconds(1));
  check.cause = {shown, shown};
  if (was_slow_before(requests, limit, round.result.began))
    conclude_check(check, LimitOutcome::kUndecided, check.why + ", as it already was before the fault");
  return check;
}

MeasuredLimit measure_latency(const RoundFacts& facts, const LatencyLimit& limit,
                              const std::vector<LimitRound>& rounds) {
  constexpr std::int64_t kSlicesMax = 300;
  MeasuredLimit measured{kLatencyChecker, percentile_name(limit) + " latency", limit.is_after, std::nullopt,
                         limit.max.seconds() * 1000};
  const std::vector<TimedRequest> requests = timed_requests(facts, limit.max);
  const StallTimes stalls(facts.history);
  for (const LimitRound& round : rounds)
    measured.checks.push_back(check_latency(facts, limit, round, requests, stalls));
  const Duration slice = std::max(milliseconds(500), report::last_time(facts.history) / kSlicesMax);
  std::map<std::int64_t, std::vector<Duration>> slices;
  for (const TimedRequest& each : requests) slices[each.began.ns() / slice.ns()].push_back(each.length());
  for (const auto& [index, lengths] : slices) {
    const double length_ms = percentile_of(lengths, limit.share).seconds() * 1000;
    measured.points.push_back({slice * index + slice / 2, length_ms, length_ms});
  }
  measured.gap_max = slice;
  return measured;
}

std::string breach_text(const MetricLimit& limit, const MetricSample& sample, double value) {
  const bool is_above = limit.max && value > *limit.max;
  return fmt::format("was {}{} at {:.1f}s, {} the limit of {}",
                     std::abs(value) < kMetricInfinity ? fmt::format("{:.6g}", value)
                                                       : std::string(is_above ? "+Inf" : "-Inf"),
                     sample.series.empty() ? "" : " for " + terminal_text(sample.series),
                     sample.time.seconds(), is_above ? "above" : "below",
                     is_above ? limit.max.value_or(0) : limit.min.value_or(0));
}

/// Why the samples cannot show that the limit held throughout the check. Empty: they can.
std::string missing_data(const LimitCheck& check, const std::vector<MetricSample>& samples,
                         Duration gap_max) {
  // Only a sample from the end of the check can show what happened last.
  const Duration end = check.to - kMetricSampleEvery * 3 / 2;
  std::optional<Duration> seen;
  for (auto sample = std::ranges::lower_bound(samples, check.from, {}, &MetricSample::time);
       sample != samples.end() && sample->time <= seen.value_or(check.from) + gap_max; ++sample) {
    if (sample->time > check.to && seen >= end) break;
    if (!sample->problem.empty())
      return fmt::format("has no data at {:.1f}s: {}", sample->time.seconds(),
                         terminal_text(sample->problem, 300));
    seen = sample->time;
  }
  return seen >= end ? ""
                     : fmt::format("has no data after {:.1f}s: Prometheus did not answer in time",
                                   seen.value_or(check.from).seconds());
}

/// Only a breach that begins after the fault does can be its effect.
void find_breach(const MetricLimit& limit, const std::vector<MetricSample>& samples, Duration delay,
                 LimitCheck& check) {
  bool is_old = false;
  for (const MetricSample& sample : samples) {
    if (sample.time > check.to) return;
    const std::optional<double> value = breach_of(limit, sample);
    if (value ? sample.time < check.round.began : sample.problem.empty()) is_old = value.has_value();
    if (!value || sample.time < check.from) continue;
    if (sample.time + sample.took > check.to) {
      conclude_check(check, LimitOutcome::kUndecided,
                     breach_text(limit, sample, *value) + ", but Prometheus answered only after this round");
      return;
    }
    if (!is_old) {
      conclude_check(check, LimitOutcome::kBroken, breach_text(limit, sample, *value));
      check.cause = {sample.time - delay, sample.time + sample.took};
      return;
    }
    conclude_check(check, LimitOutcome::kUndecided,
                   breach_text(limit, sample, *value) + ", as it already was before the fault");
  }
}

MeasuredLimit measure_metric(const Plan& plan, const MetricLimit& limit,
                             const std::vector<LimitRound>& rounds,
                             const std::vector<MetricSample>& samples) {
  MeasuredLimit measured{
      kMetricsChecker,
      fmt::format("the metric '{}'", terminal_text(limit.name.empty() ? limit.query : limit.name)),
      limit.is_after, limit.min, limit.max};
  measured.gap_max = std::max(kMetricSampleEvery * 3, plan.expect_limits.lag / 2);
  const Duration delay = metrics_delay(plan);
  for (const LimitRound& round : rounds) {
    const Duration healed = round.result.healed;
    LimitCheck& check = measured.checks.emplace_back(
        round.result, limit.is_after ? healed + settle_time(plan) + delay : round.result.began,
        limit.is_after ? round.end : std::min(healed + delay, round.end));
    check.why = "stayed within its limits";
    find_breach(limit, samples, delay, check);
    if (check.outcome == LimitOutcome::kHeld && check.from + kMetricSampleEvery < check.to) {
      if (std::string missing = missing_data(check, samples, measured.gap_max); !missing.empty())
        conclude_check(check, LimitOutcome::kUndecided, std::move(missing));
    }
    require_rest(round, limit.is_after ? rest_for_limits(plan) : delay, check);
  }
  for (const MetricSample& sample : samples) {
    if (sample.low && sample.high) measured.points.push_back({sample.time, *sample.low, *sample.high});
  }
  return measured;
}

}  // namespace

std::vector<MeasuredLimit> measure_limits(const RoundFacts& facts) {
  const LimitsPlan& limits = facts.plan.expect_limits;
  if (limits.latency.empty() && limits.metrics.empty()) return {};
  const std::vector<LimitRound> rounds = limit_rounds(facts);
  const auto samples = samples_of(facts.history, limits.metrics.size());
  std::vector<MeasuredLimit> all;
  all.reserve(limits.latency.size() + limits.metrics.size());
  for (const LatencyLimit& limit : limits.latency) all.push_back(measure_latency(facts, limit, rounds));
  for (std::size_t i = 0; i < limits.metrics.size(); ++i)
    all.push_back(measure_metric(facts.plan, limits.metrics[i], rounds, samples[i]));
  return all;
}

std::vector<MeasuredLimit> measure_limits(const std::string& plan_text, const HistoryTable& history,
                                          const report::RunInfo& info) {
  const Result<Plan> plan = parse_plan(plan_text, "");
  if (!plan.ok() || plan->expect_limits == LimitsPlan()) return {};
  return measure_limits({*plan, history, info});
}

}  // namespace ordeal::verdict
