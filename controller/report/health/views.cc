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

ClientView::ClientView(const History& history, const Digest& digest, const std::vector<FaultRecord>& faults) {
  std::vector<const Op*> answers;
  std::vector<Duration> calm;
  std::map<std::string_view, std::size_t> calm_errors;
  auto fault = faults.begin();  // the first that is not over
  for (const DigestOperation& operation : digest.operations) {
    if (!operation.complete) continue;
    const Op& invoke = history[operation.invoke];
    const Op& answer = history[*operation.complete];
    requests_.push_back({invoke.time, answer.time, latency_of(history, operation),
                         invoke.node != kNoNode ? invoke.node : answer.node});
    answers.push_back(&answer);
    longest_ = std::max(longest_, answer.time - invoke.time);
    while (fault != faults.end() && fault->to(digest.end) + kAftermath < invoke.time) ++fault;
    if (fault != faults.end() && fault->asked <= answer.time) continue;
    calm.push_back(requests_.back().latency);
    ++calm_errors[answer.error];
  }
  if (calm.size() >= kCalmRequestsMin) calm_p99_ = p99_of(calm);
  for (std::size_t i = 0; i < answers.size(); ++i) {
    // A refusal that is common in calm times is an answer: a conflict, a lock that is taken.
    const std::string& error = answers[i]->error;
    const bool ordinary = error == "mismatch" || calm_errors[error] * 20 > calm.size();
    requests_[i].failed =
        answers[i]->type == OpType::kInfo || (answers[i]->type == OpType::kFail && !ordinary);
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
