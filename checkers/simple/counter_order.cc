#include "checkers/simple/counter_order.h"

#include "checkers/simple/judging.h"

#include <fmt/format.h>

#include <algorithm>
#include <iterator>
#include <map>
#include <utility>
#include <vector>

namespace ordeal {
namespace {

struct SumRead {
  OperationRow operation;
  std::int64_t sum = 0;
};

bool counter_only_grows(const HistoryTable& history, const std::vector<OperationRow>& operations) {
  return std::ranges::all_of(operations, [&](const OperationRow& operation) {
    if (history.f_text(operation.invoke) == "read" || outcome_of(history, operation) == OpType::kFail)
      return true;
    const Result<std::int64_t> delta = delta_of(history, operation);
    return delta.ok() && *delta >= 0;
  });
}

std::map<NodeId, std::vector<SumRead>> sums_by_node(const HistoryTable& history,
                                                    const std::vector<OperationRow>& operations) {
  std::map<NodeId, std::vector<SumRead>> reads;
  for (const OperationRow& operation : operations) {
    if (history.f_text(operation.invoke) != "read" || outcome_of(history, operation) != OpType::kOk) continue;
    // After a redirection, only the completion names the node that answered.
    const NodeId node = history.node(operation.complete);
    const Value result = result_of(history, operation);
    if (node != kNoNode && (result.is_nil() || result.as_int() != nullptr))
      reads[node].push_back({operation, result.is_nil() ? 0 : *result.as_int()});
  }
  return reads;
}

void accuse_lower_sum(const HistoryTable& history, const SumRead& earlier, const SumRead& later,
                      FindingBuilder& builder) {
  const std::string text =
      fmt::format("{} read {} after {} had returned {}, but the counter is never decremented",
                  who_and_when(history, later.operation), later.sum,
                  node_name(history.node(later.operation.complete)), earlier.sum);
  accuse(builder, "decreased",
         {step_of(later.operation, text),
          step_by(history, earlier.operation, fmt::format("read {}", earlier.sum))},
         text);
}

void compare_sums(const HistoryTable& history, std::vector<SumRead> reads, FindingBuilder& builder) {
  const auto answered_at = [](const SumRead& read) { return read.operation.complete; };
  std::ranges::sort(reads, {}, answered_at);
  std::vector<SumRead> peaks;  // Each is at least as high as all that were answered before it.
  for (const SumRead& read : reads) {
    const auto concurrent = std::ranges::lower_bound(peaks, read.operation.invoke, {}, answered_at);
    if (concurrent != peaks.begin() && std::prev(concurrent)->sum > read.sum)
      accuse_lower_sum(history, *std::prev(concurrent), read, builder);
    if (peaks.empty() || read.sum >= peaks.back().sum) peaks.push_back(read);
  }
  builder.add("reads", std::ssize(reads));
}

std::string judge_counter_order(const HistoryTable& history, const Budget& budget, FindingBuilder& builder) {
  for (const char* figure : {"decreased", "reads"}) builder.count(figure, 0);
  judge_keys(history, budget, {"add", "increment", "decrement", "read"}, builder,
             [&](const std::vector<OperationRow>& operations) {
               if (!counter_only_grows(history, operations)) return;
               for (auto& [node, reads] : sums_by_node(history, operations))
                 compare_sums(history, std::move(reads), builder);
             });
  return fmt::format("{} reads, none lower than an earlier one at the same node", builder.figure("reads"));
}

}  // namespace

std::unique_ptr<Checker> make_counter_order_checker() {
  return make_judging_checker("counter-order", judge_counter_order);
}

}  // namespace ordeal
