#include "controller/run/examiner/served_share.h"

#include "checkers/detail_members.h"
#include "controller/plan/system_kind.h"

#include <cmath>

namespace ordeal {
namespace {

/// The streak that settles a trend without a relapse. Each relapse doubles it, or a node that fails one
/// request in ten would get there by luck.
constexpr std::int64_t kStreakMin = 8;
constexpr std::int64_t kStreakMax = 48;
constexpr std::int64_t kRelapsesMin = 3;
/// Then the node has stopped serving altogether, as a former leader may.
constexpr std::int64_t kRefusalsInARowMax = 40;
/// For a slow system that has refused nothing.
constexpr Duration kShareTimeMax = seconds(2);

/// `z`: standard deviations above the measured share of refusals.
double refusal_bound(const ServedCount& count, double z) {
  const auto all = static_cast<double>(count.all());
  const auto refused = static_cast<double>(count.refused);
  return (refused + z * z / 2 + z * std::sqrt(refused * (all - refused) / all + z * z / 4)) / (all + z * z);
}

/// A system with refusals in its baseline need not outdo its usual streak.
std::int64_t streak_needed(std::int64_t relapses, const ServedCount& before) {
  const std::int64_t usual = before.refused == 0 ? kStreakMax : before.served / before.refused;
  return std::min({kStreakMin << std::min<std::int64_t>(relapses, 3), usual, kStreakMax});
}

}  // namespace

bool refuses_more(const ServedCount& before, const ServedCount& after, double usual_deviations) {
  return before.all() > 0 && after.all() > 0 &&
         refusal_bound(after, -3) > refusal_bound(before, usual_deviations);
}

bool refuses_clearly_more(const ServedCount& before, const ServedCount& after) {
  // A long baseline must not make a control of every rare error.
  constexpr double kShareMin = 0.01;
  return refuses_more(before, after, /*usual_deviations=*/1) && refusal_bound(after, -3) > kShareMin;
}

std::pair<ServedCount, ServedCount> counts_of_share_probe(const Value& probe) {
  return {{detail_number(probe, "served_before"), detail_number(probe, "refused_before")},
          {detail_number(probe, "served"), detail_number(probe, "refused")}};
}

void ServedShare::fault_active(MonotonicTime now) {
  last_fault_ = now;
  trends_.clear();
  has_failed_ = is_doubtful_ = false;
  stop();
}

void ServedShare::completed(const Op& invoke, const Op& completion, MonotonicTime sent, MonotonicTime now) {
  if (!last_fault_ || sent <= *last_fault_ || completion.error.starts_with(kErrorClientProgram) ||
      completion.error == "disk_full")
    return;
  const NodeService service{kind_of(invoke), invoke.node};
  const bool only_probes = has_own_workload(plan_) || nodes_.stands_apart(invoke.node);
  if (baseline_.steady(service) == nullptr || (only_probes && service.first != kind_of(workload_.probe())))
    return;
  // A node that refuses every change can still give a mismatch.
  if (completion.type != OpType::kOk && !trends_.contains(service)) return;
  Trend& trend = trends_[service];
  if (asks_alone(sent)) trend.alone.add(completion);
  trend.succeeded_alone = trend.succeeded_alone || (asks_alone(sent) && completion.type == OpType::kOk);
  if (is_answer(completion)) {
    latency_ = now - sent;
    trend.refusals_in_a_row = 0;
    trend.is_settled = ++trend.streak >= streak_needed(trend.relapses, *baseline_.steady(service));
  } else {
    trend.relapses += trend.refusals_in_a_row++ == 0 ? 1 : 0;
    trend.streak = 0;
    trend.is_settled = false;
    trend.was_fast = now - sent < kSlowRefusal;
    trend.last_refused = sent;
    trend.error = completion.error;
  }
  if (is_redirect(completion) ||
      (trend.refusals_in_a_row > kRefusalsInARowMax && trend.relapses < kRelapsesMin))
    trends_.erase(service);
}

bool ServedShare::run_due(Now now, RunOutput& output) {
  const MonotonicTime at = now.monotonic;
  const auto is_excused = [&](const auto& each) { return nodes_.is_excused(each.first); };
  if (is_doubtful_ || workload_.follows_clients() || !examiner_watches_load(plan_)) {
    stop();
    return true;
  }
  if (std::ranges::any_of(nodes_.all(), is_excused)) {
    if (!trends_.empty())
      tally_.leave_unchecked(
          "served-share",
          "whether the same share of requests is served again, because a fault may have removed a node");
    stop();
    return true;
  }
  if (!began_) {
    began_ = at;
    for (auto& [service, trend] : trends_) trend.alone = {};
  }
  // The worst first, and only that one, so that it gets enough requests.
  const auto rank = [](const auto& each) { return each.second.is_settled ? -1 : each.second.relapses; };
  const auto worst = std::ranges::max_element(trends_, {}, rank);
  if (worst == trends_.end() || rank(*worst) < (at > *began_ + kShareTimeMax ? 1 : 0)) {
    // A request that hangs is a refusal, but only at its timeout.
    if (clients_.count_open(asked_) > 0 && at <= last_sent_ + examiner_timeout(plan_) + seconds(1))
      return false;
    stop();
    return true;
  }
  const auto& [service, trend] = *worst;
  if (trend.relapses > 0 && nodes_.starting_until(at)) began_ = at;
  // Only a refusal after the limit shows that the recovery did not just come late.
  const bool is_late = trend.last_refused > *began_ + plan_.expect_recovery;
  has_failed_ = is_late && trend.succeeded_alone && refuses_more(*baseline_.steady(service), trend.alone);
  if (has_failed_ || at > *began_ + plan_.expect_recovery * 2 + examiner_timeout(plan_) * 2) {
    is_doubtful_ = has_failed_ || (is_late && trend.succeeded_alone && refuses_many(trend.alone));
    if (is_late) record(service, trend, at, output);
    trends_.clear();
    stop();
    return true;
  }
  ask(service, trend, now, output);
  return false;
}

void ServedShare::ask(const NodeService& service, const Trend& trend, Now now, RunOutput& output) {
  const Duration waited = now.monotonic - last_sent_;
  // No faster than the load, which a rate limit has let pass.
  if (trend.relapses > 0 && plan_.load.rate > 0 &&
      waited < seconds(std::ssize(nodes_.entries())) / plan_.load.rate)
    return;
  // Requests that hang must not leave too few answers to decide by.
  const bool awaits_latest =
      clients_.count_open(asked_) > open_before_ && waited < std::max(milliseconds(250), latency_ * 4);
  if (awaits_latest || clients_.count_open(service.second) >= ExaminerClients::kPerNodeMax) return;
  asked_ = service.second;
  open_before_ = clients_.count_open(asked_);
  last_sent_ = now.monotonic;
  // Many of one kind could cause their own refusal, as enqueues do in a bounded queue.
  clients_.send(request_like_load(trend.relapses > 0 ? "" : service.first, asked_, rng_), now, output);
}

void ServedShare::record(const NodeService& service, const Trend& trend, MonotonicTime now,
                         RunOutput& output) {
  const ServedCount& before = *baseline_.steady(service);
  Op line = make_op(kNemesisProcess, kShareProbe, {},
                    Value::Map{{"f", service.first},
                               {"node", node_name(service.second)},
                               {"served", trend.succeeded_alone ? trend.alone.served : 0},
                               {"refused", trend.alone.refused},
                               {"served_before", before.served},
                               {"refused_before", before.refused}});
  if (trend.was_fast) set_detail(line.value, "fast", true);
  line.error = trend.error;
  recorder_.append(std::move(line), now, output);
}

}  // namespace ordeal
