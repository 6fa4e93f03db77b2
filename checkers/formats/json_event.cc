#include "checkers/formats/json_event.h"

#include "checkers/formats/plain_cursor.h"
#include "checkers/formats/plain_event.h"

#include <algorithm>
#include <array>

namespace ordeal {
namespace {

/// Each function returns false at anything that is not plain.
class JsonEventParser {
 public:
  JsonEventParser(std::string_view text, PlainEvent& event) : in_(text), event_(event) {}

  /// Reads one event and the blanks after it.
  bool parse() {
    const PlainCursor start = in_;
    if (!printed_members()) {
      in_ = start;
      event_.members = 0;
    }
    while (!take('}')) {
      const std::uint32_t before = event_.members;
      if (!any_members() || event_.members == before) return false;
    }
    skip_blanks();
    return event_.has(kRequired) && !may_have_short_reads();
  }
  bool take_newline() { return in_.take('\n'); }
  [[nodiscard]] std::size_t left() const { return in_.left(); }

 private:
  using enum PlainEvent::Member;

  static constexpr std::uint32_t kRequired = kIndex | kTime | kProcess | kType | kF;
  static constexpr std::size_t kDepthMax = 8;
  static constexpr ByteSet kBlanks = bytes_of(" \t\r");

  /// The beginning of nearly every line, exactly as print_jsonl writes it.
  bool printed_members() {
    PlainEvent& e = event_;
    e.members = kRequired | kKey | kValue;
    return in_.take(R"({"index":)") && in_.natural(e.index) &&        //
           in_.take(R"(,"time":)") && in_.natural(e.time) &&          //
           in_.take(R"(,"process":)") && in_.natural(e.process) &&    //
           in_.take(R"(,"type":")") && in_.type(e.type) &&            //
           in_.take(R"(","f":)") && in_.text(e.f) && !e.f.empty() &&  //
           in_.take(R"(,"key":)") && value(e.key) &&                  //
           in_.take(R"(,"value":)") && any_value();
  }

  /// Reads members for as long as they come in the order of print_jsonl. Another order takes several calls.
  bool any_members() {
    PlainEvent& e = event_;
    return member(R"("index")", kIndex, [&] { return in_.natural(e.index); }) &&
           member(R"("time")", kTime, [&] { return in_.integer(e.time); }) &&
           member(R"("process")", kProcess, [&] { return process(); }) &&
           member(R"("type")", kType, [&] { return in_.take('"') && in_.type(e.type) && in_.take('"'); }) &&
           member(R"("f")", kF, [&] { return in_.text(e.f) && !e.f.empty(); }) &&
           member(R"("key")", kKey, [&] { return value(e.key); }) &&
           member(R"("value")", kValue, [&] { return any_value(); }) &&
           member(R"("error")", kError, [&] { return in_.text(e.error); }) &&
           member(R"("node")", kNode, [&] { return in_.node(e.node); }) &&
           member(R"("intended")", kIntended, [&] { return in_.integer(e.intended); }) &&
           member(R"("session")", kSession, [&] { return in_.natural(e.session); }) &&
           member(R"("version")", kVersion, [&] { return in_.natural(e.version); }) &&
           member(R"("attempt")", kAttempt, [&] { return in_.natural(e.attempt); }) &&
           member(R"("seen")", kSeen, [&] { return value(e.seen); });
  }

  /// Reads the member with the brace or comma before it. True also if something else is next.
  template <class Read>
  bool member(std::string_view name, PlainEvent::Member which, const Read& read) {
    if (event_.has(which) || !take_name(name)) return true;
    event_.members |= which;
    if (!take(':')) return false;
    skip_blanks();
    return read();
  }
  bool take_name(std::string_view name) {
    const PlainCursor before = in_;
    if (take(event_.members == 0 ? '{' : ',')) {
      skip_blanks();
      if (in_.take(name)) return true;
    }
    in_ = before;
    return false;
  }

  void skip_blanks() { in_.skip_all(kBlanks); }
  bool take(char c) {
    if (in_.take(c)) return true;
    skip_blanks();
    return in_.take(c);
  }

  bool process() {
    if (in_.peek() != '"') return in_.natural(event_.process);
    event_.process = kNemesisProcess.value();
    return in_.take(R"("nemesis")");
  }

  bool value(PlainValue& out) {
    out.size = in_.take('[') ? 2 : 1;
    if (out.size == 1) return scalar(out.scalars[0]);
    return item(out.scalars[0]) && take(',') && item(out.scalars[1]) && take(']');
  }
  /// Only the member `value` may be a list of any shape.
  bool any_value() {
    const PlainCursor start = in_;
    if (value(event_.value)) return true;
    // A parser of its own reads the list, so that this one's cursor can stay in registers.
    JsonEventParser lists = *this;
    lists.in_ = start;
    event_.value.size = 0;
    const bool is_plain = lists.nested();
    in_ = lists.in_;
    return is_plain;
  }
  [[gnu::noinline, gnu::flatten]] bool nested() {
    std::array<std::int64_t, kDepthMax> counts{};  // items so far, of the open lists
    std::size_t depth = 0;
    event_.nested.clear();
    do {
      if (take('[')) {
        if (depth == kDepthMax) return false;
        counts[depth++] = 0;
        skip_blanks();
        if (in_.peek() != ']') continue;
      } else {
        if (depth == 0 || !item(event_.nested.emplace_back())) return false;
        ++counts[depth - 1];
      }
      while (depth > 0 && !take(',')) {
        if (!in_.take(']')) return false;
        event_.nested.push_back({PlainScalar::Kind::kEndOfList, counts[--depth], {}});
        if (depth > 0) ++counts[depth - 1];
      }
    } while (depth > 0);
    return true;
  }
  /// The general reader completes a step such as ["r", KEY].
  [[nodiscard]] bool may_have_short_reads() const {
    if (event_.value.size != 0 || event_.type == OpType::kOk || event_.f != "txn") return false;
    return std::any_of(event_.nested.begin(), event_.nested.end() - 1, [](const PlainScalar& each) {
      return each.kind == PlainScalar::Kind::kEndOfList && each.number == 2;
    });
  }
  bool item(PlainScalar& out) {
    skip_blanks();
    return scalar(out);
  }
  bool scalar(PlainScalar& out) {
    if (in_.peek() == 'n') {
      out.kind = PlainScalar::Kind::kNil;
      return in_.take("null");
    }
    if (in_.peek() == '"') {
      out.kind = PlainScalar::Kind::kString;
      return in_.text(out.text);
    }
    out.kind = PlainScalar::Kind::kInteger;
    return in_.integer(out.number);
  }

  PlainCursor in_;
  PlainEvent& event_;
};

}  // namespace

bool add_plain_event(std::string_view line, std::int64_t index, HistoryTable& table) {
  if (line.size() < PlainCursor::kSizeMin) return false;
  PlainEvent event;
  JsonEventParser parser(line, event);
  return parser.parse() && parser.left() == 0 && event.index == index && PlainEventWriter(table).add(event);
}

// Flattened, so that the names are compared as constants and the cursor stays in registers.
[[gnu::flatten]] std::size_t add_plain_lines(std::string_view text, std::int64_t index, HistoryTable& table) {
  if (text.size() < PlainCursor::kSizeMin) return 0;
  PlainEvent event;
  JsonEventParser parser(text, event);
  PlainEventWriter writer(table);
  std::size_t left = text.size();
  while (index < INT64_MAX && parser.parse() && parser.take_newline() && event.index == index++ &&
         writer.add(event))
    left = parser.left();
  return text.size() - left;
}

}  // namespace ordeal
