#include "checkers/formats/jepsen_print.h"

#include <fmt/format.h>

#include <algorithm>
#include <limits>
#include <map>
#include <optional>
#include <set>
#include <string_view>

#include "checkers/formats/edn_print.h"
#include "checkers/micro_op.h"
#include "common/byte_text.h"

namespace ordeal {
namespace {

constexpr std::string_view kOwnPrefix = "ordeal/";

Error about_op(const Op& op, std::string_view what) {
  return invalid_argument(fmt::format("operation {}: {}", op.index, what));
}

/// Appends one map; what goes wrong first is kept.
class OpPrinter {
 public:
  OpPrinter(std::string& out, const Op& op, EdnValues values) : out_(out), op_(op), values_(values) {}

  Status print() {
    const bool nemesis = op_.process == kNemesisProcess;
    out_ += nemesis ? "{:process :nemesis" : fmt::format("{{:process {}", op_.process);
    out_ += fmt::format(", :type :{}, :f ", to_text(nemesis ? OpType::kInfo : op_.type));
    keep(append_edn_word(out_, op_.f));
    if (values_ == EdnValues::kIndependent && !nemesis) {
      if (op_.key.is_nil())
        keep(invalid_argument("it has no key, but this format needs values of the form [key value]"));
      member("value", Value::List{op_.key, op_.value});
    } else {
      if (!op_.key.is_nil()) member("key", op_.key);
      member("value", op_.value);
    }
    if (!op_.error.empty()) {
      out_ += ", :error ";
      keep(append_edn_word(out_, op_.error));
    }
    out_ += fmt::format(", :time {}, :index {}", op_.time.ns(), op_.index);
    if (nemesis) out_ += fmt::format(", :ordeal/type :{}", to_text(op_.type));
    if (op_.node != kNoNode) out_ += fmt::format(", :ordeal/node \"{}\"", node_name(op_.node));
    if (op_.intended) out_ += fmt::format(", :ordeal/intended {}", op_.intended->ns());
    number("session", op_.session);
    number("version", op_.version);
    number("attempt", op_.attempt);
    for (const auto& [name, value] : op_.extra) extra(name, value);
    out_ += "}\n";
    return problem_ ? Status(*problem_) : Status();
  }

 private:
  void keep(const Status& status) {
    if (!status.ok() && !problem_) problem_ = about_op(op_, status.error().message);
  }
  void member(std::string_view name, const Value& value) {
    out_ += fmt::format(", :{} ", name);
    keep(append_edn(out_, value, 2));
  }
  void extra(std::string_view name, const Value& value) {
    if (is_jepsen_member(name))
      keep(invalid_argument(
          fmt::format("the extra member \"{}\" has the same name as a standard member", name)));
    out_ += ", ";
    keep(append_edn_word(out_, name));
    out_ += ' ';
    keep(append_edn(out_, value, 2));
  }
  void number(std::string_view name, const std::optional<std::uint64_t>& n) {
    if (!n) return;
    if (*n > static_cast<std::uint64_t>(std::numeric_limits<std::int64_t>::max()))
      keep(invalid_argument(fmt::format("the {} {} does not fit into a signed 64-bit integer", name, *n)));
    out_ += fmt::format(", :{}{} {}", kOwnPrefix, name, *n);
  }

