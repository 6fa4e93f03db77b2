#include "checkers/simple/maelstrom.h"

#include "checkers/final_reads.h"
#include "checkers/simple/finding_builder.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <map>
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

void accuse_one(FindingBuilder& builder, std::string_view name, const OperationRow& operation,
                const std::string& why) {
  Witness witness;
  witness.stuck = {step_of(operation, why)};
  builder.accuse(name, std::move(witness), why);
}

// --- Echo -------------------------------------------------------------------------------------------------

class EchoChecker final : public Checker {
 public:
  [[nodiscard]] std::string_view name() const override { return "echo"; }

  [[nodiscard]] Finding check(const HistoryTable& history, const Budget& budget) const override {
    FindingBuilder builder(name());
    const bool excused = history.find_name("start-kill") || history.find_name("start-pause") ||
                         history.find_name(kFinalReadsInterrupted);
    judge_keys(history, budget, {"echo"}, builder, [&](const std::vector<OperationRow>& operations) {
      for (const OperationRow& operation : operations) judge(history, operation, excused, builder);
    });
    if (builder.figure("echoed") == 0) builder.give_up("no echo was answered: nothing was checked");
    const std::string why = fmt::format("{} texts, all returned unchanged", builder.figure("echoed"));
    return std::move(builder).finish(why);
  }

 private:
  static void judge(const HistoryTable& history, const OperationRow& operation, bool excused,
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
};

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

class FinalCounterChecker final : public Checker {
 public:
  [[nodiscard]] std::string_view name() const override { return "maelstrom-counter"; }

  [[nodiscard]] Finding check(const HistoryTable& history, const Budget& budget) const override {
    FindingBuilder builder(name());
    judge_keys(history, budget, {"add", "read"}, builder,
               [&](const std::vector<OperationRow>& operations) { judge(history, operations, builder); });
    const std::int64_t reads = builder.figure("final-reads");
    if (reads == 0) builder.give_up("no final read was answered: nothing was checked");
    return std::move(builder).finish(fmt::format("{} final reads, each a possible sum", reads));
  }

 private:
  /// With fewer than 2^32 events, sums of such additions cannot overflow.
  static constexpr std::int64_t kDeltaMax = std::int64_t{1} << 30;
  static constexpr std::size_t kRangesMax = 10'000;

  static bool is_final_read(const HistoryTable& history, const OperationRow& operation) {
    if (history.f_text(operation.invoke) != "read" || outcome_of(history, operation) != OpType::kOk)
      return false;
    const auto marked = [&](std::string_view member) {
      const std::optional<Cell> mark = history.extra(operation.invoke, member);
      return mark && history.pool().value(*mark) == Value(true);
    };
    return marked("final") || marked("final?");
  }

  static void judge(const HistoryTable& history, const std::vector<OperationRow>& operations,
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
    builder.add("final-reads", static_cast<std::int64_t>(reads.size()));
    for (const OperationRow& read : reads) judge_read(history, read, certain, maybe, builder);
  }

  static void judge_read(const HistoryTable& history, const OperationRow& read, std::int64_t certain,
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
};

// --- Weak isolation on registers --------------------------------------------------------------------------

class WeakRegisterRun {
 public:
  WeakRegisterRun(const HistoryTable& history, WeakLevel level, FindingBuilder& builder)
      : history_(history),
        committed_(level == WeakLevel::kReadCommitted),
        builder_(builder),
        transactions_(history.operations()),
        edges_(transactions_.size()) {}

  void judge() && {
    if (!knows_all(history_, transactions_, {"txn"}, builder_)) return;
    for (std::size_t t = 0; t < transactions_.size(); ++t) index_writes(t);
    if (problem_) return builder_.give_up(*problem_);
    for (std::size_t t = 0; t < transactions_.size(); ++t) judge_reads(t);
    if (problem_) return builder_.give_up(*problem_);
    find_cycle();
  }

 private:
  struct Access {
    bool writes = false;
    Value key;
    Value value;
  };
  struct Write {
    std::size_t transaction = 0;
    bool last = true;  ///< of its transaction on this key
  };
  struct Edge {
    std::size_t to = 0;
    OrderReason reason = OrderReason::kWriteRead;
    Value key;
    Value value;  ///< that `to` read
  };
  /// A transaction on the path of the search, and how many of its edges were followed.
  using PathStep = std::pair<std::size_t, std::size_t>;

  [[nodiscard]] std::string label(std::size_t t) const {
    return fmt::format("T{} on {}", history_.number(transactions_[t].invoke),
                       answerer(history_, transactions_[t]));
  }

  std::vector<Access> accesses(const Value& value) {
    static const Value::List malformed = {Value()};
    std::vector<Access> all;
    for (const Value& step : value.as_list() != nullptr ? *value.as_list() : malformed) {
      const Value::List* parts = step.as_list();
      const std::string* f = parts != nullptr && parts->size() == 3 ? parts->front().as_string() : nullptr;
      if (f == nullptr || (*f != "r" && *f != ":r" && *f != "w" && *f != ":w")) {
        problem_ = fmt::format("{} is not a list of [r KEY VALUE] and [w KEY VALUE]", to_text(value));
        return {};
      }
      all.push_back({f->back() == 'w', (*parts)[1], (*parts)[2]});
    }
    return all;
  }

  void index_writes(std::size_t t) {
    std::map<Value, Write*> latest;
    for (const Access& access : accesses(argument_of(history_, transactions_[t]))) {
      if (!access.writes) continue;
      const auto [entry, is_new] = writes_.try_emplace({access.key, access.value}, Write{t, true});
      if (!is_new) {
        problem_ = fmt::format("{} is written to key {} twice, so a read does not identify its write",
                               to_text(access.value), to_text(access.key));
      }
      if (Write* before = std::exchange(latest[access.key], &entry->second)) before->last = false;
    }
  }

