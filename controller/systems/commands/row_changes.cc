#include "controller/systems/commands/row_changes.h"

#include "checkers/detail_members.h"
#include "checkers/formats/json_text.h"
#include "common/text_parts.h"
#include "common/user_text.h"
#include "controller/run/commands/command_terms.h"
#include "controller/systems/commands/found_marks.h"
#include "controller/systems/commands/row_values.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <cmath>

namespace ordeal::commands {
namespace {

constexpr std::size_t kRowsInWordsMax = 6;
constexpr std::size_t kRowWordsBytesMax = 240;
constexpr std::size_t kColumnValuesMax = 100;

using IdAndCells = std::pair<std::string, std::vector<Cell>>;

/// The rows of `table` that `other` lacks.
std::vector<IdAndCells> rows_only_in(const DumpedTable& table, const DumpedTable& other) {
  std::multiset<IdAndCells> own(table.rows.begin(), table.rows.end());
  for (const auto& row : other.rows) {
    if (const auto same = own.find(row); same != own.end()) own.erase(same);
  }
  return {own.begin(), own.end()};
}

class TableComparison {
 public:
  TableComparison(const std::string& place, const std::vector<std::string>& marks, const Settings& settings,
                  std::set<std::string>& set_aside)
      : place_(place), marks_(marks), settings_(settings), set_aside_(set_aside) {}

  TableChange compare(const DumpedTable& before, const DumpedTable& after) && {
    std::vector<IdAndCells> gone = rows_only_in(before, after);
    const std::vector<IdAndCells> come = rows_only_in(after, before);
    // Without ids, nothing tells which of several rows has become which.
    const bool is_one_row = gone.size() == 1 && come.size() == 1;
    for (const auto& [id, cells] : come) {
      const auto old =
          id.empty() && !is_one_row ? gone.end() : std::ranges::find(gone, id, &IdAndCells::first);
      old == gone.end() ? add_new(columns_of(cells))
                        : add_changed(columns_of(old->second), columns_of(cells));
      if (old != gone.end()) gone.erase(old);
    }
    change_.removed = std::ssize(gone);
    for (const auto& [id, cells] : gone) add_words("removed", words_of(columns_of(cells)));
    for (auto* columns : {&change_.values, &change_.changes}) {
      for (auto& [column, values] : *columns) {
        std::ranges::sort(values);
        values.resize(std::min(values.size(), kColumnValuesMax));
      }
    }
    return std::move(change_);
  }

 private:
  using Columns = std::map<std::string, Cell>;

  [[nodiscard]] Columns columns_of(const std::vector<Cell>& cells) const {
    Columns columns;
    for (const Cell& cell : flatten(cells)) {
      if (is_ignored(settings_, place_ + "." + cell.column)) continue;
      const auto [own, is_new] = columns.emplace(terminal_text(cell.column), cell);
      if (!is_new) own->second.text += " " + cell.text;
    }
    return columns;
  }

  /// `only_marks`: if it has any of the play's, because the rest may have grown over many plays.
  [[nodiscard]] std::string comparable(Cell cell, bool only_marks) const {
    std::vector<std::string_view> found;
    const std::string lower = ascii_lower(cell.text);
    std::string text;
    for (std::size_t at = 0; at < lower.size();) {
      const auto mark = std::ranges::find_if(
          marks_, [&](const auto& each) { return lower.compare(at, each.size(), each) == 0; });
      if (mark != marks_.end()) found.emplace_back(mark == marks_.begin() ? kFirstMark : kSecondMark);
      text += mark != marks_.end() ? found.back() : std::string_view(cell.text).substr(at, 1);
      at += mark != marks_.end() ? mark->size() : 1;
    }
    // Also an id or a time may be missing in this way.
    if (text.empty() || text == "0") return text;
    cell.text = std::move(text);
    text = value_text(cell, settings_.mark_prefix, false);
    const bool hides_marks = text == kNotNull || only_marks;
    return hides_marks && !found.empty() ? fmt::to_string(fmt::join(found, " ")) : text;
  }

  /// The columns with marks come first.
  [[nodiscard]] std::vector<std::string> words_of(const Columns& columns) const {
    std::vector<std::string> words;
    for (const auto& [name, cell] : columns) {
      if (const std::string text = comparable(cell, false); text != kNotNull && !text.empty())
        words.push_back(fmt::format("{}: {}", name, text));
    }
    std::stable_partition(words.begin(), words.end(),
                          [](const std::string& word) { return word.find("$MARK") != std::string::npos; });
    return words;
  }

