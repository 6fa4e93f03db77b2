#include "checkers/formats/foreign_ops.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <map>
#include <string>
#include <string_view>
#include <utility>

#include "checkers/formats/event_order.h"
#include "checkers/micro_op.h"

namespace ordeal {
namespace {

/// Operations that are invoked without a value.
constexpr std::array<std::string_view, 6> kQuestions = {"read",    "dequeue", "drain",
                                                        "acquire", "release", "generate"};

bool is_question(const Op& op) {
  return std::ranges::find(kQuestions, op.f) != kQuestions.end();
}

const Value::List* pair_in(const Value& value) {
  const Value::List* pair = value.as_list();
  return pair != nullptr && pair->size() == 2 ? pair : nullptr;
}

bool is_flat_cas(const Op& op) {
  return op.f == "cas" && op.value.as_list() != nullptr && op.value.as_list()->size() == 3;
}

/// Whether the pair that an operation is invoked with can be nothing but [key value].
bool tells_keys(const Op& op, const Value::List& pair) {
  if (pair.front().is_nil()) return false;
  if (op.f == "cas") return pair_in(pair.back()) != nullptr && pair_in(pair.front()) == nullptr;
  return is_question(op) && pair.back().is_nil();
}

/// Lets a question about a History be asked of a table. Most are answered by the first few events.
struct TableOps {
  const HistoryTable& table;

