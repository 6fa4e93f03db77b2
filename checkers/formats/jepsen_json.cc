#include "checkers/formats/jepsen_json.h"

#include <fmt/format.h>

#include <cmath>
#include <limits>
#include <utility>

#include "checkers/formats/foreign_ops.h"
#include "checkers/formats/jepsen_op.h"
#include "checkers/formats/json_objects.h"
#include "checkers/formats/json_text.h"
#include "checkers/formats/loose_json.h"
#include "checkers/micro_op.h"
#include "common/byte_text.h"

namespace ordeal {
namespace {

/// Whether the value is read back from its JSON; the error says why not.
Status check_has_json(const Value& value, std::size_t depth = 1) {
  if (const double* number = value.as_double(); number != nullptr && !std::isfinite(*number))
    return invalid_argument(fmt::format("JSON cannot represent the number {}", *number));
  const Value::List* list = value.as_list();
  const Value::Map* map = value.as_map();
  if (list == nullptr && map == nullptr) return {};
  if (depth > kJsonDepthMax) return invalid_argument(fmt::format("nested deeper than {}", kJsonDepthMax));
  if (list != nullptr) {
    for (const Value& item : *list) {
      if (Status status = check_has_json(item, depth + 1); !status.ok()) return status;
    }
    return {};
  }
  if (map->size() == 1 && map->begin()->first == "base64")
    return invalid_argument("a map whose only key is base64 would be read back as a string");
  for (const auto& [name, item] : *map) {
    if (!is_utf8(name)) return invalid_argument("JSON cannot represent a member name that is not UTF-8");
    if (Status status = check_has_json(item, depth + 1); !status.ok()) return status;
  }
  return {};
}

/// The reader takes one colon off.
std::string json_word(std::string_view word) {
  return (word.starts_with(':') ? ":" : "") + std::string(word);
}

/// EDN's keywords begin with a colon, and elle-cli makes keywords of what does not.
Value without_keywords(const Value& value) {
  Value out = value;
  if (out.as_list() == nullptr) return out;
  for (Value& step : *out.as_list()) {
    const std::optional<MicroOp> micro = as_micro_op(step);
    if (!micro || (micro->f != "r" && micro->f != "w" && micro->f != "append")) return value;
    step.as_list()->front() = Value(std::string(micro->f));
  }
  return out;
}

/// Gathers the members of one operation; what goes wrong first is kept.
class JsonMembers {
 public:
  Result<Value> of(const Op& op) && {
    const bool nemesis = op.process == kNemesisProcess;
    add("process", nemesis ? Value("nemesis") : Value(op.process.value()));
    add("type", to_text(nemesis ? OpType::kInfo : op.type));
    add("f", json_word(op.f));
    if (!op.key.is_nil()) add("key", op.key);
    add("value", without_keywords(op.value));
    if (!op.error.empty()) add("error", json_word(op.error));
    add("time", op.time.ns());
    add("index", op.index);
    if (nemesis) add("ordeal/type", to_text(op.type));
    if (op.node != kNoNode) add("ordeal/node", node_name(op.node));
    if (op.intended) add("ordeal/intended", op.intended->ns());
    number("ordeal/session", op.session);
    number("ordeal/version", op.version);
    number("ordeal/attempt", op.attempt);
    for (const auto& [name, value] : op.extra) {
      if (is_jepsen_member(name))
        keep(invalid_argument(
            fmt::format("the extra member \"{}\" has the same name as a standard member", name)));
      add(json_word(name), value);
    }
    Value all(std::move(members_));
    keep(check_has_json(all));
    if (problem_) return Error{problem_->code, fmt::format("operation {}: {}", op.index, problem_->message)};
    return all;
  }

 private:
  void keep(const Status& status) {
    if (!status.ok() && !problem_) problem_ = status.error();
  }
  void add(std::string name, Value value) { members_.emplace(std::move(name), std::move(value)); }
  void number(std::string_view name, const std::optional<std::uint64_t>& n) {
    if (!n) return;
    if (*n > static_cast<std::uint64_t>(std::numeric_limits<std::int64_t>::max()))
      keep(invalid_argument(fmt::format("{} {} does not fit into a signed 64-bit integer", name, *n)));
    add(std::string(name), static_cast<std::int64_t>(*n));
  }

  Value::Map members_;
  std::optional<Error> problem_;
};

}  // namespace

Result<ParsedHistory> parse_jepsen_json(std::string_view text) {
  JsonObjects objects(text);
  ForeignOps ops;
  LooseMembers loose(text);
  JepsenOps reader(JepsenSyntax::kJson);
  while (true) {
    Result<std::optional<JsonObject>> object = objects.next();
    if (!object.ok()) return object.error();
    if (!*object) break;
    JsonObject& found = **object;
    const Status rewritten = loose.rewrite(found.members);
    Result<JepsenOp> read = rewritten.ok() ? reader.read(std::move(found.members)) : rewritten.error();
    if (!read.ok())
      return Error{read.error().code, fmt::format("line {}: {}", found.line, read.error().message)};
    ops.add(*std::move(read));
  }
  Result<ParsedHistory> parsed = std::move(ops).settle();
  if (parsed.ok()) loose.add_notes(parsed->notes);
  return parsed;
}

Result<PrintedHistory> print_jepsen_json(const History& history) {
  PrintedHistory printed;
  const char* separator = "[";
  for (const Op& op : history) {
    const Result<Value> members = JsonMembers().of(op);
    if (!members.ok()) return members.error();
    printed.text += std::exchange(separator, ",\n");
    append_json(printed.text, *members);
  }
  printed.text += history.empty() ? "[]\n" : "]\n";
  return printed;
}

}  // namespace ordeal
