#include "controller/run/commands/footprints.h"

#include "checkers/detail_members.h"
#include "checkers/formats/json_text.h"
#include "common/user_text.h"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

namespace ordeal {
namespace {

/// A write is no longer just waiting in a queue once one has come through that began this much later.
constexpr Duration kOvertakenAfter = seconds(1);
constexpr std::size_t kMarksPerReadMax = 200;

/// A count says that the writes from `first` to `last` have left `count` marks each.
struct MarkRun {
  std::int64_t first = 0;
  std::int64_t last = -1;
  std::int64_t count = 0;
};

MarkRun mark_run_of(const Value& list) {
  const Value::List* parts = list.as_list();
  const auto is_number = [](const Value& part) { return part.as_int() != nullptr; };
  if (parts == nullptr || parts->size() != 3 || !std::ranges::all_of(*parts, is_number)) return {};
  return {*(*parts)[0].as_int(), *(*parts)[1].as_int(), *(*parts)[2].as_int()};
}

}  // namespace

std::string place_text(const std::string& place) {
  return place == kReadPlace ? "the output of `read`" : terminal_text(place);
}

std::string footprint_text(const Footprints::Counts& counts) {
  std::string text;
  for (const auto& [place, count] : counts) {
    text += fmt::format("{}{} in {}", text.empty() ? "" : ", ", count, place_text(place));
  }
  return text.empty() ? "nothing" : text;
}

std::string yaml_word(const std::string& text) {
  const auto is_plain = [](char c) {
    return (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z') || (c >= '0' && c <= '9') || c == '_' ||
           c == '.' || c == '/' || c == '-';
  };
  const bool is_word =
      !text.empty() && std::ranges::all_of(text, is_plain) && text != "-" && ascii_lower(text) != kNullText;
  return is_word || text == kNullText || text == kNotNull ? text : print_json(text);
}

std::string footprint_line(const Footprints::Counts& counts) {
  std::string text;
  for (const auto& [place, count] : counts)
    text += fmt::format("{}{}: {}", text.empty() ? "" : ", ", yaml_word(place), count);
  return fmt::format("footprint: {{{}}}", text);
}

Footprints::Counts counts_in(const Value* map) {
  Footprints::Counts counts;
  if (map == nullptr || map->as_map() == nullptr) return counts;
  for (const auto& [place, count] : *map->as_map()) {
    if (count.as_int() != nullptr) counts[place] = *count.as_int();
  }
  return counts;
}

std::int64_t write_number(const Op& event) {
  const std::string* mark = event.value.as_string();
  if (event.f != kWriteCommand || mark == nullptr || mark->size() < kMarkDigits) return 0;
  return mark_number(std::string_view(*mark).substr(mark->size() - kMarkDigits));
}

void Footprints::add(const Op& event, std::size_t position) {
  if (event.process != kNemesisProcess) return add_write(event, position);
  if (event.f == kMarkCount) return add_count(event);
  if (event.f == kErrorReplies) return add_refusals(event);
  if (event.f == kControlResult) return add_control(event);
  if (event.f == kMarksSettled) {
    // The examiner has not waited for a place that it took for a window.
    for (const auto& [place, right] : right_) {
      if (event.value.find("waiting") != nullptr || seems_window(place)) unfinished_.insert(place);
    }
  }
  if (event.f != kRightFootprint) return;
  right_ = counts_in(event.value.find("places"));
  baseline_ = last_number();
  for (const std::string& place : detail_texts(event.value, kLenientPlace)) lenient_.insert(place);
  for (const std::string& place : detail_texts(event.value, kSoftPlace)) soft_.insert(place);
  is_stated_ = event.value.find("stated") != nullptr;
  is_atomic_ = event.value.find("atomic") != nullptr;
  for (const auto& [name, right] : right_) date_cells(places_[name], right, event.time);
}

/// The replies of these writes may be refusals, so they no longer count as acknowledged.
void Footprints::add_refusals(const Op& line) {
  for (const Value& each : detail_list(line.value, "writes")) {
    const std::int64_t* number = each.as_int();
    if (number == nullptr || *number < 1 || *number > last_number()) continue;
    if (std::exchange(writes_[*number - 1].is_acknowledged, false)) --acknowledged_;
  }
}

void Footprints::add_control(const Op& line) {
  // What the user has stated holds, whatever the control shows.
  if (is_stated_) return;
  for (const auto& [place, right] : right_) {
    const auto* const name = std::ranges::find(kHabitNames, detail_text(line.value.member("places"), place));
    if (name == kHabitNames.end()) continue;
    habits_[place] = static_cast<Habit>(name - kHabitNames.begin());
    if (habits_[place] == Habit::kDropsNewest) unfinished_.insert(place);
  }
}

void Footprints::stop_guessing() {
  for (const auto& [place, right] : right_) habits_[place] = Habit::kKeeps;
}

void Footprints::add_write(const Op& event, std::size_t position) {
  const std::int64_t number = write_number(event);
  if (number == 0) return;
  writes_.resize(std::max(last_number(), number));
  Write& write = writes_[number - 1];
  if (event.type == OpType::kInvoke) {
    write = {*event.value.as_string(), position, std::nullopt, event.time, event.time};
    ++open_;
    return;
  }
  --open_;
  write.complete = position;
  write.ended = event.time;
  write.is_acknowledged = event.type == OpType::kOk;
  if (!write.is_acknowledged) return;
  ++acknowledged_;
  newest_ = std::max(newest_, number);
}

void Footprints::add_count(const Op& line) {
  const Value* places = line.value.find("places");
  if (places == nullptr || places->as_map() == nullptr) return;
  const Duration began(detail_number(line.value, "began"));
  const Duration quiet_since(detail_number(line.value, "quiet_since"));
  last_count_ = line.time;
  last_count_began_ = began;
  if (const std::string entry = detail_text(line.value, "entry");
      entry != std::exchange(further_entry_, entry) && !entry.empty()) {
    // What another entry has shown does not say since when this one lacks a write.
    for (Cell& cell : places_[kReadPlace].cells) cell.last_right.reset();
  }
  for (const auto& each : *places->as_map()) {
    Place& place = places_[each.first];
    place.cells.resize(writes_.size());
    const auto right = right_.find(each.first);
    for (const Value& list : detail_list(*places, each.first)) {
      MarkRun run = mark_run_of(list);
      if (right != right_.end() && lenient_.contains(each.first))
        run.count = std::min(run.count, right->second);
      for (std::int64_t n = std::max<std::int64_t>(run.first, 1); n <= std::min(run.last, last_number());
           ++n) {
        Cell& cell = place.cells[n - 1];
        // A mark that comes back has not left, because a stale replica may hide it for a moment.
        if (right == right_.end() || run.count >= right->second) {
          cell.left_without_fault = false;
        } else if (cell.count > run.count && cell.counted >= quiet_since) {
          cell.left_without_fault = true;
        }
        cell.count = run.count;
        cell.counted = began;
      }
    }
    if (right != right_.end()) date_cells(place, right->second, line.time);
  }
}

/// Decides since when each cell is wrong. A surplus is wrong at once, and so is a mark that has left. A mark
/// that has never come is wrong only once a later write has overtaken it.
void Footprints::date_cells(Place& place, std::int64_t right, Duration now) {
  for (std::size_t i = 0; i < place.cells.size(); ++i) {
    if (place.cells[i].count >= right) place.newest_right = std::max(place.newest_right, writes_[i].began);
  }
  for (std::size_t i = 0; i < place.cells.size(); ++i) {
    Cell& cell = place.cells[i];
    const Write& write = writes_[i];
    if (cell.count == right) {
      cell.last_right = cell.counted;
      cell.wrong_since.reset();
    } else if (cell.count && !cell.wrong_since) {
      const bool is_overtaken =
          write.complete && cell.counted > write.ended && place.newest_right >= write.ended + kOvertakenAfter;
      if (cell.count > right || cell.last_right || is_overtaken) cell.wrong_since = now;
    }
  }
}

const Footprints::Cell& Footprints::cell(const std::string& place, std::int64_t number) const {
  static const Cell uncounted;
  const auto found = places_.find(place);
  return found == places_.end() || number > std::ssize(found->second.cells) ? uncounted
                                                                            : found->second.cells[number - 1];
}

Footprints::Counts Footprints::counts_of(std::int64_t number) const {
  Counts counts;
  for (const auto& [name, place] : places_) {
    if (const std::optional<std::int64_t> count = cell(name, number).count) counts[name] = *count;
  }
  return counts;
}

std::vector<std::string> Footprints::places() const {
  std::vector<std::string> names;
  names.reserve(places_.size());
  for (const auto& [name, place] : places_) names.push_back(name);
  return names;
}

Footprints::Counts Footprints::common_up_to(std::int64_t last) const {
  std::optional<Counts> common;
  for (std::int64_t n = 1; n <= last; ++n) {
    if (!write(n).is_acknowledged) continue;
    if (!common) common = counts_of(n);
    std::erase_if(*common, [&](const auto& each) {
      return each.second == 0 || cell(each.first, n).count != each.second;
    });
  }
  return common.value_or(Counts());
}

bool Footprints::has_dropped_baseline(const std::string& place) const {
  for (std::int64_t n = 1; n <= baseline_; ++n) {
    if (write(n).is_acknowledged && cell(place, n).count && cell(place, n).count < right_.at(place))
      return true;
  }
  return false;
}

bool Footprints::has_lost_baseline() const {
  return std::ranges::any_of(checked(), [&](const auto& each) { return has_dropped_baseline(each.first); });
}

/// A queue or a window drops its oldest marks first. A place that keeps those of the baseline is none, even
/// if later ones leave it: that is what a cleanup does which mistakes a write for an orphan.
bool Footprints::may_be_window(const std::string& place) const {
  return has_dropped_baseline(place) && !is_stated_;
}

bool Footprints::seems_window(const std::string& place) const {
  return may_be_window(place) && std::ranges::any_of(places_.at(place).cells, &Cell::left_without_fault);
}

Footprints::Counts Footprints::checked() const {
  Counts counts = right_;
  std::erase_if(counts, [&](const auto& each) {
    const auto habit = habits_.find(each.first);
    // A cache that evicts at random errs, and is no more to be checked than a window.
    if (habit == habits_.end() || habit->second == Habit::kErrs) return seems_window(each.first);
    return habit->second == Habit::kDropsOldest;
  });
  return counts;
}

Habit Footprints::own_habit(const std::string& place) const {
  const std::int64_t right = right_.at(place);
  if (baseline_now()[place] > right) return Habit::kAddsLater;
  std::optional<Duration> oldest_kept;
  std::optional<Duration> newest_dropped;
  std::int64_t trailing = 0;
  bool has_doubled = false;
  for (std::int64_t n = 1; n <= last_number(); ++n) {
    const Cell& here = cell(place, n);
    has_doubled = has_doubled || here.count > right;
    if (!write(n).is_acknowledged || !here.count) continue;
    // A mark that only an earlier count has seen may have left since.
    if (here.count >= right && here.counted >= last_count_began_ && !oldest_kept)
      oldest_kept = write(n).ended;
    if (here.count < right && here.wrong_since) newest_dropped = write(n).began;
    if (here.count < right && !here.wrong_since) ++trailing;
  }
  if (has_dropped_baseline(place)) {
    // A window drops only writes that are older than all which it keeps.
    const bool is_in_order = !oldest_kept || newest_dropped <= *oldest_kept + kOvertakenAfter;
    const bool is_page = place == kReadPlace && seems_window(place);
    return (is_in_order || is_page) && !has_doubled ? Habit::kDropsOldest : Habit::kErrs;
  }
  if (trailing >= kTrailingWrites) return Habit::kDropsNewest;
  return has_doubled || newest_dropped || trailing > 0 ? Habit::kErrs : Habit::kKeeps;
}

std::vector<std::string> Footprints::uneven() const {
  std::vector<std::string> names = places();
  std::erase_if(names, [&](const std::string& name) {
    return right_.contains(name) || soft_.contains(name) ||
           std::ranges::none_of(places_.at(name).cells, [](const Cell& each) { return each.count > 0; });
  });
  return names;
}

bool Footprints::is_pending(std::int64_t number, const Counts& checked) const {
  const auto is_open = [&](const auto& each) {
    return cell(each.first, number).count != each.second && !cell(each.first, number).wrong_since;
  };
  return write(number).is_acknowledged && std::ranges::any_of(checked, is_open);
}

std::int64_t Footprints::count_pending(Duration time) const {
  const Counts counts = checked();
  std::int64_t pending = 0;
  for (std::int64_t n = 1; n <= last_number(); ++n)
    pending += write(n).ended <= time && is_pending(n, counts) ? 1 : 0;
  return pending;
}

Duration Footprints::pending_since() const {
  const Counts counts = checked();
  std::int64_t n = 1;
  while (!is_pending(n, counts)) ++n;
  return write(n).began;
}

Duration Footprints::newest_loss() const {
  const Counts counts = checked();
  for (std::int64_t n = newest_; n > 0; --n) {
    const auto lacks = [&](const auto& each) {
      return cell(each.first, n).wrong_since && cell(each.first, n).count < each.second;
    };
    if (write(n).is_acknowledged && std::ranges::any_of(counts, lacks)) return write(n).ended;
  }
  return {};
}

std::int64_t Footprints::count_unseen(Duration time, const Counts& places) const {
  std::int64_t unseen = 0;
  for (std::int64_t n = 1; n <= last_number(); ++n) {
    const auto is_old = [&](const auto& each) {
      return cell(each.first, n).counted < std::max(time, write(n).ended);
    };
    if (!write(n).mark.empty() && std::ranges::any_of(places, is_old)) ++unseen;
  }
  return unseen;
}

std::optional<Footprints::WrongWrite> Footprints::judge(std::int64_t number, const Counts& checked) const {
  const Write& its = write(number);
  bool has_any = false;
  std::optional<WrongWrite> doubled;
  std::optional<WrongWrite> lacking;
  for (const auto& [place, right] : checked) {
    const Cell& here = cell(place, number);
    // A write is judged only if every place has counted it since it ended.
    if (!here.count || here.counted < its.ended) return std::nullopt;
    has_any = has_any || here.count > 0;
    if (here.count == right || (!here.wrong_since && unfinished_.contains(place))) continue;
    std::optional<WrongWrite>& found = here.count > right ? doubled : lacking;
    // A second copy may come long after the fault that caused the retry.
    const Duration from = here.count > right ? its.began : here.last_right.value_or(its.began);
    const Duration to = here.wrong_since.value_or(last_count_);
    if (!found || to < found->to)
      found = WrongWrite{number, Defect::kDoubled, true, from, to, here.last_right};
  }
  if (doubled || !lacking) return doubled;
  // A write that was not acknowledged may have had no effect at all.
  if (!has_any && !its.is_acknowledged) return std::nullopt;
  lacking->defect = has_any ? Defect::kHalfDone : Defect::kLost;
  lacking->is_violation = its.is_acknowledged || is_atomic_;
  return lacking;
}

std::vector<Footprints::WrongWrite> Footprints::wrong() const {
  const Counts counts = checked();
  std::vector<WrongWrite> all;
  for (std::int64_t n = 1; n <= last_number(); ++n) {
    if (const std::optional<WrongWrite> found = judge(n, counts)) all.push_back(*found);
  }
  return all;
}

bool Footprints::is_right(std::int64_t number, const Counts& checked) const {
  return std::ranges::all_of(checked,
                             [&](const auto& each) { return cell(each.first, number).count == each.second; });
}

std::int64_t Footprints::count_right() const {
  const Counts counts = checked();
  std::int64_t right = 0;
  for (std::int64_t n = 1; n <= last_number(); ++n) right += is_right(n, counts) ? 1 : 0;
  return right;
}

std::int64_t Footprints::right_example() const {
  const Counts counts = checked();
  std::int64_t n = newest_;
  while (n > 0 && !(write(n).is_acknowledged && is_right(n, counts))) --n;
  return n;
}

std::optional<std::int64_t> Footprints::count_changed(
    const Counts& places, const Value& answer,
    const std::function<bool(std::int64_t, std::int64_t)>& is_changed) const {
  const Value& counted = answer.member("places");
  if (std::ranges::any_of(places, [&](const auto& each) { return counted.find(each.first) == nullptr; }))
    return std::nullopt;
  Footprints later = *this;
  later.add(make_op(kNemesisProcess, kMarkCount, {}, Value::Map{{"places", counted}}), 0);
  std::int64_t changed = 0;
  for (std::int64_t n = 1; n <= last_number(); ++n) {
    const auto differs = [&](const auto& each) {
      return is_changed(later.counts_of(n)[each.first], counts_of(n)[each.first]);
    };
    if (write(n).is_acknowledged && std::ranges::any_of(places, differs)) ++changed;
  }
  return changed;
}

std::vector<std::int64_t> Footprints::marks_to_read(Duration time) const {
  const auto right = right_.find(kReadPlace);
  std::vector<std::int64_t> marks;
  for (std::int64_t n = 1; n <= last_number(); ++n) {
    const Cell& here = cell(kReadPlace, n);
    // Between the faults, a write that is known to be wrong can wait for the end.
    const bool is_wrong = right != right_.end() && here.count != right->second &&
                          (time > Duration() || !here.wrong_since) &&
                          (write(n).is_acknowledged || here.count > 0);
    if (write(n).complete && (here.counted < std::max(time, write(n).ended) || is_wrong)) marks.push_back(n);
  }
  // The marks that have waited longest come first, so that the limit starves none.
  std::ranges::stable_sort(marks, {}, [&](std::int64_t n) { return cell(kReadPlace, n).counted; });
  marks.resize(std::min(marks.size(), kMarksPerReadMax));
  // The newest shows that the command still works, and the oldest whether marks expire.
  std::int64_t oldest = 1;
  while (oldest < newest_ && !(cell(kReadPlace, oldest).count > 0)) ++oldest;
  for (const std::int64_t n : {oldest, newest_}) {
    if (newest_ > 0 && std::ranges::count(marks, n) == 0) marks.insert(marks.begin(), n);
  }
  return marks;
}

}  // namespace ordeal
