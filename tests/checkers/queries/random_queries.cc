#include "tests/checkers/queries/random_queries.h"

#include <algorithm>
#include <numeric>
#include <set>

namespace ordeal::testing {
namespace {

constexpr int kRowValues = 16;

/// Runs transactions one after the other, and lets some of their reads go wrong.
class FaultyDatabase {
 public:
  explicit FaultyDatabase(Rng& rng) : rng_(rng) {}

  RowHistory run() && {
    out_.has_lists = rng_.chance(1, 2);
    for (int row = draw(1, 3); row > 0; --row) {
      unused_[row].resize(kRowValues);
      std::iota(unused_[row].begin(), unused_[row].end(), 0);
      rng_.shuffle(unused_[row]);
      out_.initial[row] = rng_.chance(1, 3) ? RowPast{fresh_value(row)} : RowPast{};
      if (!out_.initial[row].empty()) born_.insert(row);
    }
    states_ = {out_.initial};
    dirty_ = states_;
    for (int left = draw(2, 5); left > 0; --left) add_transaction();
    assign_processes();
    return std::move(out_);
  }

 private:
  int draw(int low, int high) { return static_cast<int>(rng_.between(low, high)); }
  const Rows& any_of(const std::vector<Rows>& states) { return states[rng_.below(states.size())]; }

  int fresh_value(int row) {
    const int value = unused_[row].back();
    unused_[row].pop_back();
    return value;
  }

  void add_transaction() {
    RowTransaction transaction;
    const int number = static_cast<int>(out_.transactions.size());
    transaction.invoke = 20 * (2 * number - draw(0, 3) + 3) + number;
    transaction.complete = transaction.invoke + 20 * draw(0, 4) + 10;
    transaction.outcome = rng_.chance(7, 10)  ? OpType::kOk
                          : rng_.chance(3, 4) ? OpType::kInfo
                                              : OpType::kFail;
    Rows latest = states_.back();
    Rows snapshot = rng_.chance(1, 2) ? latest : any_of(states_);
    for (int left = draw(1, 3); left > 0; --left) {
      RowStep step{.f = "r", .row = draw(1, static_cast<int>(latest.size()))};
      if (rng_.chance(1, 2) && write(step, latest)) {
        snapshot[step.row] = latest[step.row];
        dirty_.push_back(latest);
      } else {
        read(step, snapshot);
      }
      transaction.steps.push_back(std::move(step));
    }
    if (transaction.outcome == OpType::kOk || (transaction.outcome == OpType::kInfo && rng_.chance(1, 2)))
      states_.push_back(latest);
    out_.transactions.push_back(std::move(transaction));
  }

  /// With lists, a row is inserted once, and is changed only while it exists.
  bool write(RowStep& step, Rows& rows) {
    RowPast& past = rows[step.row];
    const bool inserts = !row_exists(past) && (born_.insert(step.row).second || !out_.has_lists);
    if (!inserts && !row_exists(past)) return false;
    step.f = inserts ? "insert" : rng_.chance(1, 3) ? "delete" : "w";
    if (step.f != "delete") step.value = fresh_value(step.row);
    step.found[step.row] = past;
    past.push_back(step.value);
    return true;
  }

  void read(RowStep& step, const Rows& snapshot) {
    if (rng_.chance(3, 4)) step.f = rng_.chance(3, 4) ? "rp" : "scan";
    step.low = draw(0, kRowValues / 2);
    step.high = step.low + draw(0, kRowValues);
    if (rng_.chance(1, 3)) step.parity = draw(0, 1);
    for (const auto& [row, usual] : snapshot) {
      const RowPast& past = rng_.chance(9, 10) ? usual : any_of(rng_.chance(1, 2) ? states_ : dirty_).at(row);
      if (step.selects(row, past) && rng_.chance(29, 30)) step.found[row] = past;
    }
  }

  void assign_processes() {
    std::ranges::sort(out_.transactions, {}, &RowTransaction::invoke);
    std::map<int, const RowTransaction*> last;
    for (RowTransaction& transaction : out_.transactions) {
      const auto is_busy = [&](int process) {
        return last.contains(process) &&
               (last[process]->outcome == OpType::kInfo || last[process]->complete > transaction.invoke);
      };
      transaction.process = draw(0, 1);
      while (is_busy(transaction.process)) ++transaction.process;
      last[transaction.process] = &transaction;
    }
  }

  Rng& rng_;
  RowHistory out_;
  std::map<int, std::vector<int>> unused_;
  std::set<int> born_;
  std::vector<Rows> states_;  ///< After each commit.
  std::vector<Rows> dirty_;   ///< After each write.
};

Value past_value(const RowPast& past, bool has_lists) {
  return has_lists ? Value(Value::List(past.begin(), past.end())) : Value(past.back());
}

Value step_value(const RowStep& step, bool answered, bool has_lists) {
  if (step.writes()) {
    Value::List parts{step.f, step.row, step.f == "delete" ? Value() : Value(step.value)};
    if (answered && has_lists) parts.push_back(past_value(step.found.at(step.row), true));
    return parts;
  }
  if (step.f == "r") {
    const bool is_found = answered && !step.found.empty();
    return Value::List{step.f, step.row, is_found ? past_value(step.found.at(step.row), has_lists) : Value()};
  }
  Value::List rows;
  for (const auto& [row, past] : step.found) rows.emplace_back(Value::List{row, past_value(past, has_lists)});
  const Value predicate =
      step.parity ? Value::List{"mod", 2, *step.parity} : Value::List{"between", step.low, step.high};
  return Value::List{step.f, predicate, answered ? Value(rows) : Value()};
}

}  // namespace

RowHistory random_queries(Rng& rng) {
  return FaultyDatabase(rng).run();
}

History to_history(const RowHistory& history) {
  std::map<int, Op> events;
  const auto add = [&](int time, int process, OpType type, const char* f, Value value) {
    Op& op = events[time];
    op.time = Duration(time + 2);
    op.process = ProcessId(process);
    op.type = type;
    op.f = f;
    op.value = std::move(value);
  };
  Value::Map initial;
  for (const auto& [row, past] : history.initial) {
    if (!past.empty()) initial[std::to_string(row)] = past.back();
  }
  add(-2, 0, OpType::kInvoke, "init", initial);
  add(-1, 0, OpType::kOk, "init", initial);
  for (const RowTransaction& transaction : history.transactions) {
    for (const OpType type : {OpType::kInvoke, transaction.outcome}) {
      Value::List steps;
      for (const RowStep& step : transaction.steps)
        steps.push_back(step_value(step, type == OpType::kOk, history.has_lists));
      add(type == OpType::kInvoke ? transaction.invoke : transaction.complete, transaction.process, type,
          "txn", std::move(steps));
    }
  }
  History out;
  for (auto& [time, op] : events) {
    op.index = std::ssize(out);
    out.push_back(std::move(op));
  }
  return out;
}

}  // namespace ordeal::testing
