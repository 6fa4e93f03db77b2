#include "checkers/formats/jepsen_log.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <map>
#include <optional>

#include "checkers/formats/edn_text.h"
#include "checkers/formats/foreign_ops.h"
#include "common/text_parts.h"

namespace ordeal {
namespace {

/// Who writes the lines of operations, until 2026 and since, and what may be between it and the process.
constexpr std::array<std::string_view, 2> kMarks = {"jepsen.util", "jepsen.print"};
constexpr std::array<std::string_view, 3> kMarkEnds = {" - ", ": ", " "};
constexpr std::string_view kTimedOut = ":timed-out";

/// process, type, f and value of one line.
using Fields = std::array<std::string_view, 4>;

/// What stands behind the logger's name; nothing when it is not there.
std::optional<std::string_view> behind_mark(std::string_view line) {
  for (const std::string_view mark : kMarks) {
    const std::size_t at = line.find(mark);
    if (at == std::string_view::npos) continue;
    const std::string_view rest = line.substr(at + mark.size());
    for (const std::string_view end : kMarkEnds) {
      if (rest.starts_with(end)) return rest.substr(end.size());
    }
  }
  return std::nullopt;
}

/// Whether it begins with a process, as the lines of history.txt do, which have no logger.
bool begins_with_process(std::string_view line) {
  const std::string_view first = line.substr(0, line.find_first_of(" \t"));
  return first == ":nemesis" ||
         (!first.empty() && first.find_first_not_of("0123456789") == std::string_view::npos);
}

/// Nothing when the line is no operation.
std::optional<Fields> split(std::string_view line) {
  const std::optional<std::string_view> logged = behind_mark(line);
  if (!logged && !begins_with_process(line)) return std::nullopt;
  line = logged.value_or(line);
  if (line.ends_with('\r')) line.remove_suffix(1);
  const std::string_view gap = line.find('\t') == std::string_view::npos ? " " : "\t";
  Fields fields;
  for (std::size_t i = 0; i + 1 < fields.size(); ++i) {
    const std::size_t size = line.find(gap);
    if (size == std::string_view::npos) return std::nullopt;
    fields[i] = line.substr(0, size);
    line.remove_prefix(gap == " " ? std::min(line.find_first_not_of(' ', size), line.size()) : size + 1);
  }
  // Without tabs, or a logger, it could be any sentence.
  if ((gap == " " || !logged) && !fields[1].starts_with(':')) return std::nullopt;
  // Some lines have a fifth field, the error.
  fields[3] = line;
  return fields;
}

/// Nothing unless the text is nil or a small number, written in the usual way.
std::optional<Value> parse_plain_value(std::string_view text) {
  if (text == "nil") return Value();
  const auto number = to_number<std::uint32_t>(text);
  if (!number || (text.size() > 1 && text.front() == '0')) return std::nullopt;
  return Value(std::int64_t{*number});
}

/// Nothing unless the text is one EDN value. Nearly all are plain or a pair of plain ones, which are not
/// worth starting the parser for.
std::optional<Value> parse_log_value(std::string_view text) {
  if (std::optional<Value> plain = parse_plain_value(text)) return plain;
  if (const std::size_t space = text.find(' ');
      text.starts_with('[') && text.ends_with(']') && space != std::string_view::npos) {
    std::optional<Value> first = parse_plain_value(text.substr(1, space - 1));
    std::optional<Value> second = parse_plain_value(text.substr(space + 1, text.size() - space - 2));
    if (first && second) return Value(Value::List{*std::move(first), *std::move(second)});
  }
  Result<std::vector<EdnForm>> forms = parse_edn(text);
  if (!forms.ok() || forms->size() != 1) return std::nullopt;
  return std::move(forms->front().value);
}

class LogReader {
 public:
  Status read(std::string_view line) {
    const std::optional<Fields> fields = split(line);
    if (!fields) {
      ++skipped_;
      return {};
    }
    Op op;
    const auto& [process, type, f, value] = *fields;
    if (!parse_process(process, op.process))
      return wrong(process, "a process: a non-negative integer or :nemesis");
    const std::optional<OpType> parsed = type.starts_with(':') ? parse_op_type(type.substr(1)) : std::nullopt;
    if (!parsed) return wrong(type, ":invoke, :ok, :fail or :info");
    if (f.size() < 2 || !f.starts_with(':')) return wrong(f, "an operation, such as :read");
    op.type = *parsed;
    op.f = f.substr(1);
    if (Status status = read_value(value, op); !status.ok()) return status;
    ops_.add(std::move(op), std::nullopt);
    return {};
  }

