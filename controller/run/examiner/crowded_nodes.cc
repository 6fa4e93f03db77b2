#include "controller/run/examiner/crowded_nodes.h"

#include "common/op_errors.h"

#include <algorithm>
#include <utility>

namespace ordeal {

void CrowdedNodes::load_completed(ClientPool::Slot client, const Op& completion, bool had_faults) {
  has_idle_clients_ = true;
  if (had_faults || is_redirect(completion)) return;
  bool& served = served_[completion.node][client];
  served = served || is_answer(completion);
}

bool CrowdedNodes::keeps_out(const ClientOutcome& outcome, bool nears_accusation) {
  if (nears_accusation) return std::exchange(has_idle_clients_, false);
  const auto clients = served_.find(outcome.node);
  if (outcome.type == OpType::kOk || outcome.error == "mismatch" || clients == served_.end()) return false;
  const auto is_served = [](const auto& each) { return each.second; };
  return std::ranges::any_of(clients->second, is_served) &&
         !std::ranges::all_of(clients->second, is_served) && std::exchange(has_idle_clients_, false);
}

}  // namespace ordeal
