#include "checkers/formats/edn.h"

#include <fmt/format.h>

#include <utility>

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

}  // namespace

Result<ParsedHistory> parse_edn_history(std::string_view text, EdnValues values) {
  ForeignOps ops(values);
  JepsenOps reader(JepsenSyntax::kEdn, values);
  const Status read = for_each_edn_item(text, [&](EdnForm form) -> Status {
    Value::Map* members = find_members(form.value);
    if (members == nullptr) {
      return invalid_argument(
          fmt::format("line {}: expected a map, such as {{:process 0, :type :invoke, :f :read, :value nil}}, "
                      "but found {}",
                      form.line, quote_briefly(form.value)));
    }
    Result<JepsenOp> op = reader.read(std::move(*members));
    if (!op.ok()) return Error{op.error().code, fmt::format("line {}: {}", form.line, op.error().message)};
    ops.add(*std::move(op));
    return {};
  });
  if (!read.ok()) return read.error();
  return std::move(ops).settle();
}

}  // namespace ordeal