  Result<ParsedHistory> finish() && {
    if (ops_.empty() && skipped_ > 0) {
      return invalid_argument(fmt::format(
          "none of the {} lines is an operation. Expected \"{}: PROCESS \\t :TYPE \\t :F \\t VALUE\"",
          skipped_, kMarks[0]));
    }
    Result<ParsedHistory> finished = std::move(ops_).settle();
    if (!finished.ok()) return finished;
    ParsedHistory& parsed = *finished;
    if (skipped_ > 0)
      parsed.notes.push_back(fmt::format("skipped {} lines that are not operations", skipped_));
    if (mismatches_ > 0) {
      parsed.notes.push_back(
          fmt::format("{} compare-and-sets failed without a reason, and are assumed to have seen a different "
                      "value. The model cas-register ignores such failures",
                      mismatches_));
    }
    return finished;
  }

 private:
  static Error wrong(std::string_view found, std::string_view what) {
    return {ErrorCode::kInvalidArgument, fmt::format("\"{}\", expected {}", found, what)};
  }

  static bool parse_process(std::string_view text, ProcessId& process) {
    process = kNemesisProcess;
    if (text == ":nemesis") return true;
    process = ProcessId(to_number<std::int64_t>(text).value_or(-1));
    return process.value() >= 0;
  }

  Status read_value(std::string_view text, Op& op) {
    const std::size_t tab = text.find('\t');
    const std::string_view error = tab == std::string_view::npos ? std::string_view() : text.substr(tab + 1);
    std::optional<Value> value = parse_log_value(text.substr(0, tab));
    if (!value) return wrong(text, "one EDN value");
    op.value = *std::move(value);
    op.error = error.starts_with(':') ? error.substr(1) : error;
    if (op.type == OpType::kInvoke) {
      invoked_[op.process] = op.value;
    } else if (op.value == Value(kTimedOut)) {
      op.value = invoked_[op.process];
      op.error = kTimedOut.substr(1);
    }
    if (op.type != OpType::kFail) return {};
    if (op.error == kTimedOut.substr(1) && op.f != "read") op.type = OpType::kInfo;
    if (op.error.empty() && op.f == "cas") {
      op.error = "mismatch";
      ++mismatches_;
    }
    return {};
  }

  ForeignOps ops_;
  std::map<ProcessId, Value> invoked_;  ///< arguments of each process's last invocation
  std::size_t skipped_ = 0;
  std::size_t mismatches_ = 0;  ///< that only the missing reason tells of
};

/// As Porcupine matches it. It skips all other lines without a word.
Result<std::string> log_number(const Value& value) {
  if (const std::int64_t* n = value.as_int(); n != nullptr && *n >= 0) return fmt::format("{}", *n);
  return invalid_argument(fmt::format(
      "{} is not a non-negative integer, and Porcupine reads no other values from a log", to_text(value)));
}

/// What an operation is invoked with.
Result<std::string> log_argument(const Op& call) {
  if (call.f == "read") return std::string("nil");
  if (call.f == "write") return log_number(call.value);
  const Value::List* pair = call.value.as_list();
  if (call.f != "cas" || pair == nullptr || pair->size() != 2)
    return invalid_argument(
        fmt::format("{} of {} is not a read, write or cas of a register", call.f, to_text(call.value)));
  const Result<std::string> expected = log_number(pair->front());
  const Result<std::string> fresh = log_number(pair->back());
  if (!expected.ok() || !fresh.ok()) return expected.ok() ? fresh : expected;
  return fmt::format("[{} {}]", *expected, *fresh);
}

class LogPrinter {
 public:
  explicit LogPrinter(const History& history) : history_(history), lines_(history.size()) {}

