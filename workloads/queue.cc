#include "workloads/queue.h"

#include "checkers/simple/queue.h"

#include <fmt/format.h>

#include <algorithm>
#include <vector>

namespace ordeal {

QueueWorkload::QueueWorkload(const Options& options) : options_(options) {
  for (std::uint32_t i = 1; i <= options.keys; ++i) queues_.push_back({fmt::format("q{}", i)});
}

std::optional<Op> QueueWorkload::next(Rng& rng, ProcessId process) {
  const Queue& queue = queues_[rng.below(queues_.size())];
  if (queue.length >= std::int64_t{options_.length_max} || rng.chance(1, 2))
    return make_op(process, "dequeue", queue.name);
  return make_op(process, "enqueue", queue.name, ++last_value_);
}

QueueWorkload::Queue& QueueWorkload::find(const Op& invoke) {
  return *std::ranges::find_if(queues_, [&](const Queue& queue) { return invoke.key == Value(queue.name); });
}

void QueueWorkload::follow_values(const Op& invoke, const Op& completion) {
  Queue& queue = find(invoke);
  if (invoke.f == "dequeue" && completion.type == OpType::kInfo) ++queue.unknown_dequeues;
  if (completion.type != OpType::kOk) return;
  if (invoke.f == "enqueue") {
    if (queue.delivered.erase(invoke.value) == 0) queue.missing.insert(invoke.value);
  } else if (queue.missing.erase(completion.value) == 0) {
    queue.delivered.insert(completion.value);
  }
}

bool QueueWorkload::is_behind(const Op& answer) const {
  const auto is_asked = [&](const Queue& queue) { return answer.key == Value(queue.name); };
  const Queue& queue = *std::ranges::find_if(queues_, is_asked);
  return queue.missing.size() > queue.unknown_dequeues;
}

void QueueWorkload::completed(const Op& invoke, const Op& completion) {
  follow_values(invoke, completion);
  const bool in = invoke.f == "enqueue" && completion.type != OpType::kFail;
  const bool out = invoke.f == "dequeue" && completion.type == OpType::kOk && !completion.value.is_nil();
  Queue& queue = find(invoke);
  queue.length += static_cast<int>(in) - static_cast<int>(out);
  // An enqueue of the load can end after the final dequeues have begun.
  if (in) queue.seen_empty = 0;
}

std::uint64_t QueueWorkload::read_back_all(std::size_t /*keys_max*/) {
  listed_ = 0;
  return 0;
}

bool QueueWorkload::asks_again(const Op& answer) const {
  const auto is_asked = [&](const Queue& queue) { return answer.key == Value(queue.name); };
  return !answer.value.is_nil() || std::ranges::find_if(queues_, is_asked)->seen_empty < kFinalReadsPerKey;
}

std::optional<Op> QueueWorkload::next_final(Rng& rng, ProcessId process) {
  if (listed_ == queues_.size()) return std::nullopt;
  if (listed_) return make_op(process, "dequeue", queues_[(*listed_)++].name);
  std::vector<const Queue*> left;
  for (const Queue& queue : queues_) {
    if (queue.seen_empty < kFinalReadsPerKey) left.push_back(&queue);
  }
  if (left.empty()) return std::nullopt;
  return make_op(process, "dequeue", rng.pick(left)->name);
}

void QueueWorkload::completed_final(const Op& invoke, const Op& completion) {
  follow_values(invoke, completion);
  if (completion.type != OpType::kOk || !completion.value.is_nil()) return;
  Queue& queue = find(invoke);
  ++queue.seen_empty;
  queue.length = 0;
}

std::vector<std::unique_ptr<Checker>> QueueWorkload::checkers() const {
  std::vector<std::unique_ptr<Checker>> list;
  list.push_back(make_total_queue_checker(Deliveries::kAtLeastOnce, MissingValues::kLostWhenEmpty));
  return list;
}

}  // namespace ordeal
