#include "tests/controller/report/transactions_sample.h"

#include "checkers/consistency/consistency.h"

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <utility>
#include <vector>

namespace ordeal::report {
namespace {

/// After so many appends a key gives way to the next, as in Jepsen's workload: lists stay short.
constexpr std::size_t kElementsMax = 12;

Value append_of(const Value& key, const Value& element) {
  return Value::List{"append", key, element};
}
Value read_of(const Value& key, Value list = {}) {
  return Value::List{"r", key, std::move(list)};
}

class Lists {
 public:
  Value key(const Value& old) {
    int& generation = generation_[old];
    if (lists_[name(old, generation)].size() >= kElementsMax) ++generation;
    return name(old, generation);
  }
  Value::List& operator[](const Value& key) { return lists_[key]; }

 private:
  static Value name(const Value& old, int generation) {
    return fmt::format("{}.{}", *old.as_string(), generation);
  }
  std::map<Value, int> generation_;
  std::map<Value, Value::List> lists_;
};

/// Each operation as a transaction, in the order in which the registers saw them.
void turn_into_transactions(History& history) {
  std::vector<Operation> operations = pair_operations(history);
  std::stable_sort(operations.begin(), operations.end(), [&](const Operation& a, const Operation& b) {
    return history[*a.complete].version.value_or(0) < history[*b.complete].version.value_or(0);
  });
  Lists lists;
  for (const Operation& operation : operations) {
    Op& invoke = history[operation.invoke];
    Op& complete = history[*operation.complete];
    const Value key = lists.key(invoke.key);
    const Value::List* pair = invoke.value.as_list();
    const Value element = pair != nullptr ? (*pair)[1] : invoke.value;
    Value::List asked;
    Value::List answered;
    if (invoke.f != "write") asked.push_back(read_of(key)), answered.push_back(read_of(key, lists[key]));
    if (invoke.f != "read")
      asked.push_back(append_of(key, element)), answered.push_back(append_of(key, element));
    if (complete.type == OpType::kOk && invoke.f != "read") lists[key].push_back(element);
    invoke.value = asked;
    complete.value = complete.type == OpType::kOk ? answered : asked;
    invoke.f = complete.f = "txn";
    invoke.key = complete.key = Value();
    complete.version.reset();
  }
}

struct Planted {
  int process = 0;
  Duration from;
  Duration to;
  Value::List asked;
  Value::List answered;
};

/// Who answered an order sees neither the stock that the order was made for.
void plant_circle(History& history, Duration at) {
  const std::vector<Planted> planted = {
      {900, at, at + milliseconds(4), {append_of("stock", 7)}, {append_of("stock", 7)}},
      {901,
       at + milliseconds(3),
       at + milliseconds(9),
       {read_of("stock"), append_of("orders", 31)},
       {read_of("stock", Value::List{7}), append_of("orders", 31)}},
      {902,
       at + milliseconds(2),
       at + milliseconds(14),
       {read_of("orders"), read_of("stock")},
       {read_of("orders", Value::List{31}), read_of("stock", Value::List{})}}};
  for (const Planted& each : planted) {
    Op op;
    op.process = ProcessId(each.process);
    op.f = "txn";
    op.node = NodeId(static_cast<std::uint32_t>(each.process - 899));
    op.time = each.from;
    op.value = each.asked;
    history.push_back(op);
    op.type = OpType::kOk;
    op.time = each.to;
    op.value = each.answered;
    history.push_back(op);
  }
  std::stable_sort(history.begin(), history.end(), [](const Op& a, const Op& b) { return a.time < b.time; });
  for (std::size_t i = 0; i < history.size(); ++i) history[i].index = static_cast<std::int64_t>(i);
}

}  // namespace

ReportInput make_transactions_sample(const SampleOptions& options) {
  ReportInput input = make_sample(options);
  History history = input.history.to_history();
  turn_into_transactions(history);
  plant_circle(history, options.length / 40 * 29);
  input.history = history;
  input.info.name = "list-append";
  input.info.workload = "list-append";
  input.findings = {make_consistency_checker("serializable")->check(input.history, {})};
  return input;
}

}  // namespace ordeal::report
