#include "controller/report/health/views.h"

#include <algorithm>
#include <map>

namespace ordeal::report {
namespace {

/// After a fault, in which a cluster elects and catches up.
constexpr Duration kAftermath = seconds(2);
constexpr std::size_t kCalmRequestsMin = 30;
constexpr std::size_t kSufferersMin = 3;
constexpr int kSlowFactor = 10;
constexpr std::size_t kFailingOneIn = 5;

/// Requires: there is one.
Duration p99_of(std::vector<Duration>& latencies) {
  const auto rank = latencies.begin() + (std::ssize(latencies) - 1) * 99 / 100;
  std::nth_element(latencies.begin(), rank, latencies.end());
  return *rank;
}

}  // namespace

std::vector<HealthSpan> health_spans(const std::vector<HealthChange>& changes, Duration end) {
  std::vector<HealthSpan> spans;
  std::map<NodeId, std::size_t> open;
  for (const HealthChange& change : changes) {
    if (change.at >= end) break;
    if (const auto last = open.find(change.node); last != open.end()) spans[last->second].to = change.at;
    open[change.node] = spans.size();
    spans.push_back({change, end});
  }
  return spans;
}

ClientView::ClientView(const HistoryTable& history, const Digest& digest,
                       const std::vector<FaultRecord>& faults) {
  std::vector<Duration> calm;
  std::map<Cell, std::size_t> calm_errors;
  requests_.reserve(digest.operations.size());
  auto fault = faults.begin();  // the first that is not over
  for (const DigestOperation& operation : digest.operations) {
    if (!operation.complete || !operation.of_load) continue;
    const Duration asked = history.time(operation.invoke);
    const Duration answered = history.time(*operation.complete);
    const NodeId node = history.node(operation.invoke);
    requests_.push_back(
        {asked, answered, operation.latency, node != kNoNode ? node : history.node(*operation.complete)});
    longest_ = std::max(longest_, answered - asked);
    while (fault != faults.end() && fault->to(digest.end) + kAftermath < asked) ++fault;
    if (fault != faults.end() && fault->asked <= answered) continue;
    calm.push_back(operation.latency);
    ++calm_errors[history.error(*operation.complete)];
  }
  if (calm.size() >= kCalmRequestsMin) calm_p99_ = p99_of(calm);
  auto request = requests_.begin();
  for (const DigestOperation& operation : digest.operations) {
    if (!operation.complete || !operation.of_load) continue;
    // A refusal that is common in calm times is an answer: a conflict, a lock that is taken.
    const Cell error = history.error(*operation.complete);
    const bool ordinary =
        history.pool().as_string(error) == "mismatch" || calm_errors[error] * 20 > calm.size();
    request->failed =
        operation.outcome == Outcome::kInfo || (operation.outcome == Outcome::kFail && !ordinary);
    ++request;
  }
}

ClientExperience ClientView::during(Duration from, Duration to, NodeId node) const {
  ClientExperience met;
  std::vector<Duration> latencies;
  std::size_t late = 0;
  const auto is_late = [&](Duration latency) { return calm_p99_ && latency >= *calm_p99_ * kSlowFactor; };
  auto request = std::partition_point(requests_.begin(), requests_.end(),
                                      [&](const Request& each) { return each.from < from - longest_; });
  for (; request != requests_.end() && request->from < to; ++request) {
    if (request->to < from || (node != kNoNode && request->node != node)) continue;
    latencies.push_back(request->latency);
    if (request->failed) ++met.failed;
    if (is_late(request->latency)) ++late;
  }
  if (latencies.empty()) return met;
  met.requests = latencies.size();
  met.p99 = p99_of(latencies);
  // Clients that hang make few requests.
  const std::size_t enough = std::min(kSufferersMin, met.requests);
  met.slow = late >= enough && is_late(met.p99);
  met.failing = met.failed >= enough && met.failed * kFailingOneIn >= met.requests;
  return met;
}

}  // namespace ordeal::report
