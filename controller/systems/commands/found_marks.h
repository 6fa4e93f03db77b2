#pragma once
// What one count has found, and its answer to the examiner: how many rows each write has at each place, and
// which values. Both are lists of [first write, last write, count or value]. Pure.

#include "controller/systems/commands/command_settings.h"
#include "controller/systems/commands/tables.h"

namespace ordeal::commands {

struct CountRequest {
  std::int64_t last = 0;             ///< the highest number of a mark
  std::vector<std::string> places;   ///< to count, or else to fail
  std::vector<std::string> watched;  ///< to count if they can be read
  bool all_tables = false;
  bool all_rows = false;            ///< false: large tables may be read from their floor on
  std::vector<std::int64_t> marks;  ///< for a `read` that takes one at a time, and whose rows are shown
  bool shows_rows = false;
  bool surveys = false;  ///< again
  /// The places whose values are wanted, each with the columns of which it only matters whether they are
  /// null. None: all values are wanted.
  std::optional<std::map<std::string, std::vector<std::string>>> values;

  [[nodiscard]] bool wants(const std::string& place) const {
    return all_tables || std::ranges::count(places, place) > 0 || std::ranges::count(watched, place) > 0;
  }
};

/// A pattern for tables, such as *log*, must not take a whole component or database with it.
[[nodiscard]] bool is_ignored(const Settings& settings, const std::string& name, bool is_table = false);

void add_to_runs(Value::List& runs, std::int64_t number, Value value);

class FoundMarks {
 public:
  /// Both must outlive this.
  FoundMarks(const Settings& settings, const CountRequest& request)
      : settings_(settings), request_(request) {}

  /// It was read, although it may have no marks.
  void add_place(const std::string& place) { places_[place]; }
  /// `kind`: as in command_terms.h.
  void add(const std::string& place, const std::string& kind, const Row& row);
  /// `unread`: why, by name. `silent`: the components in which no store was found.
  void set_unread(std::map<std::string, std::string> unread, const std::set<std::string>& silent);

  [[nodiscard]] bool has_place(const std::string& place) const { return places_.contains(place); }
  [[nodiscard]] bool has_marks(const std::string& place) const {
    return has_place(place) && !places_.at(place).counts.empty();
  }
  [[nodiscard]] Value::Map answer() const;

 private:
  struct Values {
    std::set<std::string> texts;
    std::int64_t rows = 0;  ///< in which the column is not null
  };
  struct Place {
    std::string kind;
    bool is_near = false;                         ///< a row has a mark, or its parent has
    std::map<std::int64_t, std::int64_t> counts;  ///< by the mark's number
    std::map<std::string, std::map<std::int64_t, Values>> columns;
  };

  void add_values(const std::string& place, const std::set<std::int64_t>& numbers,
                  const std::vector<Cell>& cells);
  [[nodiscard]] Value::Map values_of(const std::string& name, const Place& place) const;

  const Settings& settings_;
  const CountRequest& request_;
  std::map<std::string, Place> places_;
  /// By the mark's number, and by place. Only for the report.
  std::map<std::string, std::map<std::string, std::vector<std::string>>> rows_;
  std::map<std::string, std::string> unread_;
  std::vector<std::string> silent_;
};

}  // namespace ordeal::commands
