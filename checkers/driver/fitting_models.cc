#include "checkers/driver/fitting_models.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <set>
#include <string_view>
#include <vector>

#include "checkers/elements.h"
#include "common/long_number.h"

namespace ordeal {
namespace {

enum class Shape : std::uint8_t { kNothing, kSingle, kMany };

Shape shape_of(const HistoryTable& history, Cell cell) {
  if (cell.is_nil()) return Shape::kNothing;
  const ValuePool& pool = history.pool();
  // What most values are, without making one.
  if (ValuePool::small_integer(cell) != UINT64_MAX || pool.as_string(cell)) return Shape::kSingle;
  Value made;
  const Value& value = pool.value(cell, made);
  if (const Value::Map* map = value.as_map())
    return as_long_number(*map) != nullptr ? Shape::kSingle : Shape::kMany;
  return value.as_list() != nullptr ? Shape::kMany : Shape::kSingle;
}

/// What the operations of a register say of it.
class RegisterClues {
 public:
  explicit RegisterClues(const HistoryTable& history) : history_(history) {}

  std::optional<std::string> find() && {
    for (const OperationRow& operation : history_.operations()) {
      const std::string& f = history_.f_text(operation.invoke);
      if (f == "read") {
        read(operation);
      } else if (f == "write") {
        wrote(shape_of(history_, history_.value(operation.invoke)));
      } else if (f == "cas") {
        const auto pair = history_.pool().as_pair(history_.value(operation.invoke));
        wrote(pair ? shape_of(history_, pair->second) : Shape::kSingle);
      } else {
        return std::nullopt;
      }
    }
    if (question_) return question_;
    if (many_read_ && !many_written_)
      return told(*many_read_, single_written_ ? "only single values are written" : "nothing was written");
    if (single_read_ && !single_written_)
      return told(*single_read_, many_written_ ? "only lists or maps are written" : "nothing was written");
    return std::nullopt;
  }

 private:
  void wrote(Shape shape) {
    single_written_ = single_written_ || shape == Shape::kSingle;
    many_written_ = many_written_ || shape == Shape::kMany;
  }

  void read(const OperationRow& operation) {
    const bool ok = operation.completed() && history_.type(operation.complete) == OpType::kOk;
    const Cell asked = history_.value(operation.invoke);
    const Cell answer = ok ? history_.value(operation.complete) : Cell();
    if (!asked.is_nil() && asked != answer && !question_) {
      question_ =
          fmt::format("operation {} is a read with the argument {}, but a register read takes no argument",
                      history_.number(operation.invoke), to_text(history_.pool().value(asked)));
    }
    const Shape shape = shape_of(history_, answer);
    if (shape == Shape::kSingle && !single_read_) single_read_ = operation.complete;
    if (shape == Shape::kMany && !many_read_) many_read_ = operation.complete;
  }

  [[nodiscard]] std::string told(std::uint32_t answer, std::string_view why) const {
    return fmt::format("operation {} read {}, but {}", history_.number(answer),
                       to_text(history_.pool().value(history_.value(answer))), why);
  }

