#include "checkers/formats/loose_json.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <cmath>
#include <utility>

#include "checkers/formats/json_objects.h"
#include "checkers/formats/json_text.h"
#include "checkers/formats/jsonl.h"
#include "checkers/formats/jsonl_table.h"

namespace ordeal {
namespace {

constexpr std::int64_t kSecondNs = 1'000'000'000;
constexpr std::size_t kLooseObjectsTried = 100;
constexpr std::int64_t kNamesNotedMax = 8;

/// Takes a date apart, piece by piece. After a piece that does not fit, ok() is false.
class DateCursor {
 public:
  explicit DateCursor(std::string_view text) : text_(text) {}

  [[nodiscard]] bool ok() const { return ok_ && text_.empty(); }
  [[nodiscard]] bool at_digit() const { return !text_.empty() && text_[0] >= '0' && text_[0] <= '9'; }

  /// Takes one of the characters, if it comes next.
  bool take(std::string_view any) {
    const bool found = !text_.empty() && any.find(text_[0]) != std::string_view::npos;
    if (found) text_.remove_prefix(1);
    return found;
  }
  /// `before` has the separators that may come first. If it is empty, there is none.
  std::int64_t number(std::string_view before, int digits, std::int64_t low, std::int64_t high) {
    if (!before.empty() && !take(before)) ok_ = false;
    std::int64_t value = 0;
    int taken = 0;
    for (; taken < digits && at_digit(); ++taken, text_.remove_prefix(1))
      value = value * 10 + (text_[0] - '0');
    if (taken < digits || value < low || value > high) ok_ = false;
    return std::clamp(value, low, high);
  }

