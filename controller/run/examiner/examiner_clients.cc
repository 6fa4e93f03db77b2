#include "controller/run/examiner/examiner_clients.h"

#include "checkers/final_reads.h"

#include <algorithm>
#include <utility>

namespace ordeal {

ClientPool::Slot ExaminerClients::free_slot(NodeId node) {
  std::vector<ClientPool::Slot>& slots = slots_[node];
  const auto free = std::ranges::find_if(slots, [&](ClientPool::Slot slot) { return !open_.contains(slot); });
  return free != slots.end() ? *free : slots.emplace_back(pool_.add_examiner(node));
}

void ExaminerClients::send(Request request, Now now, RunOutput& output) {
  const ClientPool::Slot slot = free_slot(request.node);
  request.op.type = OpType::kInvoke;
  request.op.process = pool_.process(slot);
  ClientPool::Started started =
      pool_.invoke(slot, request.op, now, output, request.purpose == Purpose::kFinal,
                   Attempt{request.node, request.timeout});
  request.op.node = started.node;
  request.sent = now.monotonic;
  request.is_recorded = records_ && request.purpose != Purpose::kProbe;
  record(request.op, request);
  open_.emplace(slot, std::move(request));
  if (started.ended) ended(*std::move(started.ended));
}

void ExaminerClients::ended(ClientPool::Ended ended) {
  const ClientPool::Slot slot = ended.slot;
  Request request = std::move(open_.extract(slot).mapped());
  Op completion = completion_of(std::move(ended));
  if (completion.type == OpType::kInfo) pool_.renew(slot);
  record(completion, request);
  replies_.push_back({std::move(request), std::move(completion)});
}

void ExaminerClients::abandon(RunOutput& output) {
  for (const auto& [slot, request] : std::exchange(open_, {})) {
    pool_.abandon(slot, output);
    Op completion = request.op;
    completion.type = OpType::kInfo;
    completion.error = kErrorRunEnded;
    record(std::move(completion), request);
  }
}

// The mark is added only here, because a client program is sent all members of its operation.
void ExaminerClients::record(Op event, const Request& request) {
  if (!request.is_recorded) return;
  event.extra[kExaminerMark] = true;
  record_(std::move(event), request.purpose == Purpose::kFinal);
}

std::vector<Op> ExaminerClients::open_requests() const {
  std::vector<Op> requests;
  requests.reserve(open_.size());
  for (const auto& [slot, request] : open_) requests.push_back(request.op);
  return requests;
}

std::uint32_t ExaminerClients::count_open(NodeId node, Duration timeout_min) const {
  return static_cast<std::uint32_t>(std::ranges::count_if(open_, [&](const auto& each) {
    return each.second.node == node && each.second.timeout >= timeout_min;
  }));
}

}  // namespace ordeal