  const HistoryTable& history_;
  bool single_written_ = false;
  bool many_written_ = false;
  std::optional<std::uint32_t> single_read_;  ///< the first answer of that shape
  std::optional<std::uint32_t> many_read_;
  std::optional<std::string> question_;
};

/// Whether the first write is of a single value, no read has an argument, and none finds a list or a map.
/// RegisterClues then has no objection. This is faster, because it does not pair the events.
bool is_plain_register(const HistoryTable& history) {
  const std::optional<OpName> read = history.find_name("read");
  const std::optional<OpName> write = history.find_name("write");
  if (!read || !write) return false;
  for (std::size_t i = 0; i < history.size(); ++i) {
    const Cell value = history.value(i);
    const bool invokes = history.type(i) == OpType::kInvoke;
    // One branch that is rarely taken. The processor could not predict one for each condition.
    const int unusual = int{history.f(i) == *read} * int{!value.is_nil()} *
                        (int{invokes} + int{ValuePool::small_integer(value) == UINT64_MAX});
    if (unusual != 0 && (invokes || shape_of(history, value) == Shape::kMany)) return false;
  }
  for (std::size_t i = 0; i < history.size(); ++i) {
    if (history.f(i) == *write && history.type(i) == OpType::kInvoke && history.process(i) != kNemesisProcess)
      return shape_of(history, history.value(i)) == Shape::kSingle;
  }
  return false;
}

/// What is asked for, by name, and what reads find.
struct Vocabulary {
  std::set<std::string_view> words;
  Shape reads = Shape::kNothing;
  bool balances = false;  ///< a read found integers, by name or by position
  bool elements = false;  ///< a read found different values
};

bool all_integers(const Value& value) {
  const auto is_integer = [](const Value& item) { return item.as_int() != nullptr; };
  if (const Value::Map* map = value.as_map())
    return std::ranges::all_of(*map, [&](const auto& entry) { return is_integer(entry.second); });
  return value.as_list() != nullptr && std::ranges::all_of(*value.as_list(), is_integer);
}

Vocabulary vocabulary_of(const HistoryTable& history) {
  Vocabulary out;
  for (const OperationRow& operation : history.operations()) {
    const std::string& f = history.f_text(operation.invoke);
    out.words.insert(f);
    const bool answered = operation.completed() && history.type(operation.complete) == OpType::kOk;
    if (f != "read" || !answered || out.reads != Shape::kNothing) continue;
    const Value found = history.pool().value(history.value(operation.complete));
    out.reads = shape_of(history, history.value(operation.complete));
    out.balances = all_integers(found);
    const Value::List* elements = elements_of(found);
    out.elements =
        elements != nullptr && std::set(elements->begin(), elements->end()).size() == elements->size();
  }
  return out;
}

struct Suggestion {
  std::vector<std::string_view> words;  ///< that the models know
  std::string_view models;
  bool fits = true;
};

}  // namespace

std::optional<std::string> find_no_register(const HistoryTable& history) {
  return is_plain_register(history) ? std::nullopt : RegisterClues(history).find();
}

std::string suggest_models(const HistoryTable& history) {
  const Vocabulary has = vocabulary_of(history);
  const bool many = has.reads == Shape::kMany;
  const std::array suggestions = {
      Suggestion{{"txn"}, "serializable or strict-serializable"},
      Suggestion{{"send", "poll", "txn", "assign", "subscribe", "crash"}, "kafka-log"},
      Suggestion{{"echo"}, "echo"},
      Suggestion{{"grant", "renew", "revoke", "read", "ping"}, "leases", has.words.contains("grant")},
      Suggestion{{"enqueue", "dequeue"}, "fifo-queue or total-queue"},
      Suggestion{{"enqueue", "dequeue", "drain"}, "total-queue"},
      Suggestion{{"acquire", "release"}, "mutex, owned-mutex or lock-safety"},
      Suggestion{{"generate"}, "unique-ids"},
      Suggestion{{"read", "transfer"}, "bank", has.balances},
      Suggestion{{"add", "increment", "decrement", "read"}, "counter or linearizable-counter", !many},
      Suggestion{{"add", "read"}, "set-full or linearizable-set", many},
      Suggestion{{"broadcast", "read"}, "set-full", has.words.contains("broadcast")},
      Suggestion{{"add", "remove", "contains", "read"}, "linearizable-set or crdt-set"},
      Suggestion{{"write", "read"}, "set-full, if each write adds an element", many && has.elements},
      Suggestion{{"get", "put", "append", "read", "write"}, "append", !many},
      Suggestion{{"put", "delete", "get", "stale-get", "range", "range-at", "transaction", "compact",
                  "defragment", "watch", "poll", "ping"},
                 "revisions"},
  };
  for (const Suggestion& each : suggestions) {
    const bool known = std::ranges::all_of(has.words, [&](std::string_view word) {
      return std::ranges::find(each.words, word) != each.words.end();
    });
    if (known && each.fits) return fmt::format("Choose a model with --model, such as {}", each.models);
  }
  return "Choose a model with --model. `ordeal list models` lists them";
}

}  // namespace ordeal
