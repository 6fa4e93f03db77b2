#include "controller/verdict/release/steady_users.h"

#include "checkers/final_reads.h"
#include "checkers/simple/service.h"
#include "common/op_errors.h"
#include "controller/timeline/events.h"

#include <algorithm>
#include <numeric>
#include <utility>

namespace ordeal::verdict {
namespace {

constexpr std::int64_t kCurveMoments = 200;

}  // namespace

SteadyUsers::SteadyUsers(const RoundFacts& facts) : end_(report::last_time(facts.history)) {
  if (facts.faults.empty()) return;
  const HistoryTable& history = facts.history;
  std::map<NodeId, std::pair<double, double>> baseline;  // served and refused
  for (const OperationRow& row : facts.operations) {
    Request request{history.time(row.invoke), row.completed() ? history.time(row.complete) : end_,
                    history.f(row.invoke)};
    request.is_served = row.completed() && is_served(history, row.complete);
    request.is_redirected = row.completed() && !request.is_served && is_redirect(history.op(row.complete));
    request.is_of_load = !is_marked_examiner(history, row.invoke);
    nodes_[history.node(row.invoke)].push_back(request);
    if (request.is_of_load) ++kinds_[request.kind];
    if (request.ended >= facts.faults.front().asked) continue;
    auto& [served, refused] = baseline[history.node(row.invoke)];
    ++(request.is_served ? served : refused);
  }
  double requests = 0;
  for (const auto& [node, counts] : baseline) {
    has_standbys_ = has_standbys_ || counts.first == 0;
    if (counts.first == 0) continue;
    requests += counts.first + counts.second;
    usual_refusals_ += counts.second;
  }
  usual_refusals_ /= std::max(requests, 1.0);
}

SteadyUsers::Curve SteadyUsers::curve_of_kind(std::span<const Request> requests, Duration from, Duration to) {
  std::vector<Duration> gaps;
  for (std::size_t i = 1; i < requests.size(); ++i) gaps.push_back(requests[i].began - requests[i - 1].began);
  std::ranges::sort(gaps);
  const Duration usual_gap = gaps.empty() ? Duration() : gaps[gaps.size() / 2];
  Curve curve;
  std::size_t latest = 0;
  std::size_t oldest_open = 0;
  for (std::int64_t moment = 0; moment < kCurveMoments; ++moment) {
    const Duration now = from + (to - from) * moment / kCurveMoments;
    while (latest + 1 < requests.size() && requests[latest + 1].began <= now) ++latest;
    while (oldest_open < latest && requests[oldest_open].ended <= now) ++oldest_open;
    // A long gap always follows the request that took the last free client, also if only a few hang.
    const std::size_t first = now > requests[latest].began + usual_gap * 2 ? oldest_open : latest;
    const std::span<const Request> sample = requests.subspan(first, latest + 1 - first);
    curve.push_back(static_cast<double>(std::ranges::count(sample, true, &Request::is_served)) /
                    static_cast<double>(sample.size()));
  }
  return curve;
}

SteadyUsers::Curve SteadyUsers::curve_of_node(const std::vector<Request>& requests,
                                              const FaultRecord& fault) const {
  const Duration from = fault.proven_from();
  const Duration to = fault.proven_to(end_);
  // A request that began just before the heal has had no chance to end.
  const Duration had_time = to - std::min(seconds(1), (to - from) / 2);
  std::map<OpName, std::vector<Request>> by_kind;
  for (auto each = std::ranges::lower_bound(requests, fault.from() - seconds(1), {}, &Request::began);
       each != requests.end() && each->began <= to; ++each) {
    Request request = *each;
    const bool is_open = request.ended > to;
    request.is_served = request.is_served && !is_open;
    // One that began before the fault shows something only if the fault has caught it.
    const bool is_early = request.began < from && (request.is_served || request.ended < from);
    if (request.is_of_load && !is_early && !(is_open && request.began > had_time))
      by_kind[request.kind].push_back(request);
  }
  double weights = 0;
  for (const auto& [kind, those] : by_kind) weights += kinds_.at(kind);
  Curve curve(by_kind.empty() ? 0 : kCurveMoments);
  for (const auto& [kind, those] : by_kind) {
    const Curve part = curve_of_kind(those, from, to);
    for (std::size_t i = 0; i < curve.size(); ++i) curve[i] += part[i] * kinds_.at(kind) / weights;
  }
  return curve;
}

std::optional<double> SteadyUsers::share_served(const FaultRecord& fault) const {
  if (!fault.began) return std::nullopt;
  Curve sum(kCurveMoments);
  int nodes = 0;
  int unasked = 0;  // although they take load, and the fault has spared them
  bool only_targets_were_asked = true;
  for (const auto& [node, requests] : nodes_) {
    const Curve curve = curve_of_node(requests, fault);
    nodes += curve.empty() ? 0 : 1;
    if (std::ranges::count(fault.nodes, node) == 0) {
      only_targets_were_asked = only_targets_were_asked && curve.empty();
      unasked += curve.empty() && std::ranges::any_of(requests, &Request::is_of_load) ? 1 : 0;
    }
    for (std::size_t i = 0; i < curve.size(); ++i)
      sum[i] = has_standbys_ ? std::max(sum[i], curve[i]) : sum[i] + curve[i];
  }
  if (nodes == 0) return std::nullopt;
  const double served = std::accumulate(sum.begin(), sum.end(), 0.0) / kCurveMoments;
  if (has_standbys_) return served;
  // Clients that choose a node at random may all hang at a paused one. That says nothing against the others.
  return only_targets_were_asked ? (served + unasked) / (nodes + unasked) : served / nodes;
}

/// A cumulative sum (Page, 1954): it rises while more requests are refused than usual, and peaks where that
/// ends.
Duration SteadyUsers::node_back_at(const std::vector<Request>& requests,
                                   const report::RoundResult& round) const {
  // Refusals that follow so many successes, after so much time, have nothing to do with the fault.
  constexpr double kFallMax = 3;
  constexpr Duration kQuietMax = seconds(2);
  const double tolerated = usual_refusals_ * 1.5 + 0.1;
  double sum = 0;
  double peak = usual_refusals_ > 0 ? kFallMax : 0;
  const Request* last_refused = nullptr;
  bool has_served = false;
  Duration back = round.healed;
  for (auto each = std::ranges::lower_bound(requests, round.healed, {}, &Request::began);
       each != requests.end() && each->began < round.ended; ++each) {
    has_served = has_served || each->is_served;
    if (each->ended >= round.ended || each->is_redirected || (has_standbys_ && !has_served)) continue;
    sum += (each->is_served ? 0 : 1) - tolerated;
    if (sum > peak) {
      peak = sum;
      last_refused = &*each;
    } else if (each->is_served && last_refused != nullptr) {
      back = std::min(each->ended, std::exchange(last_refused, nullptr)->ended);
    } else if (sum < peak - kFallMax && each->began > back + kQuietMax) {
      break;
    }
  }
  return back;
}

Duration SteadyUsers::back_at(const report::RoundResult& round) const {
  Duration back = round.healed;
  for (const auto& [node, requests] : nodes_) back = std::max(back, node_back_at(requests, round));
  return back;
}

}  // namespace ordeal::verdict
