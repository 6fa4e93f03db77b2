#include "controller/run/contested_kinds.h"

#include "checkers/final_reads.h"
#include "controller/run/examiner_clients.h"

#include <algorithm>

namespace ordeal {

void ContestedKinds::recorded(const Op& event) {
  if (event.type == OpType::kInvoke) {
    open_[event.process] = {operation_kind(event.f, event.key, event.value), event.index, round_};
    return;
  }
  const auto ended = open_.extract(event.process);
  if (ended.empty()) return;
  const Request& request = ended.mapped();
  Kind& kind = kinds_[request.kind];
  // A node that refuses every change can still give a mismatch.
  if (event.type == OpType::kOk) kind.server = event.node;
  if (request.round != round_) {
    if (request.round == 0 && is_answer(event)) ++late_answers_;
  } else if (!is_answer(event)) {
    kind.contested = true;
    kind.refusal = event.index;
  } else if (request.index > kind.refusal) {
    kind.contested = false;
  }
}

void ContestedKinds::begin_round() {
  ++round_;
  for (auto& [name, kind] : kinds_) kind.contested = false;
}

bool ContestedKinds::has_rounds_left() const {
  constexpr std::uint32_t kRoundsMax = 3;
  return round_ < kRoundsMax + late_answers_;
}

bool ContestedKinds::has_open_requests() const {
  return std::ranges::any_of(open_, [&](const auto& each) { return each.second.round == round_; });
}

bool ContestedKinds::is_contested(const std::string& kind) const {
  const auto found = kinds_.find(kind);
  const auto is_open = [&](const auto& each) {
    return each.second.round == round_ && each.second.kind == kind;
  };
  return (found != kinds_.end() && found->second.contested) || std::ranges::any_of(open_, is_open);
}

NodeId ContestedKinds::last_server(const std::string& kind) const {
  const auto found = kinds_.find(kind);
  return found == kinds_.end() ? kNoNode : found->second.server;
}

}  // namespace ordeal
