#pragma once
// The tables and rows of any store, as its reader gives them. Pure.

#include <cstdint>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

namespace ordeal::commands {

struct Column {
  std::string name;
  /// "text", "bytes" and "object" may hold a mark. "key" is an integer that is the whole primary key. A "bit"
  /// and any "other" can be printed, and an "opaque" one cannot.
  std::string kind;
};

struct ForeignKey {
  std::string name;
  std::size_t parent = 0;                                    ///< index of a table
  std::vector<std::pair<std::string, std::string>> columns;  ///< of the child, and of the parent
};

/// A table this large is read from its floor on, where that is allowed.
inline constexpr std::uint64_t kLargeTableBytes = std::uint64_t{8} << 20U;

/// A dump of a table ends after one more row than this.
inline constexpr std::size_t kDumpRowsMax = 20'000;

/// What the scans so far have shown of a table.
struct TableFindings {
  bool holds_marks = false;  ///< in its own columns
  bool is_tied = false;      ///< its rows refer to those of several writes
  /// Of a large table: the rows below this key are older than the run. Of a collection: how many of the
  /// newest documents reach back to `anchor`.
  std::optional<std::int64_t> floor = {};
  std::string anchor = {};  ///< the id of the oldest document with a mark
};

struct Table {
  std::string schema;  ///< empty: it is a pattern of keys
  std::string name;
  std::uint64_t bytes = 0;
  std::vector<Column> columns = {};
  std::vector<ForeignKey> keys = {};
  std::set<std::string> primary_key = {};
  std::uint64_t rows = 0;   ///< of a collection, about
  bool expires = false;     ///< its rows leave by design
  std::string hidden = {};  ///< why some or all of its rows cannot be read. Empty: all can

  std::string place = {};  ///< empty: it is ignored
  TableFindings found = {};

  /// Null: it has no column of the kind "key".
  [[nodiscard]] const Column* key() const;
};

struct Cell {
  std::string column;  ///< empty: the text is the whole row, as a JSON object
  std::string text;
  bool is_id = false;

  friend auto operator<=>(const Cell&, const Cell&) = default;
};

struct Row {
  std::size_t table = 0;  ///< an index
  /// Its own text, that of its parents, and that of theirs. It belongs to the marks in the first that has
  /// any, because a parent may name its latest child.
  std::vector<std::string> texts;
  std::vector<Cell> cells;  ///< those that are not null
  std::string id = {};      ///< in a dump: what stays when the row changes. Empty: nothing does
};

struct Scan {
  std::string prefix;         ///< of the marks: lower-case letters
  std::set<std::size_t> due;  ///< indexes of tables
  bool all_rows = true;       ///< false: large tables may be read from their floor on
  bool finds_floors = false;
  bool dumps = false;  ///< every row is wanted, with its id and without its texts
  /// Of a dump of keys: the patterns whose values are compared. Of the others, it only matters whether they
  /// change.
  std::vector<std::string> compared = {};
};

using Fields = std::vector<std::string>;

[[nodiscard]] std::optional<std::int64_t> integer_in(const std::string& text);
/// Lines of fields in hexadecimal, with tabs between them. No content can break such a line.
[[nodiscard]] std::vector<Fields> parse_rows(std::string_view output);
/// In whichever case their letters are.
[[nodiscard]] std::set<std::int64_t> marks_in(std::string_view text, std::string_view prefix);

}  // namespace ordeal::commands