  std::string& out_;
  const Op& op_;
  EdnValues values_;
  std::optional<Error> problem_;
};

/// Whether a transaction has a step that only the workload queries records.
bool has_row_lists(const Value& value) {
  return value.as_list() != nullptr && std::ranges::any_of(*value.as_list(), [](const Value& step) {
           const std::optional<MicroOp> micro = as_micro_op(step);
           return micro &&
                  (micro->f == "scan" || (micro->version != nullptr && micro->version->as_list() != nullptr));
         });
}

/// The same transaction with Elle's words. Nothing when it is none.
std::optional<Value> micro_ops(const Value& value) {
  const Value::List* list = value.as_list();
  if (list == nullptr) return std::nullopt;
  Value::List out;
  for (const Value& each : *list) {
    const std::optional<MicroOp> micro = as_micro_op(each);
    if (!micro) return std::nullopt;
    out.push_back(Value::List{":" + std::string(micro->f), *micro->key, *micro->value});
  }
  return out;
}

/// A read, write or cas of a register as a transaction. Nothing when it is none.
std::optional<Value> register_micro_ops(const Op& op) {
  if (op.key.is_nil()) return std::nullopt;
  const auto access = [&op](const char* word, const Value& value) {
    return Value(Value::List{word, op.key, value});
  };
  if (op.f == "read") return Value(Value::List{access(":r", op.value)});
  if (op.f == "write") return Value(Value::List{access(":w", op.value)});
  const Value::List* pair = op.value.as_list();
  if (op.f != "cas" || pair == nullptr || pair->size() != 2) return std::nullopt;
  const Value read = access(":r", op.type == OpType::kOk ? pair->front() : Value());
  return Value(Value::List{read, access(":w", pair->back())});
}

class EllePrinter {
 public:
  Result<PrintedHistory> print(const History& history) && {
    for (const Operation& operation : pair_operations(history)) look_at_cas(history, operation);
    for (const Op& op : history) {
      if (op.process == kNemesisProcess) {
        ++nemesis_;
      } else if (Status added = add(op); !added.ok()) {
        return added.error();
      }
    }
    Result<PrintedHistory> printed = print_edn_history(transactions_);
    if (!printed.ok()) return printed;
    note_left_out(nemesis_, "nemesis events were", printed->notes);
    note_left_out(mismatches_, "failed compare-and-sets saw a different value, and this fact was",
                  printed->notes);
    const auto deletes = [](const Op& op) {
      return op.type == OpType::kInvoke && op.f == "write" && op.value.is_nil();
    };
    if (std::ranges::any_of(history, deletes))
      printed->notes.emplace_back(
          "the history has deletes. Elle takes each read of nil for the initial state, so it may report "
          "false "
          "anomalies");
    note_left_out(unknown_,
                  "compare-and-sets have an unknown outcome, and the values that they may have seen were",
                  printed->notes);
    return printed;
  }

 private:
  /// Elle knows no compare-and-set, and takes nothing from what failed. But who met another value and says
  /// which has read it.
  void look_at_cas(const History& history, const Operation& operation) {
    const Op& call = history[operation.invoke];
    if (call.f != "cas" || call.key.is_nil()) return;
    const Op* end = operation.complete ? &history[*operation.complete] : nullptr;
    if (end == nullptr || end->type == OpType::kInfo) ++unknown_;
    if (end == nullptr || end->type != OpType::kFail || end->error != "mismatch") return;
    const auto seen = end->extra.find("seen");
    const Value::List* pair = call.value.as_list();
    if (seen == end->extra.end() || pair == nullptr || pair->empty() || seen->second == pair->front()) {
      ++mismatches_;
      return;
    }
    reads_.emplace(call.index, Value());
    reads_.emplace(end->index, seen->second);
  }

  Status add(const Op& op) {
    Op copy = op;
    if (const auto read = reads_.find(op.index); read != reads_.end()) {
      copy.f = "read";
      copy.value = read->second;
      if (op.type == OpType::kFail) copy.type = OpType::kOk;
      copy.error.clear();
      copy.extra.erase("seen");
    }
    if (has_row_lists(op.value))
      return about_op(op,
                      "Elle knows neither table scans nor a row's list of values. Convert to edn instead");
    std::optional<Value> value = register_micro_ops(copy);
    if (!value) value = op.key.is_nil() ? micro_ops(op.value) : std::nullopt;
    if (!value)
      return about_op(
          op, fmt::format("{} of {} is neither a list of [F KEY VALUE] nor a read, write or cas of a key",
                          op.f, to_text(op.value)));
    copy.f = "txn";
    copy.key = {};
    copy.value = *std::move(value);
    copy.index = static_cast<std::int64_t>(transactions_.size());
    transactions_.push_back(std::move(copy));
    return {};
  }

  History transactions_;
  std::map<std::int64_t, Value> reads_;  ///< by index: what failed but read this
  std::size_t nemesis_ = 0;
  std::size_t mismatches_ = 0;
  std::size_t unknown_ = 0;
};

/// Texts that a key or value of Porcupine's lines may be. All of one history are of one kind, so that 5 and
/// "5" do not become the same.
class KvText {
 public:
  /// The error says what is wrong. `absent`: whether the empty text stands for that already.
  Result<std::string> text_of(const Value& value, std::string_view what, bool absent = false) {
    const std::int64_t* integer = value.as_int();
    const std::string* text = value.as_string();
    if (integer == nullptr && text == nullptr)
      return invalid_argument(fmt::format("the {} {} is not a string or an integer", what, to_text(value)));
    const bool integers = integer != nullptr;
    if (integers_.value_or(integers) != integers)
      return invalid_argument(fmt::format("the {} {} is {}, but earlier ones were not", what, to_text(value),
                                          integers ? "an integer" : "a string"));
    integers_ = integers;
    if (integers) return fmt::format("{}", *integer);
    if (text->empty() && !absent)
      return invalid_argument(fmt::format("the {} is empty, which this format reads as absent", what));
    if (!is_utf8(*text) || text->find_first_of("\"\\\n\r") != std::string::npos)
      return invalid_argument(fmt::format(
          "the {} {} contains a quote, a backslash, a line break or invalid UTF-8", what, to_text(value)));
    return *text;
  }

