#include "controller/verdict/commands/differences.h"

#include "checkers/detail_members.h"
#include "checkers/simple/judging.h"
#include "checkers/simple/stall_times.h"
#include "common/text_parts.h"
#include "common/user_text.h"
#include "controller/timeline/wording.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

namespace ordeal::verdict {
namespace {

constexpr const char* kWrongValue = "wrong-value";
constexpr const char* kLeftover = "leftover";
constexpr std::size_t kDifferencesShownMax = 4;  ///< of one place

struct DifferingWrite {
  std::int64_t number = 0;
  Duration from;
  Duration to;
};

/// The writes that have one unusual value.
struct Difference {
  std::string place;
  std::string column;  ///< empty: the value is the count of rows
  std::string usual;
  std::string value;
  bool is_stated = false;
  std::vector<DifferingWrite> writes = {};

  [[nodiscard]] const char* code() const {
    return !is_stated ? kDiffers : column.empty() ? kLeftover : kWrongValue;
  }
};

Value differences_line(const HistoryTable& history) {
  const std::vector<std::size_t> lines = nemesis_lines(history, kDifferences);
  return lines.empty() ? Value() : history.op(lines.back()).value;
}

/// Without those that the examiner's restart may have caused.
std::vector<Difference> differences_of(const RoundFacts& facts) {
  const Value line = differences_line(facts.history);
  const std::vector<report::TimeBounds> restarts = restart_times(facts);
  std::vector<Difference> all;
  for (const Value& each : detail_list(line, "found")) {
    Difference found{detail_text(each, "place"), detail_text(each, "column"), detail_text(each, "usual"),
                     detail_text(each, "value"), each.member("stated") == Value(true)};
    for (const Value& entry : detail_list(each, "writes")) {
      const DifferingWrite write{detail_number(entry, "number"), Duration(detail_number(entry, "from")),
                                 Duration(detail_number(entry, "to"))};
      if (std::ranges::none_of(
              restarts, [&](const auto& restart) { return may_come_from(restart, write.from, write.to); }))
        found.writes.push_back(write);
    }
    if (!found.writes.empty()) all.push_back(std::move(found));
  }
  return all;
}

std::string shown_value(const std::string& value) {
  return value == kNullText || value == kNotNull ? value : fmt::format("\"{}\"", terminal_text(value));
}

/// `status is "pending" instead of "paid"`.
std::string difference_words(const Difference& found) {
  if (!found.column.empty())
    return fmt::format("{} is {} instead of {}", terminal_text(found.column), shown_value(found.value),
                       shown_value(found.usual));
  return fmt::format("the count is {} instead of {}", terminal_text(found.value), terminal_text(found.usual));
}

std::string place_line(const std::vector<Difference>& all, const Footprints& footprints) {
  std::vector<std::string> parts;
  for (const Difference& found : std::span(all).first(std::min(all.size(), kDifferencesShownMax)))
    parts.push_back(fmt::format("{} for {}", difference_words(found), plural(found.writes.size(), "write")));
  if (all.size() > parts.size()) parts.push_back(fmt::format("{} more", all.size() - parts.size()));
  return fmt::format("in {}, {}. One such write is {}", place_text(all.front().place),
                     fmt::join(parts, ", and "),
                     terminal_text(footprints.write(all.front().writes.front().number).mark));
}

std::string yaml_values(const std::string& text) {
  std::vector<std::string> words;
  for (std::size_t at = 0, end = 0; at <= text.size(); at = end + std::string_view(kValueSeparator).size()) {
    end = std::min(text.find(kValueSeparator, at), text.size());
    words.push_back(yaml_word(text.substr(at, end - at)));
  }
  return words.size() == 1 ? words.front() : fmt::format("[{}]", fmt::join(words, ", "));
}

/// Each line has what system.yaml says already, so that it can replace the one there.
std::vector<std::string> rule_lines(const std::vector<Difference>& shown, const Value& statement,
                                    const Footprints& footprints) {
  Footprints::Counts counts = counts_in(statement.find("footprint"));
  Value values = statement.member("values");
  if (values.as_map() == nullptr) values = Value::Map();
  for (const Difference& found : shown) {
    const std::int64_t count = to_number<std::int64_t>(found.usual).value_or(0);
    if (!found.column.empty()) set_detail((*values.as_map())[found.place], found.column, found.usual);
    if (found.column.empty()) counts[found.place] = count;
    // A count above zero replaces all that the baseline shows.
    if (found.column.empty() && count > 0) counts.merge(footprints.checked());
  }
  std::vector<std::string> lines;
  if (counts != counts_in(statement.find("footprint"))) lines.push_back(footprint_line(counts));
  if (std::ranges::all_of(shown, [](const Difference& each) { return each.column.empty(); })) return lines;
  std::vector<std::string> places;
  for (const auto& [place, columns] : *values.as_map()) {
    std::vector<std::string> pairs;
    for (const auto& each : columns.as_map() != nullptr ? *columns.as_map() : Value::Map())
      pairs.push_back(
          fmt::format("{}: {}", yaml_word(each.first), yaml_values(detail_text(columns, each.first))));
    places.push_back(fmt::format("{}: {{{}}}", yaml_word(place), fmt::join(pairs, ", ")));
  }
  lines.push_back(fmt::format("values: {{{}}}", fmt::join(places, ", ")));
  return lines;
}

std::string ignore_line(const std::vector<Difference>& shown, const Value& statement) {
  std::set<std::string> names;
  for (const std::string& name : detail_texts(statement, "ignore")) names.insert(yaml_word(name));
  for (const Difference& found : shown)
    names.insert(yaml_word(found.column.empty() ? found.place : found.place + "." + found.column));
  return fmt::format("ignore: [{}]", fmt::join(names, ", "));
}

void accuse_difference(const RoundFacts& facts, const Footprints& footprints, const Difference& found,
                       FindingBuilder& builder) {
  for (const DifferingWrite& each : found.writes) {
    const Footprints::Write& write = footprints.write(each.number);
    const std::string what = fmt::format("in {}, {}", place_text(found.place), difference_words(found));
    accuse(
        builder, found.code(), {{write.invoke, write.complete, what}},
        fmt::format("the write of {} was acknowledged, but {}. {}. If work may come later, raise --recovery",
                    terminal_text(write.mark), what, suspects_text(facts, each.from, each.to)));
  }
}

}  // namespace

std::vector<TimedAnomaly> time_differences(const RoundFacts& facts, bool are_stated) {
  std::vector<TimedAnomaly> all;
  std::map<std::pair<std::string, std::int64_t>, std::size_t> indexes;  // The key is a code and a write.
  for (const Difference& found : differences_of(facts)) {
    for (const DifferingWrite& write : found.writes) {
      if (found.is_stated != are_stated) continue;
      const auto [index, is_new] = indexes.try_emplace({found.code(), write.number}, all.size());
      if (is_new) all.push_back({found.code(), write.from, write.to});
      all[index->second].places.insert(found.place);
    }
  }
  return all;
}

ShownDifferences judge_differences(const RoundFacts& facts, const Footprints& footprints,
                                   const std::string& half_done, FindingBuilder& builder) {
  const Value line = differences_line(facts.history);
  ShownDifferences told;
  std::vector<Difference> shown;
  std::map<std::string, std::vector<Difference>> by_place;
  for (Difference& found : differences_of(facts)) {
    std::erase_if(found.writes, [&](const auto& each) {
      return each.number < 1 || each.number > footprints.last_number();
    });
    if (found.writes.empty()) continue;
    if (found.column.empty()) told.differing.insert(found.place);
    if (found.is_stated) accuse_difference(facts, footprints, found, builder);
    if (!found.is_stated) by_place[found.place].push_back(shown.emplace_back(found));
  }
  told.places = told.differing;
  for (const auto& [place, count] : counts_in(line.member("statement").find("footprint")))
    told.places.insert(place);
  const std::vector<TimedAnomaly> violations = time_differences(facts, /*are_stated=*/true);
  for (const auto& [code, words] :
       {std::pair(kWrongValue, "a wrong value"), {kLeftover, "a row that must not stay"}}) {
    if (const std::int64_t count = std::ranges::count(violations, code, &TimedAnomaly::code); count > 0)
      told.totals.push_back(
          fmt::format("{} {} {}", report::count_words(count), count == 1 ? "has" : "have", words));
  }
  std::vector<std::string> varying = detail_texts(line, "varying");
  // A place that only late work reaches is listed with its own advice.
  for (const std::string& place : footprints.uneven()) std::erase(varying, place);
  if (!varying.empty())
    builder.leave_unchecked("values",
                            fmt::format("differences in {}, because writes far from any fault have them too",
                                        terminal_text(fmt::to_string(fmt::join(varying, ", ")), 1000)));
  if (const std::vector<std::string> columns = detail_texts(line, "set_aside"); !columns.empty())
    builder.leave_unchecked(
        "values", fmt::format("the values of {}, because they look like times, ids, secrets or long texts",
                              terminal_text(fmt::to_string(fmt::join(columns, ", ")), 300)));
  if (shown.empty() && half_done.empty()) return told;
  Value::List lines;
  for (const auto& [place, all] : by_place) lines.emplace_back(place_line(all, footprints));
  std::vector<std::string> rules = rule_lines(shown, line.member("statement"), footprints);
  if (!half_done.empty()) {
    lines.emplace_back(half_done);
    rules.emplace_back("atomic: true");
  }
  builder.note("differences", std::move(lines));
  builder.note("rules", Value::List(rules.begin(), rules.end()));
  if (!shown.empty()) builder.note("ignore", ignore_line(shown, line.member("statement")));
  return told;
}

}  // namespace ordeal::verdict
