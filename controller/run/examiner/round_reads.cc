#include "controller/run/examiner/round_reads.h"

#include "controller/plan/round_rules.h"

#include <algorithm>
#include <span>
#include <utility>

namespace ordeal {
namespace {

constexpr std::size_t kRecentKeysMax = 32;
constexpr int kReadsPerNode = 5;
/// A silent node is a matter for the recovery, not for these reads.
constexpr Duration kRoundReadsMax = milliseconds(500);

}  // namespace

bool judges_written_rounds(const Plan& plan) {
  return plan.stop_at_violation && count_rounds(plan) > 0;
}

RoundReads::RoundReads(const ExaminerPart& part, Rng rng)
    : ExaminerPart(part),
      is_active_(judges_written_rounds(plan_) && !plan_.system.replaces_workload &&
                 (plan_.workload.name == "register" || plan_.workload.name == "set")),
      rng_(rng) {}

void RoundReads::recorded(const Op& event) {
  if (!is_active_ || event.process == kNemesisProcess) return;
  if (event.type == OpType::kOk && event.f != "read" && std::ranges::count(changed_, event.key) == 0) {
    changed_.push_back(event.key);
    if (changed_.size() > kRecentKeysMax) changed_.pop_front();
  }
  if (plan_.workload.name == "set") judge_set(event);
}

void RoundReads::observe(const NodeObservation& observation) {
  if (!is_active_ || !observation.reachable) return;
  // Some clients report no terms, so a node that has followed in between counts as a new leader too.
  if (observation.leader != observation.node) {
    if (led_terms_.contains(observation.node)) led_terms_[observation.node].reset();
  } else if (std::exchange(led_terms_[observation.node], observation.term) != observation.term &&
             nodes_.had_faults()) {
    exposed_.insert(observation.node);
  }
}

void RoundReads::judge_set(const Op& event) {
  std::vector<Value>& added = added_[event.key];
  if (event.type == OpType::kInvoke) open_[event.process] = {event.value, added.size()};
  if (event.type != OpType::kOk) return;
  const Request& request = open_[event.process];
  if (event.f == "add") added.push_back(request.value);
  const Value::List* list = event.value.as_list();
  if (event.f != "read" || list == nullptr) return;
  const std::set<Value> read(list->begin(), list->end());
  const bool may_lag = plan_.system.promises_other() && plan_.system.level != "set-full-linearizable";
  const auto promised = std::span(added).first(may_lag ? 0 : request.added_before);
  saw_wrong_set_ = saw_wrong_set_ || read.size() < list->size() ||
                   !std::ranges::all_of(promised, [&](const Value& each) { return read.contains(each); });
}

void RoundReads::begin(MonotonicTime now) {
  deadline_ = now + kRoundReadsMax;
  std::set<Value> keys;
  for (int i = 0; i < kReadsPerNode && !changed_.empty(); ++i)
    keys.insert(changed_[rng_.below(changed_.size())]);
  for (const NodeId node : nodes_.entries()) {
    if (!keys.empty() && nodes_.at(node).has_load && nodes_.at(node).served && !unread_.contains(node))
      unread_[node].assign(keys.begin(), keys.end());
  }
}

void RoundReads::replied(const ExaminerClients::Reply& reply) {
  const auto keys = unread_.find(reply.request.node);
  if (reply.request.purpose != ExaminerClients::Purpose::kUnread || keys == unread_.end()) return;
  if (keys->second.empty() || reply.completion.type != OpType::kOk) unread_.erase(keys);
}

void RoundReads::send_due(Now now, RunOutput& output) {
  if (now.monotonic >= deadline_) unread_.clear();
  // Where nodes elect a leader, one that is cut off would only leave these reads unanswered.
  for (const Op& event : led_terms_.empty() ? std::span<const Op>(output.history) : std::span<const Op>()) {
    if (event.process != kNemesisProcess || event.type != OpType::kOk || event.f != "start-partition")
      continue;
    if (const std::string* node = event.value.member("that_node").as_string())
      exposed_.insert(parse_node_name(*node));
  }
  for (const NodeId node : std::exchange(exposed_, {})) {
    if (changed_.empty() || !std::ranges::contains(nodes_.entries(), node) || nodes_.stands_apart(node))
      continue;
    unread_[node].assign(changed_.begin(), changed_.end());
    deadline_ = now.monotonic + kRoundReadsMax;
  }
  for (auto& [node, keys] : unread_) {
    if (keys.empty() || clients_.count_open(node) > 0) continue;
    clients_.send(
        {make_op({}, "read", keys.back()), node, ExaminerClients::Purpose::kUnread, examiner_timeout(plan_)},
        now, output);
    keys.pop_back();
  }
}

}  // namespace ordeal