 private:
  std::string_view text_;
  bool ok_ = true;
};

std::int64_t days_since_1970(std::int64_t year, std::int64_t month, std::int64_t day) {
  constexpr std::array<int, 12> kDaysBefore = {0, 31, 59, 90, 120, 151, 181, 212, 243, 273, 304, 334};
  const auto leap_days_until = [](std::int64_t last) { return last / 4 - last / 100 + last / 400; };
  return (year - 1970) * 365 + leap_days_until(month > 2 ? year : year - 1) - leap_days_until(1969) +
         kDaysBefore[month - 1] + day - 1;
}

/// "2024-03-01T12:00:00.25+01:00" in nanoseconds since 1970. A time without an offset counts as UTC.
std::optional<std::int64_t> parse_iso_8601(std::string_view text) {
  DateCursor at(text);
  const std::int64_t year = at.number("", 4, 1700, 2200);
  const std::int64_t month = at.number("-", 2, 1, 12);
  const std::int64_t day = at.number("-", 2, 1, 31);
  std::int64_t second = days_since_1970(year, month, day) * 86'400;
  second += at.number("Tt ", 2, 0, 23) * 3600;
  second += at.number(":", 2, 0, 59) * 60;
  second += at.number(":", 2, 0, 60);
  std::int64_t fraction = 0;
  if (at.take(".,")) {
    for (std::int64_t unit = kSecondNs / 10; at.at_digit(); unit /= 10)
      fraction += at.number("", 1, 0, 9) * unit;
  }
  const int sign = at.take("+") ? 1 : at.take("-") ? -1 : 0;
  if (sign == 0) {
    at.take("Zz");
  } else {
    second -= sign * at.number("", 2, 0, 23) * 3600;
    if (at.take(":") || at.at_digit()) second -= sign * at.number("", 2, 0, 59) * 60;
  }
  return at.ok() ? std::optional(second * kSecondNs + fraction) : std::nullopt;
}

/// Calls `visit` with the members of each object, until it returns false or an object is malformed.
template <class Visit>
void visit_objects(std::string_view text, const Visit& visit) {
  JsonObjects objects(text);
  while (true) {
    const Result<std::optional<JsonObject>> object = objects.next();
    if (!object.ok() || !*object || !visit((*object)->members)) return;
  }
}

const Value& member_or_nil(const Value::Map& members, std::string_view name) {
  static const Value nil;
  const auto found = members.find(name);
  return found == members.end() ? nil : found->second;
}

/// Whether `"time":` is followed somewhere by a number that is not all digits. This is much quicker than
/// parsing a long history twice.
bool may_have_fractions(std::string_view text) {
  constexpr std::string_view kName = "\"time\"";
  for (std::size_t at = text.find(kName); at != std::string_view::npos; at = text.find(kName, at + 1)) {
    const std::size_t end = text.find_first_not_of(": \t\r\n-0123456789", at + kName.size());
    if (end != std::string_view::npos && (text[end] == '.' || text[end] == 'e' || text[end] == 'E'))
      return true;
  }
  return false;
}

bool is_nemesis_name(const Value& process) {
  return process == Value("nemesis") || process == Value(":nemesis") || process == Value("Nemesis");
}

bool is_foreign_node(const Value& node) {
  return node.as_int() != nullptr ||
         (node.as_string() != nullptr && parse_node_name(*node.as_string()) == kNoNode);
}

}  // namespace

LooseMembers::LooseMembers(std::string_view text) {
  if (!may_have_fractions(text)) return;
  visit_objects(text, [&](const Value::Map& members) {
    const double* time = member_or_nil(members, "time").as_double();
    if (time == nullptr) return true;
    // As seconds, a larger number would be centuries. It counts milliseconds or microseconds since 1970.
    for (time_unit_ns_ = kSecondNs; time_unit_ns_ > 1; time_unit_ns_ /= 1000) {
      if (std::abs(*time) * static_cast<double>(time_unit_ns_) < 4e18) break;
    }
    return false;
  });
}

Status LooseMembers::rewrite(Value::Map& members) {
  if (const auto process = members.find("process"); process != members.end()) {
    const Value& type = member_or_nil(members, "type");
    rewrite_process(process->second, type == Value("info") || type == Value(":info"));
  }
  const auto time = members.find("time");
  return time == members.end() || time->second.is_nil() ? Status() : rewrite_time(time->second);
}

void LooseMembers::rewrite_process(Value& process, bool ends) {
  if (is_nemesis_name(process)) {
    process = Value("nemesis");
    return;
  }
  if (!named_) named_ = process.as_string() != nullptr;
  if (!*named_ || (process.as_string() == nullptr && process.as_int() == nullptr)) return;
  const auto [known, is_new] = processes_.try_emplace(process, next_process_);
  if (is_new && next_process_++ < kNamesNotedMax)
    first_names_ +=
        fmt::format("{}{} is p{}", first_names_.empty() ? "" : ", ", to_text(process), known->second);
  process = Value(known->second);
  // The operation may still take effect, so what the client does next is of another process.
  if (ends) processes_.erase(known);
}

Status LooseMembers::rewrite_time(Value& time) {
  const std::optional<std::int64_t> date =
      time.as_string() != nullptr ? parse_iso_8601(*time.as_string()) : std::nullopt;
  if (!dated_) dated_ = date.has_value();
  const auto refuse = [&](std::string_view expected) {
    return invalid_argument(fmt::format("\"time\" is {}, expected {}", to_text(time), expected));
  };
  if (*dated_) {
    if (!date) return refuse("a date such as 2024-03-01T12:00:00.25Z, like the earlier timestamps");
    time = Value(*date);
  } else if (const std::int64_t* whole = time.as_int()) {
    std::int64_t ns = 0;
    if (__builtin_mul_overflow(*whole, time_unit_ns_, &ns))
      return refuse("a time in the same unit as the others");
    time = Value(ns);
  } else if (const double* number = time.as_double(); number != nullptr && time_unit_ns_ > 1) {
    if (std::abs(*number) * static_cast<double>(time_unit_ns_) >= 9e18)
      return refuse("a time in the same unit as the others");
    // In two parts, because the product would be rounded, and could overtake a whole time.
    const double units = std::floor(*number);
    const auto rest =
        static_cast<std::int64_t>(std::llround((*number - units) * static_cast<double>(time_unit_ns_)));
    time = Value(static_cast<std::int64_t>(units) * time_unit_ns_ + rest);
  }
  return {};
}

void LooseMembers::add_notes(std::vector<std::string>& notes) const {
  if (named_.value_or(false)) {
    notes.push_back(
        fmt::format("processes were numbered in order of appearance, with a new number after each info: {}{}",
                    first_names_, next_process_ > kNamesNotedMax ? ", ..." : ""));
  }
  if (dated_.value_or(false))
    notes.emplace_back("times are read as ISO 8601, in UTC unless they have an offset");
  if (time_unit_ns_ == 1) return;
  notes.push_back(fmt::format("a time has a fraction, so all times are read as {}seconds",
                              time_unit_ns_ == kSecondNs ? ""
                              : time_unit_ns_ == 1000    ? "micro"
                                                         : "milli"));
}

bool is_loose_jsonl(std::string_view head) {
  const std::string_view start = head.substr(std::min(head.find('{'), head.size()));
  bool loose = false;
  std::size_t tried = 0;
  visit_objects(head, [&](const Value::Map& members) {
    const Value& process = member_or_nil(members, "process");
    const Value& time = member_or_nil(members, "time");
    loose = (process.as_string() != nullptr && process != Value("nemesis")) || time.as_double() != nullptr ||
            time.as_string() != nullptr || is_foreign_node(member_or_nil(members, "node"));
    if (tried == 0 && !loose) {
      const std::string_view line = start.substr(0, start.find('\n'));
      const std::size_t last = line.find_last_not_of(" \t\r");
      loose = member_or_nil(members, "index") == Value(1) || line[last] != '}' || line.find('\r') < last;
    }
    return !loose && ++tried < kLooseObjectsTried;
  });
  return loose;
}

Result<ParsedHistory> parse_loose_jsonl(std::string_view text) {
  JsonObjects objects(text);
  LooseMembers loose(text);
  ParsedHistory parsed;
  std::map<Value, NodeId> nodes;
  std::optional<bool> named_nodes;
  std::int64_t first_index = 0;
  std::int64_t last_index = -1;
  while (true) {
    Result<std::optional<JsonObject>> object = objects.next();
    if (!object.ok()) return object.error();
    if (!*object) break;
    Value::Map& members = (*object)->members;
    const auto refuse = [&](const std::string& message) {
      return invalid_argument(fmt::format("line {}: {}", (*object)->line, message));
    };
    if (const Status rewritten = loose.rewrite(members); !rewritten.ok())
      return refuse(rewritten.error().message);
    if (const auto node = members.find("node"); node != members.end() && !node->second.is_nil()) {
      if (!named_nodes) named_nodes = is_foreign_node(node->second);
      const NodeId next(static_cast<std::uint32_t>(nodes.size() + 1));
      if (*named_nodes) node->second = node_name(nodes.try_emplace(node->second, next).first->second);
    }
    Result<Op> op = parse_jsonl_op(print_json(Value(std::move(members))));
    if (!op.ok()) return refuse(op.error().message);
    const auto position = static_cast<std::int64_t>(parsed.history.size());
    if (position == 0 && op->index == 1) first_index = 1;
    if (op->index <= last_index)
      return refuse(fmt::format("its index is {}, expected {}{}", op->index,
                                static_cast<std::uint64_t>(last_index) + 1, kIndexAdvice));
    last_index = std::exchange(op->index, position);
    if (last_index != position) op->extra.emplace("source-index", last_index);
    parsed.history.push_back(*std::move(op));
  }
  loose.add_notes(parsed.notes);
  if (first_index != 0) parsed.notes.emplace_back("the index counts from 1");
  if (!nodes.empty()) parsed.notes.emplace_back("nodes were renamed n1, n2, ... in order of appearance");
  if (parsed.notes.empty())
    parsed.notes.emplace_back(
        "the file does not have one operation per line, so each JSON object was read as one operation");
  return parsed;
}

}  // namespace ordeal