  [[nodiscard]] std::size_t size() const { return table.size(); }
  Op operator[](std::size_t i) const { return table.op(i); }
};

/// Whether the values are [key value], as jepsen.independent has them. Answers may be anything.
template <class Ops>
bool has_independent_keys(const Ops& history) {
  bool told = false;
  for (std::size_t i = 0; i < history.size(); ++i) {
    const Op& op = history[i];
    if (op.process == kNemesisProcess) continue;
    if (!op.key.is_nil()) return false;
    if (op.value.is_nil() || op.type != OpType::kInvoke) continue;
    const Value::List* pair = pair_in(op.value);
    if (pair == nullptr && !is_flat_cas(op)) return false;
    told |= pair == nullptr || tells_keys(op, *pair);
  }
  return told;
}

/// A question without a value is about no key, and an answer about the one that was asked for, whether it
/// repeats it or not.
void split_values(History& history) {
  struct Question {
    Value key;
    Value value;
  };
  std::map<ProcessId, Question> asked;
  for (Op& op : history) {
    if (op.process == kNemesisProcess) continue;
    if (is_flat_cas(op)) {
      const Value::List flat = *op.value.as_list();
      op.value = Value::List{flat[0], Value(Value::List{flat[1], flat[2]})};
    }
    const Value::List* pair = pair_in(op.value);
    if (op.type == OpType::kInvoke) {
      if (pair != nullptr) op.key = pair->front();
      if (pair != nullptr) op.value = Value(pair->back());
      asked[op.process] = {.key = op.key, .value = op.value};
      continue;
    }
    const Question& question = asked[op.process];
    op.key = question.key;
    const bool repeats = pair != nullptr && pair->front() == op.key && op.value != question.value;
    if (repeats) op.value = Value(pair->back());
  }
}

bool is_transaction(const Value& value) {
  const Value::List* steps = value.as_list();
  return steps != nullptr && !steps->empty() && std::ranges::all_of(*steps, [](const Value& step) {
           const std::optional<MicroOp> micro = as_micro_op(step);
           return micro && (micro->f == "r" || micro->f == "w" || micro->f == "append");
         });
}

/// Whether there are answers of transactions alone, as in Elle's examples.
template <class Ops>
bool has_no_invocations(const Ops& history) {
  bool some = false;
  for (std::size_t i = 0; i < history.size(); ++i) {
    const Op& op = history[i];
    if (op.process == kNemesisProcess) continue;
    if (op.type == OpType::kInvoke || !is_transaction(op.value)) return false;
    some = true;
  }
  return some;
}

/// What a transaction was asked for, by its answer.
Op invocation_of(const Op& answer) {
  Op op = answer;
  op.type = OpType::kInvoke;
  op.error.clear();
  op.version.reset();
  op.extra.clear();
  for (Value& step : *op.value.as_list()) {
    if (as_micro_op(step)->f == "r") (*step.as_list())[2] = Value();
  }
  return op;
}

/// After an outcome that nobody knows, a process goes on under another number.
void renumber_processes(History& answers) {
  std::int64_t last = 0;
  for (const Op& op : answers) last = std::max(last, op.process.value());
  std::map<ProcessId, ProcessId> now;
  for (Op& op : answers) {
    if (op.process == kNemesisProcess) continue;
    const ProcessId process = op.process;
    op.process = now.try_emplace(process, process).first->second;
    if (op.type == OpType::kInfo) now.at(process) = ProcessId(++last);
  }
}

/// Each operation begins as soon as its process is free: so nothing seems to have been over before it.
History with_invocations(History answers) {
  renumber_processes(answers);
  std::vector<const Op*> next(answers.size());  // of the same process
  std::map<ProcessId, const Op*> first;
  for (std::size_t i = answers.size(); i > 0; --i) {
    const Op& op = answers[i - 1];
    if (op.process != kNemesisProcess) next[i - 1] = std::exchange(first[op.process], &op);
  }
  History out;
  const auto add = [&out](Op op, Duration time) {
    op.index = static_cast<std::int64_t>(out.size());
    op.time = time;
    out.push_back(std::move(op));
  };
  for (const auto& [process, op] : first) add(invocation_of(*op), answers.front().time);
  for (std::size_t i = 0; i < answers.size(); ++i) {
    add(answers[i], answers[i].time);
    if (next[i] != nullptr) add(invocation_of(*next[i]), answers[i].time);
  }
  return out;
}

template <class Ops>
bool has_only_transactions(const Ops& history) {
  for (std::size_t i = 0; i < history.size(); ++i) {
    const Op& op = history[i];
    if (op.process == kNemesisProcess || is_transaction(op.value)) continue;
    if (!op.value.is_nil() || op.type == OpType::kInvoke) return false;
  }
  return true;
}

/// Some name transactions by what they are for. Whether any was named.
bool name_transactions(History& history) {
  if (!has_only_transactions(history)) return false;
  bool named = false;
  for (Op& op : history) {
    if (op.process == kNemesisProcess) continue;
    named |= std::exchange(op.f, "txn") != "txn";
  }
  return named;
}

/// A key that is deleted reads as nil. Whether there was any.
bool write_deletes(History& history) {
  std::map<ProcessId, bool> deletes;
  bool some = false;
  for (Op& op : history) {
    if (op.process == kNemesisProcess || op.f != "delete") continue;
    if (op.type == OpType::kInvoke) deletes[op.process] = op.value.is_nil();  // else it is out of something
    if (!deletes[op.process]) continue;
    op.f = "write";
    op.value = Value();
    some = true;
  }
  return some;
}

}  // namespace

void ForeignOps::add(JepsenOp read) {
  History& history = parsed_.history;
  Op& op = read.op;
  const bool client = op.process != kNemesisProcess;
  op.index = static_cast<std::int64_t>(history.size());
  op.time = read.time.value_or(history.empty() ? Duration() : history.back().time);
  if (latest_ && op.time < *latest_) ++times_back_;
  latest_ = std::max(latest_.value_or(op.time), op.time);
  indexed_ = indexed_ && (read.indexed || !client);
  timed_ = timed_ && (read.time || !client);
  processes_ = processes_ && op.process != kUnknownProcess;
  history.push_back(std::move(op));
}

/// An order that cannot be is no ground for a verdict.
Status ForeignOps::settle_order() {
  if (times_back_ == 0) return {};
  if (indexed_) {
    raise_times();
    parsed_.notes.push_back(
        fmt::format("{} timestamps are out of order. The order of the index was kept, and each was raised to "
                    "the previous timestamp",
                    times_back_));
    return {};
  }
  if (!timed_) {
    return invalid_argument(
        "the timestamps are out of order and some operations have none, so the order is unknown. Give every "
        "operation a time or an index");
  }
  if (Status ordered = order_by_time(parsed_.history); !ordered.ok()) return ordered;
  parsed_.notes.push_back(
      fmt::format("{} timestamps are out of order, as when the logs of several clients are concatenated. All "
                  "operations were sorted by time",
                  times_back_));
  return {};
}

void ForeignOps::raise_times() {
  Duration latest = parsed_.history.front().time;
  for (Op& op : parsed_.history) latest = op.time = std::max(op.time, latest);
}

bool follow_fault(Op& op, std::map<std::string, std::size_t>& open) {
  std::size_t& begun = open[op.f];
  const bool begins = op.type == OpType::kInfo && begun == 0;
  if (begins) op.type = OpType::kInvoke;
  if (op.type == OpType::kInvoke) {
    ++begun;
  } else if (begun > 0) {
    --begun;
  }
  return begins;
}

void ForeignOps::follow_nemesis() {
  std::map<std::string, std::size_t> open;
  for (Op& op : parsed_.history) {
    if (op.process == kNemesisProcess) follow_fault(op, open);
  }
}

// It has one test for each repair of `settle` after follow_nemesis.
bool may_rewrite_operations(const HistoryTable& table) {
  const TableOps ops{table};
  if (has_independent_keys(ops) || has_no_invocations(ops) || table.find_name("delete")) return true;
  const std::optional<OpName> txn = table.find_name("txn");
  bool other_names = !txn;
  for (std::size_t i = 0; txn && i < table.size(); ++i) {
    if (table.process(i) == kNemesisProcess) continue;
    other_names = other_names || table.f(i) != *txn;
    if (table.f(i) != *txn || table.type(i) == OpType::kOk) continue;
    if (Op op = table.op(i); complete_reads(op)) return true;
  }
  return other_names && has_only_transactions(ops);
}

Result<ParsedHistory> ForeignOps::settle() && {
  History& history = parsed_.history;
  std::vector<std::string>& notes = parsed_.notes;
  if (Status settled = settle_order(); !settled.ok()) return settled.error();
  if (!processes_) {
    if (Status given = give_processes(history); !given.ok()) return given.error();
    notes.emplace_back("the operations have no process, so each was given its own");
  }
  for (std::size_t i = 0; i < history.size(); ++i) history[i].index = static_cast<std::int64_t>(i);
  follow_nemesis();
  if (values_ == EdnValues::kIndependent) {
    split_values(history);
  } else if (has_independent_keys(history)) {
    if (std::ranges::any_of(history, is_flat_cas))
      notes.emplace_back("a compare-and-set of three values was read as [key old new]");
    split_values(history);
    notes.emplace_back("values were read as [key value], as jepsen.independent writes them");
  }
  bool had_short_reads = false;
  for (Op& op : history) had_short_reads = complete_reads(op) || had_short_reads;
  if (had_short_reads) notes.emplace_back(kShortReadsNote);
  if (has_no_invocations(history)) {
    history = with_invocations(std::move(history));
    notes.emplace_back(
        "the history has no invocations, so each transaction is assumed to begin when the previous one in "
        "its process completed");
  }
  if (name_transactions(history))
    notes.emplace_back("all values are transactions, so all operations were read as txn");
  if (write_deletes(history)) notes.emplace_back("deletes were read as writes of nil");
  return std::move(parsed_);
}

ParsedHistory ForeignOps::finish() && {
  Result<ParsedHistory> settled = std::move(*this).settle();
  if (settled.ok()) return *std::move(settled);
  for (std::size_t i = 0; i < parsed_.history.size(); ++i)
    parsed_.history[i].index = static_cast<std::int64_t>(i);
  parsed_.notes.push_back(settled.error().message);
  return std::move(parsed_);
}

}  // namespace ordeal
