#pragma once
// The steps of a transaction on rows, as docs/formats/history.md writes them. The checker, the workload and
// the report all read steps through this file.

#include "common/value.h"

#include <cstdint>
#include <limits>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

namespace ordeal::queries {

/// The operation that changes the schema. It has no effect on the rows.
inline constexpr std::string_view kAlter = "alter";
/// The operation that gives the rows with which a history begins.
inline constexpr std::string_view kInit = "init";

/// A condition on a row's value. The default matches every row.
struct Predicate {
  std::int64_t low = std::numeric_limits<std::int64_t>::min();
  std::int64_t high = std::numeric_limits<std::int64_t>::max();
  std::int64_t modulus = 1;
  std::int64_t remainder = 0;

  [[nodiscard]] bool matches(std::int64_t value) const;
  friend bool operator==(const Predicate&, const Predicate&) = default;
};

/// Reads true, [= N], [between LOW HIGH] and [mod M R]. Returns nothing for any other value.
[[nodiscard]] std::optional<Predicate> as_predicate(const Value& value);
/// "value = 5", "value in 10..19", "value mod 2 = 0" or "any value".
[[nodiscard]] std::string to_text(const Predicate& predicate);

/// kQuery may use an index. kScan has the same meaning, and reads the table itself.
enum class StepKind : std::uint8_t { kRead, kQuery, kScan, kInsert, kUpdate, kDelete };

[[nodiscard]] inline bool is_write(StepKind kind) {
  return kind >= StepKind::kInsert;
}
[[nodiscard]] inline bool has_predicate(StepKind kind) {
  return kind == StepKind::kQuery || kind == StepKind::kScan;
}

/// A view of a step. It is valid as long as the value that it was read from.
struct Step {
  StepKind kind = StepKind::kRead;
  const Value* subject = nullptr;  ///< A key or a predicate.
  const Value* value = nullptr;    ///< The result or the written value. It is nil if the step has none.
  const Value* earlier = nullptr;  ///< The list that a write found in its row. It is nil if not recorded.
};

[[nodiscard]] std::optional<Step> as_step(const Value& value);
/// Whether a step of this name occurs only in transactions on rows, and not in those on registers or lists.
[[nodiscard]] bool is_query_step(std::string_view name);
[[nodiscard]] bool has_query_step(const Value& transaction);

/// The key under which a row is known. A map's names are text, so :x is the same row as "x", and "1" as 1.
[[nodiscard]] Value row_key(const Value& key);
/// The keys and values of a map, or of a list of [KEY VALUE]. Returns nothing for any other value.
[[nodiscard]] std::optional<std::vector<std::pair<Value, const Value*>>> as_rows(const Value& result);

/// The key of a witness's edge that runs through a predicate read which did not return the row.
[[nodiscard]] Value omission_key(Value row, Value predicate);
/// The predicate of such a key. Returns nothing for any other key.
[[nodiscard]] std::optional<Predicate> predicate_of_key(const Value& key);
/// The row of such a key. Any other key is its own row.
[[nodiscard]] const Value& row_of_key(const Value& key);

/// For example "insert 3 = 7", or "query value = 7 → {1: 7, 3: 7}" if the step was answered.
[[nodiscard]] std::string step_words(const Step& step, bool answered);
/// The same for the first steps of a transaction. Returns nothing unless has_query_step.
[[nodiscard]] std::optional<std::string> transaction_words(const Value& transaction, bool answered);

}  // namespace ordeal::queries