  void judge_reads(std::size_t t) {
    if (outcome_of(history_, transactions_[t]) != OpType::kOk) return;
    builder_.add("transactions", 1);
    const std::vector<Access> all = accesses(result_of(history_, transactions_[t]));
    for (auto read = all.begin(); read != all.end(); ++read) {
      if (read->writes || read->value.is_nil()) continue;
      const auto found = writes_.find({read->key, read->value});
      if (found == writes_.end()) {
        accuse_read("garbage-read", t, *read, "which no transaction wrote");
        continue;
      }
      const std::size_t writer = found->second.transaction;
      if (writer == t) continue;
      if (outcome_of(history_, transactions_[writer]) == OpType::kFail) {
        if (committed_)
          accuse_read("G1a", t, *read, fmt::format("which {} wrote and aborted", label(writer)));
        continue;
      }
      if (committed_ && !found->second.last)
        accuse_read("G1b", t, *read, fmt::format("which {} overwrote before it committed", label(writer)));
      const auto writes_key = [&](const Access& other) { return other.writes && other.key == read->key; };
      const bool overwrites = std::any_of(read, all.end(), writes_key);
      if (!overwrites && !committed_) continue;
      edges_[writer].push_back(
          {t, overwrites ? OrderReason::kWriteWrite : OrderReason::kWriteRead, read->key, read->value});
    }
  }

  void accuse_read(std::string_view name, std::size_t t, const Access& read, std::string_view what) {
    accuse_one(
        builder_, name, transactions_[t],
        fmt::format("{} read {} from key {}, {}", label(t), to_text(read.value), to_text(read.key), what));
  }

  /// Depth first and without recursion, since a path may be as long as the history.
  void find_cycle() {
    enum class Mark : std::uint8_t { kNew, kOnPath, kDone };
    std::vector<Mark> marks(transactions_.size(), Mark::kNew);
    std::vector<PathStep> path;
    for (std::size_t root = 0; root < transactions_.size(); ++root) {
      if (marks[root] == Mark::kNew) path.emplace_back(root, 0);
      while (!path.empty()) {
        const std::size_t t = path.back().first;
        marks[t] = Mark::kOnPath;
        if (path.back().second == edges_[t].size()) {
          marks[t] = Mark::kDone;
          path.pop_back();
          continue;
        }
        const std::size_t to = edges_[t][path.back().second++].to;
        if (marks[to] == Mark::kNew) path.emplace_back(to, 0);
        if (marks[to] != Mark::kOnPath) continue;
        const auto is_start = [&](const PathStep& step) { return step.first == to; };
        return accuse_cycle({std::find_if(path.begin(), path.end(), is_start), path.end()});
      }
    }
  }

  void accuse_cycle(const std::vector<PathStep>& cycle) {
    constexpr std::size_t kToldMax = 4;
    Witness witness;
    std::vector<std::string> told;
    bool only_writes = true;
    for (const auto& [t, followed] : cycle) {
      const Edge& edge = edges_[t][followed - 1];
      const bool overwrote = edge.reason == OrderReason::kWriteWrite;
      only_writes = only_writes && overwrote;
      std::string text =
          fmt::format("{} {} the value {} that {} wrote to key {}", label(edge.to),
                      overwrote ? "overwrote" : "read", to_text(edge.value), label(t), to_text(edge.key));
      if (told.size() < kToldMax) told.push_back(text);
      witness.stuck.push_back(step_of(transactions_[t], std::move(text)));
      witness.edges.push_back(
          {transactions_[t].invoke, transactions_[edge.to].invoke, edge.reason, edge.key, std::nullopt});
    }
    builder_.accuse(only_writes ? "G0" : "G1c", std::move(witness),
                    fmt::format("{} transactions depend on each other in a cycle: {}{}", cycle.size(),
                                fmt::join(told, ", and "), cycle.size() > kToldMax ? ", and so on" : ""));
  }

  const HistoryTable& history_;
  const bool committed_;
  FindingBuilder& builder_;
  const std::vector<OperationRow> transactions_;
  std::map<std::pair<Value, Value>, Write> writes_;  ///< by key and value
  std::vector<std::vector<Edge>> edges_;             ///< by the transaction that comes first
  std::optional<std::string> problem_;
};

class WeakRegisterChecker final : public Checker {
 public:
  explicit WeakRegisterChecker(WeakLevel level) : level_(level) {}

  [[nodiscard]] std::string_view name() const override {
    return level_ == WeakLevel::kReadCommitted ? "maelstrom-read-committed" : "maelstrom-read-uncommitted";
  }

  [[nodiscard]] Finding check(const HistoryTable& history, const Budget& budget) const override {
    FindingBuilder builder(name());
    if (budget.stopped()) {
      builder.give_up("the check was stopped");
    } else {
      WeakRegisterRun(history, level_, builder).judge();
    }
    const std::int64_t count = builder.figure("transactions");
    if (count == 0) builder.give_up("no transaction succeeded: nothing was checked");
    return std::move(builder).finish(
        fmt::format("{} transactions, and no anomaly that this level forbids. This shows little: registers "
                    "hide the order "
                    "of most writes, and nodes that never replicate also pass",
                    count));
  }

 private:
  const WeakLevel level_;
};

}  // namespace

std::unique_ptr<Checker> make_echo_checker() {
  return std::make_unique<EchoChecker>();
}

std::unique_ptr<Checker> make_final_counter_checker() {
  return std::make_unique<FinalCounterChecker>();
}

std::unique_ptr<Checker> make_weak_register_checker(WeakLevel level) {
  return std::make_unique<WeakRegisterChecker>(level);
}

}  // namespace ordeal
