#include "controller/run/examiner/visits.h"

#include "controller/plan/lock_rules.h"
#include "controller/plan/protocol_rules.h"
#include "controller/plan/system_kind.h"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

namespace ordeal {
namespace {

constexpr Duration kGapMin = milliseconds(50);

bool has_load(const Plan& plan, NodeId node) {
  const ClientPolicy& policy = plan.client.policy;
  if (!policy.nodes.empty()) return std::ranges::find(policy.nodes, node) != policy.nodes.end();
  return !plan.client.sticky || policy.balance || uses_locks(plan) ||
         std::ranges::count_if(honest_nodes(plan), [&](NodeId other) { return other <= node; }) <=
             plan.load.concurrency;
}

/// Experiments count the traffic of built-in nodes, and an own checker may rely on the number of clients.
bool may_visit(const Plan& plan) {
  return system_kind(plan).has_client_programs && examiner_watches_load(plan) && !has_own_workload(plan) &&
         plan.client.policy.nodes.empty();
}

Duration gap_of(const Plan& plan) {
  if (plan.load.rate == 0) return kGapMin;
  return std::max(kGapMin, seconds(plan.load.concurrency) / static_cast<std::int64_t>(plan.load.rate));
}

}  // namespace

Visits::Visits(const ExaminerPart& part, Rng rng) : ExaminerPart(part), rng_(rng) {
  for (const auto& [node, shown] : nodes_.all()) {
    // The final reads name independent nodes without load.
    if (has_load(plan_, node) || plan_.system.independent_nodes) continue;
    if (!shown.is_entry && nodes_.is_passive(node)) continue;
    may_visit(plan_) && !workload_.follows_clients() ? void(due_[node]) : left_out_.push_back(node);
  }
  for (NodeId spare(plan_.nodes - plan_.spares + 1); spare.value() <= plan_.nodes; ++spare) {
    if (!has_load(plan_, spare) && may_visit(plan_) && !workload_.follows_clients()) due_.try_emplace(spare);
  }
}

void Visits::send_due(Now now, RunOutput& output) {
  for (auto& [node, due] : due_) {
    if (now.monotonic < due || clients_.count_open(node) > 0) continue;
    if (!nodes_.at(node).was_alive && node.value() + plan_.spares > plan_.nodes) continue;
    due = now.monotonic + gap_of(plan_);
    const bool takes_changes = nodes_.at(node).takes_changes;
    std::optional<Op> op =
        takes_changes ? workload_.next(rng_, clients_.next_process(node)) : workload_.probe();
    if (!op) continue;
    clients_.send({*std::move(op), node, takes_changes ? Purpose::kDrawn : Purpose::kProbe,
                   plan_.client.operation_timeout},
                  now, output);
  }
}

void Visits::stop() {
  due_.clear();
  if (left_out_.empty() || workload_.schedule() != nullptr) return;
  tally_.leave_unchecked(
      "nodes-without-load",
      fmt::format("the answers of {} during the load, because {}", name_nodes(std::exchange(left_out_, {})),
                  plan_.client.policy.nodes.empty()
                      ? fmt::format("no client starts there. Raise --concurrency to {}", plan_.nodes)
                      : "of client.nodes"));
}

}  // namespace ordeal
