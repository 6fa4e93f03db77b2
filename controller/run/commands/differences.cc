#include "controller/run/commands/differences.h"

#include "checkers/detail_members.h"
#include "common/text_parts.h"
#include "common/user_text.h"

#include <fmt/format.h>

#include <algorithm>

namespace ordeal {
namespace {

/// A write is no longer just late once one has the usual value that began this much later.
constexpr Duration kValueOvertakenAfter = seconds(1);
/// For this long after a heal, clients still reconnect and retry.
constexpr Duration kFaultAftermath = seconds(5);
/// A column that has had this many new values, and never the first again, is a clock or a counter.
constexpr std::size_t kClockValuesMin = 3;

const Value::Map& members_of(const Value& value) {
  static const Value::Map none;
  return value.as_map() != nullptr ? *value.as_map() : none;
}

/// Expands a list of [first, last, count or value] to the entry of each write up to `last`, by its number.
/// The entry is null if the list lacks the write.
std::vector<const Value*> entries_of_runs(const Value& runs, std::int64_t last) {
  std::vector<const Value*> entries(last + 1);
  for (const Value& run : runs.as_list() != nullptr ? std::span(*runs.as_list()) : std::span<const Value>()) {
    const Value::List* parts = run.as_list();
    if (parts == nullptr || parts->size() != 3 || (*parts)[0].as_int() == nullptr ||
        (*parts)[1].as_int() == nullptr)
      continue;
    for (std::int64_t n = std::max<std::int64_t>(*(*parts)[0].as_int(), 1);
         n <= std::min(*(*parts)[1].as_int(), last); ++n)
      entries[n] = &parts->back();
  }
  return entries;
}

std::string_view value_in_entry(const Value* entry) {
  return entry != nullptr && entry->as_string() != nullptr ? std::string_view(*entry->as_string())
                                                           : kNullText;
}

std::string count_in_entry(const Value* entry) {
  return std::to_string(entry != nullptr && entry->as_int() != nullptr ? *entry->as_int() : 0);
}

std::int64_t count_in_text(std::string_view text) {
  return to_number<std::int64_t>(text).value_or(0);
}

bool has_null(const std::string& text) {
  const std::string padded = kValueSeparator + text + kValueSeparator;
  return padded.find(fmt::format("{0}{1}{0}", kValueSeparator, kNullText)) != std::string::npos;
}

bool are_all(const std::vector<std::string>& texts, const std::string& wanted) {
  return std::ranges::count(texts, wanted) == std::ssize(texts);
}

}  // namespace

void Differences::take_kinds(const Value& answer) {
  for (const auto& each : members_of(answer.member("kinds")))
    places_[each.first].kind = detail_text(answer.member("kinds"), each.first);
}

bool Differences::is_soft(const std::string& place) const {
  return places_.contains(place) &&
         (places_.at(place).kind == kSoftPlace || places_.at(place).kind == kExpiringPlace);
}

void Differences::add_baseline(const Value& answer, Duration began) {
  take_kinds(answer);
  statement_ = answer.member("statement");
  for (const auto& [place, count] : counts_in(statement_.find("footprint"))) {
    if (count == 0) series_.try_emplace({place, ""}, Series{"0", /*is_stated=*/true});
  }
  for (const auto& [place, columns] : members_of(statement_.member("values"))) {
    for (const auto& each : members_of(columns))
      series_.try_emplace({place, each.first}, Series{detail_text(columns, each.first), /*is_stated=*/true});
  }
  for (const auto& each : members_of(answer.member("places"))) {
    series_.try_emplace({each.first, ""}, Series{"0"});
    Place& place = places_[each.first];
    place.first_counted = began;
    const std::vector<const Value*> counts = entries_of_runs(each.second, footprints_.last_number());
    for (std::int64_t n = 1; n <= footprints_.last_number(); ++n) {
      if (counts[n] != nullptr && footprints_.write(n).is_acknowledged)
        place.writes[n] = {began, count_in_text(count_in_entry(counts[n]))};
    }
    for (const auto& column : members_of(answer.member("values").member(each.first)))
      series_.try_emplace({each.first, column.first});
  }
  for (auto& [key, series] : series_) {
    const auto& [place, column] = key;
    const auto found = entries_of_runs(column.empty() ? answer.member("places").member(place)
                                                      : answer.member("values").member(place).member(column),
                                       footprints_.last_number());
    std::vector<std::string> latest;
    for (std::int64_t n = 1; n <= footprints_.last_number(); ++n) {
      if (footprints_.write(n).is_acknowledged)
        latest.push_back(column.empty() ? count_in_entry(found[n]) : std::string(value_in_entry(found[n])));
    }
    if (latest == series.latest) continue;
    series.passing.insert(series.latest.begin(), series.latest.end());
    series.latest = std::move(latest);
    series.changed = began;
  }
}

std::optional<Duration> Differences::baseline_changed() const {
  std::optional<Duration> changed;
  for (const auto& [key, series] : series_) {
    if (!key.second.empty() || is_soft(key.first)) changed = std::max(changed, std::optional(series.changed));
  }
  return changed;
}

std::string Differences::unmet_statement() const {
  for (const auto& [key, series] : series_) {
    const auto& [place, column] = key;
    if (!series.is_stated || are_all(series.latest, series.usual)) continue;
    const std::string found =
        *std::find_if(series.latest.rbegin(), series.latest.rend(),
                      [&usual = series.usual](const auto& each) { return each != usual; });
    if (column.empty())
      return fmt::format(
          "`footprint` says 0 in {}, but a write left {} there before any fault. Correct it, or remove it",
          place_text(place), found);
    return fmt::format(
        "`values` says that {} is {} in {}, but a write left {} before any fault. Correct it, or remove it",
        terminal_text(column), terminal_text(series.usual), place_text(place), terminal_text(found));
  }
  return {};
}

void Differences::learn_values(const std::string& place, Duration still_since) {
  for (auto at = series_.upper_bound({place, ""}); at != series_.end() && at->first.first == place; ++at) {
    Series& series = at->second;
    if (series.is_stated) continue;
    const bool agrees = are_all(series.latest, series.latest.front()) && series.changed <= still_since;
    // A column whose values differ, such as an id, can still be checked for being set.
    series.usual = agrees ? series.latest.front() : kNotNull;
    series.is_compared = agrees || std::ranges::none_of(series.latest, has_null);
  }
}

void Differences::learn(const Footprints::Counts& right, const std::set<std::string>& lenient,
                        Duration still_since) {
  const Footprints::Counts common = footprints_.common();
  for (auto& [name, place] : places_) {
    Series& rows = series_.try_emplace({name, ""}, Series{"0"}).first->second;
    place.has_values = common.contains(name) || statement_.member("values").find(name) != nullptr;
    learn_values(name, still_since);
    if (rows.is_stated) continue;
    rows.only_surplus = lenient.contains(name);
    rows.usual = std::to_string(common.contains(name) ? common.at(name) : 0);
    // Footprints checks the counts of `right`. This class takes the others: a surplus in a log, the count in
    // a cache, and a row where the baseline left none.
    const bool is_soft_count = place.kind == kSoftPlace && common.contains(name) && !right.contains(name);
    const bool is_empty = !right.contains(name) && are_all(rows.latest, "0");
    rows.is_compared =
        rows.only_surplus || is_soft_count || (is_empty && (name != kReadPlace || is_soft(name)));
  }
  for (auto& [key, series] : series_) {
    series.passing.erase(series.usual);
    // Without the same rows in all writes, the values are those of some writes only.
    if (!key.second.empty() && !series.is_stated && !common.contains(key.first)) series.is_compared = false;
  }
}

void Differences::complete_request(Value::Map& request) const {
  std::set<std::string> watched;
  Value::Map values;
  for (const auto& [name, place] : places_) {
    if (place.has_values) values[name] = Value::List();
  }
  for (const auto& [key, series] : series_) {
    if (series.is_compared) watched.insert(key.first);
    // For a listed column, the client only tells whether it is null, which keeps the answer small.
    if (!key.second.empty() && values.contains(key.first) &&
        (!series.is_compared || series.usual == kNotNull))
      values[key.first].as_list()->emplace_back(key.second);
    // Without an answer, a stated value would pass unchecked.
    if (series.is_stated && !key.second.empty()) request["places"].as_list()->emplace_back(key.first);
  }
  request["watched"] = Value::List(watched.begin(), watched.end());
  request["values"] = std::move(values);
}

void Differences::follow_faults(bool is_active, Duration now) {
  if (std::exchange(is_fault_active_, is_active) == is_active) return;
  if (is_active) {
    faults_.push_back({now});
  } else {
    faults_.back().healed = now;
  }
}

void Differences::compare(const Key& key, const Seen& found, Duration began) {
  Series& series = series_.at(key);
  const Place& place = places_.at(key.first);
  Duration newest_usual;
  for (const auto& [number, value] : found) {
    const bool is_usual =
        series.only_surplus ? count_in_text(value) <= count_in_text(series.usual) : value == series.usual;
    const auto odd = series.odd.find(number);
    if (is_usual) {
      newest_usual = std::max(newest_usual, footprints_.write(number).began);
      if (odd == series.odd.end()) continue;
      // The write has come right, so its earlier value was only a stage, such as "pending".
      series.passing.insert(odd->second.value);
      series.odd.erase(odd);
      continue;
    }
    const auto before = place.writes.find(number);
    const bool was_usual = before != place.writes.end() && (key.second.empty() || before->second.second > 0);
    if (odd == series.odd.end() && was_usual) series.odd[number].last_usual = before->second.first;
    series.odd[number].value = value;
  }
  // A write is not just late if it has had the usual value before, or if a later write has overtaken it.
  for (auto& [number, odd] : series.odd) {
    if (!odd.dated &&
        (odd.last_usual || newest_usual >= footprints_.write(number).ended + kValueOvertakenAfter))
      odd.dated = began;
  }
}

void Differences::add_count(const Value& answer, Duration began) {
  take_kinds(answer);
  const std::int64_t last = footprints_.last_number();
  for (const auto& [name, runs] : members_of(answer.member("places"))) {
    Place& place = places_[name];
    place.first_counted = place.first_counted.value_or(began);
    place.counted = began;
    const std::vector<const Value*> entries = entries_of_runs(runs, last);
    std::vector<std::pair<std::int64_t, std::string>> counts;
    for (std::int64_t n = 1; n <= last; ++n) {
      if (entries[n] != nullptr && footprints_.write(n).is_acknowledged &&
          footprints_.write(n).ended <= began)
        counts.emplace_back(n, count_in_entry(entries[n]));
    }
    const Value& columns = answer.member("values").member(name);
    for (const auto& column : members_of(columns)) series_.try_emplace({name, column.first});
    // The count of rows has the empty column, so the series of the place's columns follow it in the map.
    auto at = series_.try_emplace({name, ""}, Series{"0"}).first;
    if (at->second.is_compared) compare(at->first, Seen(counts.begin(), counts.end()), began);
    for (++at; at != series_.end() && at->first.first == name && place.has_values; ++at) {
      if (!at->second.is_compared) continue;
      const std::vector<const Value*> given = entries_of_runs(columns.member(at->first.second), last);
      Seen found;
      for (const auto& [number, count] : counts) {
        if (count != "0") found.emplace_back(number, value_in_entry(given[number]));
        if (count == "0") at->second.odd.erase(number);
      }
      compare(at->first, found, began);
    }
    for (const auto& [number, count] : counts) place.writes[number] = {began, count_in_text(count)};
  }
}

std::int64_t Differences::count_all() const {
  std::int64_t count = 0;
  for (const auto& [key, series] : series_) count += std::ssize(series.odd);
  return count;
}

std::int64_t Differences::count_pending(Duration time) const {
  std::int64_t count = 0;
  for (const auto& [key, series] : series_) {
    count += std::ranges::count_if(series.odd, [&](const auto& each) {
      return !each.second.dated && footprints_.write(each.first).ended <= time;
    });
  }
  return count;
}

std::vector<std::int64_t> Differences::marks_to_read() const {
  std::vector<std::int64_t> marks;
  if (const auto read = series_.find({kReadPlace, ""}); read != series_.end()) {
    for (const auto& [number, odd] : read->second.odd) marks.push_back(number);
  }
  return marks;
}

bool Differences::is_missing(const Key& key, const Odd& odd) const {
  return key.second.empty() && count_in_text(odd.value) < count_in_text(series_.at(key).usual);
}

std::pair<Duration, Duration> Differences::span_of(const Key& key, std::int64_t number) const {
  const Odd& odd = series_.at(key).odd.at(number);
  const Footprints::Write& write = footprints_.write(number);
  // A second try may come long after the fault that caused it.
  if (odd.last_usual)
    return {is_missing(key, odd) ? *odd.last_usual : write.began, odd.dated.value_or(write.ended)};
  const auto next = std::ranges::find_if(
      faults_, [&](const Fault& each) { return each.healed + kValueOvertakenAfter > write.began; });
  if (odd.dated && (next == faults_.end() || places_.at(key.first).first_counted < next->began))
    return {write.began, *odd.dated};
  // No count tells when it came about, so it is put down to the nearest fault.
  return {write.began, next == faults_.end() ? write.ended
                                             : std::max(write.ended, next->began + kValueOvertakenAfter / 2)};
}

bool Differences::is_far(const Key& key, std::int64_t number, Duration recovery) const {
  const Odd& odd = series_.at(key).odd.at(number);
  const Footprints::Write& write = footprints_.write(number);
  const bool has_left = odd.last_usual && is_missing(key, odd);
  const Duration from = has_left ? *odd.last_usual : write.began - kFaultAftermath;
  Duration to = odd.dated.value_or(places_.at(key.first).counted);
  // Work that was overdue before the fault is not its doing. But a fault may also take or change old rows, of
  // which no count has told before.
  const bool has_hit_old_rows = series_.at(key).odd.begin()->first <= footprints_.last_of_baseline();
  if (!odd.last_usual && !is_missing(key, odd) && !has_hit_old_rows)
    to = std::min(to, write.ended + recovery);
  return std::ranges::none_of(faults_,
                              [&](const Fault& each) { return each.began <= to && each.healed >= from; });
}

bool Differences::is_natural(const Key& key, const std::vector<std::int64_t>& numbers,
                             Duration recovery) const {
  const Series& series = series_.at(key);
  const Odd& first = series.odd.at(numbers.front());
  std::int64_t last_usual = 0;
  for (const auto& [number, seen] : places_.at(key.first).writes) {
    if ((key.second.empty() || seen.second > 0) && !series.odd.contains(number)) last_usual = number;
  }
  std::set<std::string> values;
  for (const auto& [number, odd] : series.odd) values.insert(odd.value);
  const bool is_clock =
      !key.second.empty() && values.size() >= kClockValuesMin && last_usual < series.odd.begin()->first;
  // If no write has kept the baseline's value, that was learned too early.
  if (is_clock || (last_usual == 0 && !is_missing(key, first))) return true;
  return std::ranges::any_of(numbers, [&](std::int64_t number) {
    // A worker that a fault has stopped leaves all later writes unfinished, however far they are from it.
    const bool may_be_lasting =
        number != numbers.front() && (last_usual < number || series.passing.contains(first.value));
    const bool has_left = series.odd.at(number).last_usual && is_missing(key, first);
    return (has_left || !may_be_lasting) && is_far(key, number, recovery);
  });
}

Value Differences::conclude(Duration since, Duration recovery) const {
  std::set<std::int64_t> wrong;
  for (const Footprints::WrongWrite& each : footprints_.wrong()) wrong.insert(each.number);
  Value::List found;
  std::set<std::string> varying;
  Value::List set_aside;
  for (const auto& [key, series] : series_) {
    if (!series.is_stated && series.is_compared && !series.latest.empty() && are_all(series.latest, kNotNull))
      set_aside.emplace_back(key.first + "." + key.second);
    if (series.odd.empty() || places_.at(key.first).counted < since) continue;
    std::map<std::string, std::vector<std::int64_t>> groups;
    for (const auto& [number, odd] : series.odd) {
      if (footprints_.write(number).is_acknowledged && (series.is_stated || !wrong.contains(number)))
        groups[odd.value].push_back(number);
    }
    for (const auto& [value, numbers] : groups) {
      if (!series.is_stated && is_natural(key, numbers, recovery)) {
        varying.insert(key.second.empty() ? key.first : key.first + "." + key.second);
        continue;
      }
      Value::List writes;
      for (const std::int64_t number : numbers) {
        const auto [from, to] = span_of(key, number);
        writes.emplace_back(Value::Map{{"number", number}, {"from", from.ns()}, {"to", to.ns()}});
      }
      found.emplace_back(Value::Map{{"place", key.first},
                                    {"column", key.second},
                                    {"usual", series.usual},
                                    {"value", value},
                                    {"stated", series.is_stated},
                                    {"writes", std::move(writes)}});
    }
  }
  // A stated count of zero shows in no other line, and the verdict must know that it was checked.
  if (found.empty() && varying.empty() && set_aside.empty() && statement_.find("footprint") == nullptr)
    return {};
  return Value::Map{{"found", std::move(found)},
                    {"varying", Value::List(varying.begin(), varying.end())},
                    {"set_aside", std::move(set_aside)},
                    {"statement", statement_}};
}

}  // namespace ordeal