  void add_words(const char* what, const std::vector<std::string>& words) {
    const std::string text = fmt::format("{} {{{}}}", what, fmt::join(words, ", "));
    if (change_.rows.size() < kRowsInWordsMax) change_.rows.push_back(terminal_text(text, kRowWordsBytesMax));
  }

  void add_new(const Columns& columns) {
    ++change_.added;
    for (const auto& [name, cell] : columns) change_.values[name].push_back(comparable(cell, false));
    add_words("added", words_of(columns));
  }

  /// Empty: a time or an id has replaced another.
  [[nodiscard]] std::string step_between(const Cell& old, const Cell& now) const {
    const auto [from, to] = std::pair(amount_in(old), amount_in(now));
    if (from && to) return fmt::format("{:+}", std::round((*to - *from) * 1e6) / 1e6);
    const std::string text = comparable(now, true);
    if (text == kNotNull) return old.text.empty() || old.text == "0" ? text : "";
    return text.empty() ? R"("")" : text;
  }

  void add_changed(Columns old, const Columns& now) {
    std::vector<std::string> words;
    const auto add = [&](const std::string& name, const std::string& step) {
      if (step.empty()) {
        set_aside_.insert(place_ + "." + name);
        return;
      }
      change_.changes[name].push_back(step);
      words.push_back(fmt::format("{}: {}", name, step));
    };
    for (const auto& [name, cell] : now) {
      const auto before = old.extract(name);
      if (before.empty() || before.mapped().text != cell.text)
        add(name, step_between(before.empty() ? Cell() : before.mapped(), cell));
    }
    for (const auto& each : old) add(each.first, kNullText);
    if (!words.empty()) add_words("changed", words);
  }

  const std::string& place_;
  const std::vector<std::string>& marks_;
  const Settings& settings_;
  std::set<std::string>& set_aside_;
  TableChange change_;
};

}  // namespace

void add_read_output(std::string_view output, Dump& dump) {
  const auto add = [&](const std::string& place, const Value& item) {
    const std::string id = item.find("id") == nullptr ? "" : print_json(item.member("id"));
    dump.tables[place].rows.emplace(
        id, std::vector<Cell>{{item.as_map() != nullptr ? "" : "value", print_json(item)}});
  };
  Result<Value> whole = parse_json(output);
  if (whole.ok() && whole->as_list() != nullptr) whole = Value(Value::Map{{kReadPlace, *whole}});
  if (whole.ok() && whole->as_map() != nullptr) {
    Value::Map rest;
    for (const auto& [name, member] : *whole->as_map()) {
      if (member.as_list() == nullptr) rest[name] = member;
      for (const Value& item : detail_list(*whole, name)) add(terminal_text(name), item);
    }
    if (!rest.empty()) add(kReadPlace, rest);
    return;
  }
  for (const std::string_view line : split_at(output, "\r\n")) {
    if (const Result<Value> json = line.starts_with('{') ? parse_json(line) : Error(); json.ok()) {
      add(kReadPlace, *json);
      continue;
    }
    std::vector<Cell> cells;
    for (const std::string_view word : split_at(line, " \t|,"))
      cells.push_back({fmt::format("word {}", cells.size() + 1), std::string(word)});
    if (!cells.empty())
      dump.tables[kReadPlace].rows.emplace(cells.size() > 1 ? cells.front().text : "", cells);
  }
}

ChangeReading change_between(const Dump& before, const Dump& after, const std::vector<std::string>& marks,
                             const Settings& settings) {
  ChangeReading reading{{}, after.left_out, {}, settings.atomic};
  std::set<std::string> places;
  for (const Dump* dump : {&before, &after}) {
    for (const auto& table : dump->tables) places.insert(table.first);
  }
  const DumpedTable none;
  std::set<std::string> set_aside;
  for (const std::string& place : places) {
    const DumpedTable& old = before.tables.contains(place) ? before.tables.at(place) : none;
    const DumpedTable& now = after.tables.contains(place) ? after.tables.at(place) : none;
    if (now.is_too_large || old.rows == now.rows || is_ignored(settings, place, /*is_table=*/true)) continue;
    TableChange change = TableComparison(place, marks, settings, set_aside).compare(old, now);
    if (change.rows.empty()) continue;
    if (old.is_cache || now.is_cache) {
      reading.caches.push_back(place);
    } else {
      reading.change[place] = std::move(change);
    }
  }
  reading.set_aside.assign(set_aside.begin(), set_aside.end());
  return reading;
}

}  // namespace ordeal::commands
