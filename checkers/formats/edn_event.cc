#include "checkers/formats/edn_event.h"

#include "checkers/formats/plain_cursor.h"

namespace ordeal {
namespace {

/// Each function returns false at anything that is not plain.
class EdnEventParser {
 public:
  EdnEventParser(std::string_view text, PlainEvent& event) : in_(text), event_(event) {}

  bool parse() {
    event_.members = 0;
    in_.take("#jepsen.history.Op");
    if (!in_.take('{')) return false;
    while (!in_.take('}')) {
      if (!in_.take(':') || !member() || !end_item()) return false;
    }
    return event_.has(kProcess | kType | kF);
  }
  [[nodiscard]] std::size_t left() const { return in_.left(); }

 private:
  using enum PlainEvent::Member;

  static constexpr ByteSet kBlanks = bytes_of(" ,");
  static constexpr ByteSet kWordBytes = printable_bytes_except(" ,;:\"\\()[]{}");

  bool member() {
    PlainEvent& e = event_;
    if (in_.take("index ")) return first(kIndex) && in_.natural(e.index);
    if (in_.take("time ")) return first(kTime) && in_.integer(e.time);
    if (in_.take("type ")) return first(kType) && in_.take(':') && in_.type(e.type);
    if (in_.take("process ")) return first(kProcess) && in_.natural(e.process);
    if (in_.take("f ")) return first(kF) && keyword(e.f);
    if (in_.take("value ")) return first(kValue) && value(e.value);
    if (in_.take("key ")) return first(kKey) && value(e.key);
    if (in_.take("error ")) return first(kError) && error();
    if (in_.take("seen ")) return first(kSeen) && value(e.seen);
    if (!in_.take("ordeal/")) return false;
    if (in_.take("node ")) return first(kNode) && in_.node(e.node);
    if (in_.take("intended ")) return first(kIntended) && in_.integer(e.intended);
    if (in_.take("session ")) return first(kSession) && in_.natural(e.session);
    if (in_.take("version ")) return first(kVersion) && in_.natural(e.version);
    return in_.take("attempt ") && first(kAttempt) && in_.natural(e.attempt);
  }
  /// Notes the member. False if the map had it already.
  bool first(PlainEvent::Member which) {
    const bool had = event_.has(which);
    event_.members |= which;
    return !had;
  }

  /// Skips the blanks after an item. Without this test, 1.5 would be read as 1 and :okay as :ok.
  bool end_item() {
    const std::size_t before = in_.left();
    in_.skip_all(kBlanks);
    return in_.left() < before || in_.peek() == '}' || in_.peek() == ']';
  }

  /// Gives its name without the colon.
  bool keyword(std::string_view& out) {
    if (!in_.take(':')) return false;
    const char* const begin = in_.at();
    in_.skip_all(kWordBytes);
    out = in_.since(begin);
    return !out.empty();
  }
  bool error() {
    if (in_.peek() == ':') return keyword(event_.error);
    return in_.text(event_.error) && !event_.error.starts_with(':');
  }

  bool value(PlainValue& out) {
    out.size = 1;
    if (!in_.take('[')) return scalar(out.scalars[0]);
    if (!item(out.scalars[0])) return false;
    out.size = in_.take('[') ? 3 : 2;
    if (!item(out.scalars[1])) return false;
    return (out.size == 2 || (item(out.scalars[2]) && in_.take(']'))) && in_.take(']');
  }
  bool item(PlainScalar& out) { return scalar(out) && end_item(); }

  bool scalar(PlainScalar& out) {
    if (in_.take("nil")) {
      out.kind = PlainScalar::Kind::kNil;
      return true;
    }
    if (in_.peek() != '"' && in_.peek() != ':') {
      out.kind = PlainScalar::Kind::kInteger;
      return in_.integer(out.number);
    }
    out.kind = PlainScalar::Kind::kString;
    if (in_.peek() == '"') return in_.text(out.text);
    const char* const colon = in_.at();
    const bool named = keyword(out.text);
    out.text = in_.since(colon);
    return named;
  }

  PlainCursor in_;
  PlainEvent& event_;
};

}  // namespace

// Flattened, so that the names are compared as constants and the cursor stays in registers.
[[gnu::flatten]] std::size_t parse_plain_edn(std::string_view text, PlainEvent& event) {
  if (text.size() < PlainCursor::kSizeMin) return 0;
  EdnEventParser parser(text, event);
  return parser.parse() ? text.size() - parser.left() : 0;
}

}  // namespace ordeal
