#include "checkers/simple/maelstrom.h"

#include "checkers/consistency/elle.h"
#include "checkers/final_reads.h"
#include "checkers/simple/judging.h"

#include <fmt/format.h>

#include <algorithm>
#include <optional>
#include <utility>
#include <vector>

namespace ordeal {
namespace {

/// "n2" if the history names nodes, else "p7".
std::string answerer(const HistoryTable& history, const OperationRow& operation) {
  const NodeId node = history.node(operation.invoke);
  return node == kNoNode ? fmt::format("p{}", history.process(operation.invoke)) : node_name(node);
}

// --- Echo -------------------------------------------------------------------------------------------------

void judge_echo(const HistoryTable& history, const OperationRow& operation, bool excused,
                FindingBuilder& builder) {
  const Value sent = argument_of(history, operation);
  const auto asked = [&] {
    return fmt::format("{} was asked to echo {} {}", answerer(history, operation), to_text(sent),
                       history.when(operation.invoke));
  };
  if (outcome_of(history, operation) != OpType::kOk) {
    if (!excused && operation.completed())
      accuse_one(builder, "unanswered", operation, asked() + " and did not");
    return;
  }
  builder.add("echoed", 1);
  const Value result = result_of(history, operation);
  const Value* member = result.find(":echo") != nullptr ? result.find(":echo") : result.find("echo");
  if (result == sent || (member != nullptr && *member == sent)) return;
  accuse_one(builder, "changed", operation,
             fmt::format("{} and returned {}", asked(), to_text(member != nullptr ? *member : result)));
}

std::string judge_echoes(const HistoryTable& history, const Budget& budget, FindingBuilder& builder) {
  const bool excused = history.find_name("start-kill") || history.find_name("start-pause") ||
                       history.find_name(kFinalReadsInterrupted);
  judge_keys(history, budget, {"echo"}, builder, [&](const std::vector<OperationRow>& operations) {
    for (const OperationRow& operation : operations) judge_echo(history, operation, excused, builder);
  });
  if (builder.figure("echoed") == 0) builder.give_up("no echo was answered: nothing was checked");
  return fmt::format("{} texts, all returned unchanged", builder.figure("echoed"));
}

// --- Counters ---------------------------------------------------------------------------------------------

/// A set of integers as closed ranges, ascending and apart.
using SumRanges = std::vector<std::pair<std::int64_t, std::int64_t>>;

SumRanges with_or_without(const SumRanges& sums, std::int64_t delta) {
  SumRanges all = sums;
  for (const auto& [low, high] : sums) all.emplace_back(low + delta, high + delta);
  std::sort(all.begin(), all.end());
  SumRanges merged;
  for (const auto& range : all) {
    if (!merged.empty() && range.first <= merged.back().second + 1) {
      merged.back().second = std::max(merged.back().second, range.second);
    } else {
      merged.push_back(range);
    }
  }
  return merged;
}

/// With fewer than 2^32 events, sums of such additions cannot overflow.
constexpr std::int64_t kDeltaMax = std::int64_t{1} << 30;
constexpr std::size_t kRangesMax = 10'000;

bool is_final_read(const HistoryTable& history, const OperationRow& operation) {
  if (history.f_text(operation.invoke) != "read" || outcome_of(history, operation) != OpType::kOk)
    return false;
  const auto marked = [&](std::string_view member) {
    const std::optional<Cell> mark = history.extra(operation.invoke, member);
    return mark && history.pool().value(*mark) == Value(true);
  };
  return marked("final") || marked("final?");
}

void judge_final_sum(const HistoryTable& history, const OperationRow& read, std::int64_t certain,
                     const SumRanges& maybe, FindingBuilder& builder) {
  const Value result = result_of(history, read);
  const std::int64_t* sum = result.as_int();
  for (const auto& [low, high] : maybe) {
    if (sum != nullptr && certain + low <= *sum && *sum <= certain + high) return;
  }
  std::string why =
      fmt::format("{} returned {} in its final read {}, but the acknowledged additions sum to {}",
                  answerer(history, read), to_text(result), history.when(read.invoke), certain);
  if (maybe.front().first != maybe.back().second) {
    why += fmt::format(", and the indeterminate ones allow only {}sums from {} to {}",
                       maybe.size() > 1 ? "some " : "", certain + maybe.front().first,
                       certain + maybe.back().second);
  }
  accuse_one(builder, "impossible-sum", read, why);
}

void judge_final_sums(const HistoryTable& history, const std::vector<OperationRow>& operations,
                      FindingBuilder& builder) {
  std::vector<OperationRow> reads = operations;
  std::erase_if(reads, [&](const OperationRow& operation) { return !is_final_read(history, operation); });
  if (reads.empty()) return;
  std::int64_t certain = 0;
  SumRanges maybe = {{0, 0}};
  for (const OperationRow& operation : operations) {
    const OpType outcome = outcome_of(history, operation);
    if (history.f_text(operation.invoke) != "add" || outcome == OpType::kFail) continue;
    const Result<std::int64_t> delta = delta_of(history, operation);
    if (!delta.ok()) return builder.give_up(delta.error().message);
    if (*delta > kDeltaMax || *delta < -kDeltaMax || maybe.size() > kRangesMax)
      return builder.give_up("the additions are too large to list every possible sum");
    if (outcome == OpType::kOk && operation.complete < reads.front().invoke) {
      certain += *delta;
    } else {
      maybe = with_or_without(maybe, *delta);
    }
  }
  Value::List acceptable;
  for (const auto& [low, high] : maybe) acceptable.emplace_back(Value::List{certain + low, certain + high});
  builder.note("acceptable", std::move(acceptable));
  builder.add("final-reads", static_cast<std::int64_t>(reads.size()));
  for (const OperationRow& read : reads) judge_final_sum(history, read, certain, maybe, builder);
}

std::string judge_final_counters(const HistoryTable& history, const Budget& budget, FindingBuilder& builder) {
  judge_keys(history, budget, {"add", "read"}, builder, [&](const std::vector<OperationRow>& operations) {
    judge_final_sums(history, operations, builder);
  });
  const std::int64_t reads = builder.figure("final-reads");
  if (reads == 0) builder.give_up("no final read was answered: nothing was checked");
  return fmt::format("{} final reads, each a possible sum", reads);
}

}  // namespace

std::unique_ptr<Checker> make_echo_checker() {
  return make_judging_checker("echo", judge_echoes);
}

std::unique_ptr<Checker> make_final_counter_checker() {
  return make_judging_checker("maelstrom-counter", judge_final_counters);
}

std::unique_ptr<Checker> make_weak_register_checker(WeakLevel level) {
  const std::string model = level == WeakLevel::kReadCommitted ? "read-committed" : "read-uncommitted";
  return make_elle_checker(model, "maelstrom-" + model);
}

}  // namespace ordeal
