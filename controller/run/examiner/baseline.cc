#include "controller/run/examiner/baseline.h"

#include "checkers/simple/stall_times.h"
#include "controller/plan/listed_faults.h"
#include "controller/plan/round_rules.h"
#include "controller/plan/system_kind.h"
#include "controller/run/commands/command_terms.h"

namespace ordeal {
namespace {

constexpr std::int64_t kBaselinePerNode = 40;
constexpr Duration kBaselineTimeMax = seconds(1);
/// Fewer answers may be chance.
constexpr std::int64_t kBaselineAnswersMin = 8;
constexpr std::size_t kBaselineErrorsMax = 100;

}  // namespace

bool Baseline::needs_requests() {
  const std::optional<RandomFaults>& random = plan_.random_faults;
  if (!system_kind(plan_).has_client_programs || !has_faults(plan_)) return false;
  if (!examiner_watches_load(plan_) || workload_.follows_clients()) {
    tally_.leave_unchecked("baseline",
                           "whether the same share of requests is served after a fault, because further "
                           "requests would disturb this workload");
    return false;
  }
  // The writes that show the footprint are enough, and more would only keep a slow worker busy.
  if (counts_marks(plan_)) return false;
  // Rounds wait for the load.
  if (count_rounds(plan_) > 0 || (random && random->in_rounds)) return false;
  Duration first = !plan_.standing_faults.empty() ? Duration() : random ? random->gap_min : plan_.time_limit;
  for (const FaultEvent& event : plan_.fault_events) {
    first = std::min(first, event.at);
    if (!event.trigger || !is_held_call(event.trigger->kind) || event.at > Duration()) continue;
    tally_.leave_unchecked("baseline",
                           "the share of requests that is served without a fault, because a fault waits for "
                           "a node's first calls");
    return false;
  }
  const std::int64_t rate = plan_.load.rate == 0 ? 1000 : plan_.load.rate;
  return rate * first.ms() / 1000 < kBaselinePerNode * std::ssize(nodes_.entries());
}

bool Baseline::run_starting(Now now, RunOutput& output) {
  if (!asks_until_) asks_until_ = now.monotonic + (needs_requests() ? kBaselineTimeMax : Duration());
  bool is_over = true;
  for (const NodeId node : nodes_.entries()) {
    if (now.monotonic >= *asks_until_ || !nodes_.at(node).served) continue;
    is_over = is_over && sent_[node] == kBaselinePerNode && clients_.count_open(node) == 0;
    if (sent_[node] == kBaselinePerNode || clients_.count_open(node) > 0) continue;
    ++sent_[node];
    clients_.send(request_like_load("", node, rng_), now, output);
  }
  return is_over;
}

void Baseline::completed(const Op& invoke, const Op& completion, bool of_load) {
  if (works_ || completion.error.starts_with(kErrorClientProgram)) return;
  services_[{kind_of(invoke), invoke.node}].add(completion);
  if (!of_load || is_redirect(completion)) return;
  load_[invoke.node].add(completion);
  if (!is_answer(completion) && errors_.size() < kBaselineErrorsMax) ++errors_[completion.error];
}

bool Baseline::is_complete() const {
  std::int64_t served = 0;
  for (const auto& [node, count] : load_) served += count.served;
  return served >= kBaselinePerNode * std::ssize(nodes_.entries());
}

bool Baseline::conclude(MonotonicTime now, RunOutput& output) {
  if (works_) return *works_;
  ServedCount sum;
  for (const auto& [node, count] : load_) sum = {sum.served + count.served, sum.refused + count.refused};
  // One node is enough, because the others may be standbys. So is one that only the examiner has asked.
  const auto serves = [&](NodeId node) {
    return load_.contains(node) ? load_.at(node).served * 10 >= load_.at(node).all() : nodes_.at(node).served;
  };
  works_ = !system_kind(plan_).has_client_programs || !examiner_watches_load(plan_) ||
           sum.refused < kBaselineAnswersMin || std::ranges::any_of(nodes_.entries(), serves);
  if (*works_) return true;
  Op line =
      make_op(kNemesisProcess, kNoBaseline, {}, Value::Map{{"requests", sum.all()}, {"served", sum.served}});
  line.error = std::ranges::max_element(errors_, {}, [](const auto& each) { return each.second; })->first;
  recorder_.append(std::move(line), now, output);
  return false;
}

const ServedCount* Baseline::steady(const NodeService& service) const {
  const auto found = services_.find(service);
  if (found == services_.end()) return nullptr;
  const ServedCount& count = found->second;
  return count.served >= kBaselineAnswersMin && count.refused * 20 <= count.all() ? &count : nullptr;
}

}  // namespace ordeal