 private:
  std::optional<bool> integers_;
};

/// The word of Porcupine for an operation of ours, or one of its own; empty when it has none.
std::string_view kv_word(std::string_view f) {
  if (f == "read" || f == "get") return "get";
  if (f == "write" || f == "put") return "put";
  return f == "append" ? f : std::string_view();
}

class KvPrinter {
 public:
  Result<PrintedHistory> print(const History& history) && {
    for (const Operation& operation : pair_operations(history)) mark(history, operation);
    for (const Op& op : history) {
      if (op.process == kNemesisProcess) {
        ++nemesis_;
        continue;
      }
      if (left_out_.contains(op.index)) continue;
      if (Status line = append(op); !line.ok()) return about_op(op, line.error().message);
    }
    note_left_out(nemesis_, "nemesis events were", printed_.notes);
    note_left_out(failed_, "failed operations were", printed_.notes);
    note_left_out(reads_, "reads with an unknown outcome were", printed_.notes);
    note_left_out(unknown_, "completions with an unknown outcome were", printed_.notes);
    return std::move(printed_);
  }

 private:
  /// Porcupine takes the empty text for the answer that a read never got, so such a read is left out. A write
  /// may have been.
  void mark(const History& history, const Operation& operation) {
    const Op& call = history[operation.invoke];
    const OpType outcome = operation.complete ? history[*operation.complete].type : OpType::kInfo;
    if (outcome == OpType::kOk) return;
    const bool read = kv_word(call.f) == "get";
    if (operation.complete) left_out_.insert(history[*operation.complete].index);
    if (read || outcome == OpType::kFail) left_out_.insert(call.index);
    if (outcome == OpType::kFail) {
      ++failed_;
    } else if (read) {
      ++reads_;
    } else if (operation.complete) {
      ++unknown_;
    }
  }

  Status append(const Op& op) {
    const std::string_view word = kv_word(op.f);
    if (word.empty())
      return invalid_argument(fmt::format(
          "{} is not a read, write or append, and Porcupine's format has only get, put and append", op.f));
    if (word == "append" && op.value.as_string() == nullptr)
      return invalid_argument(
          fmt::format("{} is appended, but Porcupine can append only strings", to_text(op.value)));
    const Result<std::string> key = keys_.text_of(op.key, "key");
    if (!key.ok()) return key.error();
    std::string value = "nil";
    if (word != "get" || op.type == OpType::kOk) {
      const Result<std::string> text = word == "get" && op.value.is_nil()
                                           ? Result<std::string>("")
                                           : values_.text_of(op.value, "value", word == op.f);
      if (!text.ok()) return text.error();
      value = '"' + *text + '"';
    }
    printed_.text += fmt::format("{{:process {}, :type :{}, :f :{}, :key \"{}\", :value {}}}\n", op.process,
                                 to_text(op.type), word, *key, value);
    return {};
  }

  PrintedHistory printed_;
  KvText keys_;
  KvText values_;
  std::set<std::int64_t> left_out_;  ///< by index
  std::size_t nemesis_ = 0;
  std::size_t failed_ = 0;
  std::size_t reads_ = 0;
  std::size_t unknown_ = 0;
};

}  // namespace

Result<PrintedHistory> print_edn_history(const History& history, EdnValues values) {
  PrintedHistory printed;
  for (const Op& op : history) {
    if (Status status = OpPrinter(printed.text, op, values).print(); !status.ok()) return status.error();
  }
  return printed;
}

Result<PrintedHistory> print_elle_edn(const History& history) {
  return EllePrinter().print(history);
}

Result<PrintedHistory> print_porcupine_kv(const History& history) {
  return KvPrinter().print(history);
}

}  // namespace ordeal
