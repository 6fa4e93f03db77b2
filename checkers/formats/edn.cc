#include "checkers/formats/edn.h"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "checkers/formats/edn_event.h"
#include "checkers/formats/edn_text.h"
#include "checkers/formats/foreign_ops.h"

namespace ordeal {
namespace {

/// The map of an operation; also of a record, which Clojure writes as a tagged map.
Value::Map* find_members(Value& form) {
  Value::Map* map = form.as_map();
  if (map == nullptr || map->size() != 1 || !map->begin()->first.starts_with('#')) return map;
  return map->begin()->second.as_map();
}

Result<JepsenOp> read_edn_op(EdnForm form, JepsenOps& reader) {
  Value::Map* members = find_members(form.value);
  if (members == nullptr) {
    return invalid_argument(
        fmt::format("line {}: expected a map, such as {{:process 0, :type :invoke, :f :read, :value nil}}, "
                    "but found {}",
                    form.line, quote_briefly(form.value)));
  }
  Result<JepsenOp> op = reader.read(std::move(*members));
  if (!op.ok()) return Error{op.error().code, fmt::format("line {}: {}", form.line, op.error().message)};
  return op;
}

class EdnTableReader {
 public:
  EdnTableReader(std::string_view text, EdnValues values, std::uint64_t memory_max)
      : text_(text),
        values_(values),
        memory_max_(memory_max),
        reader_(JepsenSyntax::kEdn, values),
        ops_(values) {}

  Result<std::optional<ForeignTable>> read() && {
    const Status read = for_each_edn_item(
        text_, [this](EdnForm form) { return take_form(std::move(form)); },
        [this](std::string_view rest) { return take_plain(rest); });
    if (read.ok()) measure(text_.size());
    if (full_) return std::optional<ForeignTable>();
    if (!read.ok()) return read.error();
    return std::optional(std::move(ops_));
  }

 private:
  static constexpr std::size_t kEventsSampled = 4096;    ///< to estimate how many the text has
  static constexpr std::size_t kBytesMeasured = 65'536;  ///< between two looks at the memory

  std::size_t take_plain(std::string_view rest) {
    const std::size_t bytes_read = text_.size() - rest.size();
    if (ops_.table().size() == kEventsSampled) reserve(bytes_read);
    if (bytes_read >= measured_at_ + kBytesMeasured) measure(bytes_read);
    const std::size_t size = full_ ? 0 : parse_plain_edn(rest, event_);
    if (size == 0 ||
        (values_ == EdnValues::kIndependent && event_.has(PlainEvent::kValue) && is_lone(event_.value)))
      return 0;
    const auto index = event_.has(PlainEvent::kIndex) ? std::optional(event_.index) : std::nullopt;
    if (!reader_.follow(ProcessId(event_.process), index)) return 0;
    full_ = !ops_.add(event_, writer_);
    plain_bytes_ += size + 1;
    return size;
  }
  /// Whether it is neither nil nor a pair.
  static bool is_lone(const PlainValue& value) {
    return value.size == 1 && value.scalars[0].kind != PlainScalar::Kind::kNil;
  }

  Status take_form(EdnForm form) {
    Result<JepsenOp> op = read_edn_op(std::move(form), reader_);
    if (!op.ok()) return op.error();
    full_ = full_ || !ops_.add(*std::move(op));
    return full_ ? Error{ErrorCode::kResourceExhausted, "the table is full"} : Status();
  }

  /// Columns that grow by doubling would take up to twice the memory.
  void reserve(std::size_t bytes_read) {
    const std::size_t events = text_.size() / (bytes_read / kEventsSampled);
    ops_.table().reserve(events + events / 32);
  }

  void measure(std::size_t bytes_read) {
    measured_at_ = bytes_read;
    // The table does not count lists and maps.
    const std::uint64_t of_other_values =
        (bytes_read - std::min(bytes_read, plain_bytes_)) * (kEdnMemoryPerByte - 1);
    full_ = full_ || text_.size() + ops_.table().bytes() + of_other_values > memory_max_;
  }

  const std::string_view text_;
  const EdnValues values_;
  const std::uint64_t memory_max_;
  JepsenOps reader_;
  ForeignTable ops_;
  PlainEventWriter writer_{ops_.table()};
  PlainEvent event_;
  std::size_t plain_bytes_ = 0;  ///< of the operations that take_plain took, each with its newline
  std::size_t measured_at_ = 0;
  bool full_ = false;  ///< then the next item ends the reading
};

}  // namespace

Result<ParsedHistory> parse_edn_history(std::string_view text, EdnValues values) {
  ForeignOps ops(values);
  JepsenOps reader(JepsenSyntax::kEdn, values);
  const Status read = for_each_edn_item(text, [&](EdnForm form) -> Status {
    Result<JepsenOp> op = read_edn_op(std::move(form), reader);
    if (!op.ok()) return op.error();
    ops.add(*std::move(op));
    return {};
  });
  if (!read.ok()) return read.error();
  return std::move(ops).settle();
}

Result<std::optional<ForeignTable>> parse_edn_table(std::string_view text, EdnValues values,
                                                    std::uint64_t memory_max) {
  return EdnTableReader(text, values, memory_max).read();
}

}  // namespace ordeal
