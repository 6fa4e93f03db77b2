#include "controller/run/contested_kinds.h"

#include "checkers/final_reads.h"
#include "controller/run/examiner_clients.h"

#include <algorithm>

namespace ordeal {

void ContestedKinds::recorded(const Op& event) {
  if (event.type == OpType::kInvoke) {
    open_[event.process] = {operation_kind(event.f, event.key, event.value), event.index};
    return;
  }
  const auto request = open_.extract(event.process);
  if (request.empty()) return;
  Kind& kind = kinds_[request.mapped().kind];
  // A mismatch shows nothing, because a node that refuses every change can still give one.
  if (event.type == OpType::kOk) {
    kind.server = event.node;
    if (request.mapped().index > kind.refusal) kind.contested = false;
  } else if (!is_answer(event)) {
    kind.contested = true;
    kind.refusal = event.index;
  }
}

bool ContestedKinds::is_contested(const std::string& kind) const {
  const auto found = kinds_.find(kind);
  return (found != kinds_.end() && found->second.contested) ||
         std::ranges::any_of(open_, [&](const auto& each) { return each.second.kind == kind; });
}

NodeId ContestedKinds::last_server(const std::string& kind) const {
  const auto found = kinds_.find(kind);
  return found == kinds_.end() ? kNoNode : found->second.server;
}

}  // namespace ordeal