  Result<PrintedHistory> print() && {
    for (const Operation& operation : pair_operations(history_)) {
      if (Status added = add(operation); !added.ok()) {
        return invalid_argument(
            fmt::format("operation {}: {}", history_[operation.invoke].index, added.error().message));
      }
    }
    PrintedHistory printed;
    for (const std::string& line : lines_) printed.text += line;
    const auto nemesis = std::ranges::count(history_, kNemesisProcess, &Op::process);
    note_left_out(static_cast<std::size_t>(nemesis), "nemesis events were", printed.notes);
    note_left_out(failed_, "failed operations were", printed.notes);
    note_left_out(met_, "values seen by failed compare-and-sets were", printed.notes);
    if (key_ && !key_->is_nil())
      printed.notes.push_back(fmt::format("the key of all operations, {}, was left out", to_text(*key_)));
    return printed;
  }

 private:
  Status add(const Operation& operation) {
    const Op& call = history_[operation.invoke];
    if (key_.value_or(call.key) != call.key) {
      return invalid_argument(
          fmt::format("its key is {} and other operations have the key {}, but this format has no keys. "
                      "Convert to edn-independent, or convert one key at a time",
                      to_text(call.key), to_text(*key_)));
    }
    key_ = call.key;
    const Result<std::string> argument = log_argument(call);
    if (!argument.ok()) return argument.error();
    const Op* end = operation.complete ? &history_[*operation.complete] : nullptr;
    const bool failed = end != nullptr && end->type == OpType::kFail;
    const bool mismatch = failed && call.f == "cas" && end->error == "mismatch";
    if (failed && !mismatch) {
      ++failed_;
      return {};
    }
    if (mismatch && end->extra.contains("seen")) ++met_;
    line(operation.invoke, *argument);
    if (end == nullptr) return {};
    if (end->type == OpType::kInfo) {
      line(*operation.complete, kTimedOut);
    } else if (call.f == "read" && !end->value.is_nil()) {
      const Result<std::string> answer = log_number(end->value);
      if (!answer.ok()) return answer.error();
      line(*operation.complete, *answer);
    } else {
      line(*operation.complete, *argument);
    }
    return {};
  }

  void line(std::size_t position, std::string_view value) {
    const Op& op = history_[position];
    lines_[position] =
        fmt::format("INFO  {} - {}\t:{}\t:{}\t{}\n", kMarks[0], op.process, to_text(op.type), op.f, value);
  }

  const History& history_;
  std::vector<std::string> lines_;  ///< by position; empty for what is left out
  std::optional<Value> key_;        ///< of all so far
  std::size_t failed_ = 0;
  std::size_t met_ = 0;
};

}  // namespace

bool looks_like_jepsen_log(std::string_view text) {
  while (!text.empty()) {
    const std::size_t end = text.find('\n');
    if (const std::optional<Fields> fields = split(text.substr(0, end));
        fields && (*fields)[1].starts_with(':') && parse_op_type((*fields)[1].substr(1)))
      return true;
    text.remove_prefix(end == std::string_view::npos ? text.size() : end + 1);
  }
  return false;
}

Result<ParsedHistory> parse_jepsen_log(std::string_view text) {
  LogReader reader;
  for (std::size_t line = 1; !text.empty(); ++line) {
    const std::size_t end = text.find('\n');
    if (Status status = reader.read(text.substr(0, end)); !status.ok()) {
      return Error{status.error().code, fmt::format("line {}: {}", line, status.error().message)};
    }
    text.remove_prefix(end == std::string_view::npos ? text.size() : end + 1);
  }
  return std::move(reader).finish();
}

Result<PrintedHistory> print_jepsen_log(const History& history) {
  return LogPrinter(history).print();
}

}  // namespace ordeal
