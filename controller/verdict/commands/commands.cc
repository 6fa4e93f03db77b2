// The verdict on a system's `commands`, and on the footprint of each write.

#include "checkers/detail_members.h"
#include "checkers/simple/judging.h"
#include "checkers/simple/stall_times.h"
#include "common/user_text.h"
#include "controller/timeline/events.h"
#include "controller/timeline/wording.h"
#include "controller/verdict/commands/command_doubts.h"
#include "controller/verdict/commands/differences.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <ranges>

namespace ordeal::verdict {
namespace {

struct DefectWords {
  const char* code;
  const char* state;
};
/// By Footprints::Defect.
constexpr std::array kDefectWords = {DefectWords{"lost", "lost"}, DefectWords{"half-done", "half done"},
                                     DefectWords{"duplicated", "doubled"}};

const DefectWords& words_of(Footprints::Defect defect) {
  return kDefectWords.at(static_cast<std::size_t>(defect));
}

Footprints::Counts checked_counts_of(const Footprints& footprints, std::int64_t number) {
  Footprints::Counts counts = footprints.counts_of(number);
  std::erase_if(counts,
                [checked = footprints.checked()](const auto& each) { return !checked.contains(each.first); });
  return counts;
}

/// Returns by how much the write's count is too high, at each of these places where it is wrong.
Footprints::Counts surplus_of(const Footprints& footprints, Footprints::Counts checked, std::int64_t number) {
  Footprints::Counts found = footprints.counts_of(number);
  for (auto& [place, count] : checked) count = found[place] - count;
  std::erase_if(checked, [](const auto& each) { return each.second == 0; });
  return checked;
}

/// Returns a text such as "1 row missing in `invoices`".
std::string surplus_words(const Footprints& footprints, std::int64_t number) {
  std::vector<std::string> parts;
  for (const auto& [place, count] : surplus_of(footprints, footprints.checked(), number)) {
    // The name of a volume or of a pattern of keys begins with that of its component.
    const bool is_table = place != kReadPlace && !place.contains('/');
    parts.push_back(fmt::format("{} {} in {}", plural(std::abs(count), is_table ? "row" : "mark"),
                                count < 0 ? "missing" : "too many",
                                place == kReadPlace ? place_text(place) : "`" + place_text(place) + "`"));
  }
  return fmt::to_string(fmt::join(parts, ", "));
}

/// `told`: the places that have a difference.
void name_unchecked_places(const Footprints& footprints, const std::set<std::string>& told,
                           FindingBuilder& builder) {
  const auto leave = [&](const std::vector<std::string>& places, std::string_view cause) {
    if (places.empty()) return;
    builder.leave_unchecked("places",
                            fmt::format("the marks in {}, because {}",
                                        terminal_text(fmt::to_string(fmt::join(places, ", ")), 1000), cause));
  };
  std::vector<std::string> guessed;
  std::vector<std::string> windows;
  for (const auto& [place, count] : footprints.right()) {
    if (!footprints.checked().contains(place))
      (footprints.habits().contains(place) ? windows : guessed).push_back(place);
  }
  leave(guessed, "some left while no fault was active, as they leave a queue or a capped table");
  std::string cause = "marks leave it also without faults, as they leave a queue or a capped table";
  std::vector<std::string> tables = windows;
  std::erase(tables, kReadPlace);
  if (!tables.empty())
    cause += fmt::format(". To skip the control next time, add `ignore: [{}]` to `commands`",
                         terminal_text(fmt::to_string(fmt::join(tables, ", ")), 1000));
  leave(windows, cause);
  std::vector<std::string> uneven = footprints.uneven();
  std::erase_if(uneven, [&](const std::string& place) { return told.contains(place); });
  leave(uneven,
        "the footprint lacks that location. If each write belongs there, state `footprint` in system.yaml");
}

/// For the report: what this write has left at each checked place.
Value example_of(const Footprints& footprints, std::int64_t number, const char* state, const Value& settled) {
  const Value* own = settled.member("rows").find(std::to_string(number));
  const Footprints::Counts counts = checked_counts_of(footprints, number);
  return Value::Map{{"mark", footprints.write(number).mark},
                    {"state", state},
                    {"counts", Value::Map(counts.begin(), counts.end())},
                    {"reply", settled.member("replies").member(std::to_string(number))},
                    {"rows", own == nullptr ? Value() : *own}};
}

/// Such a run keeps the headline that it has stored.
bool is_of_early_release(const Value& settled) {
  return settled.find("replies") == nullptr;
}

std::string wait_text(const Footprints::Write& write, const Footprints::WrongWrite& wrong,
                      const Op& settled) {
  if (wrong.defect == Footprints::Defect::kDoubled || is_of_early_release(settled.value)) return {};
  if (wrong.last_seen) return fmt::format(". It was still there at {:.1f} s", wrong.last_seen->seconds());
  return fmt::format(". It was not there after {:.0f} s. If work may come later than that, raise --recovery",
                     (settled.time - write.ended).seconds());
}

void accuse_write(const RoundFacts& facts, const Footprints& footprints, const Footprints::WrongWrite& wrong,
                  const Op& settled, FindingBuilder& builder) {
  const Footprints::Write& write = footprints.write(wrong.number);
  const std::string entry =
      footprints.further_entry().empty()
          ? ""
          : fmt::format(" at {}, unlike at another entry", terminal_text(footprints.further_entry()));
  const std::string left = footprint_text(checked_counts_of(footprints, wrong.number)) + entry;
  const std::string what =
      is_of_early_release(settled.value)
          ? fmt::format("left {}. Each write should leave {}", left, footprint_text(footprints.checked()))
          : fmt::format("has {}{}", surplus_words(footprints, wrong.number), entry);
  const bool needs_no_fault = std::ranges::any_of(footprints.habits(), [&](const auto& each) {
    return each.second == Habit::kErrs &&
           footprints.counts_of(wrong.number)[each.first] != footprints.right().at(each.first);
  });
  accuse(builder, words_of(wrong.defect).code, {{write.invoke, write.complete, "it left " + left}},
         fmt::format(
             "the write of {} {}, and {}. {}{}", terminal_text(write.mark),
             write.is_acknowledged ? "was acknowledged" : "had an unknown outcome", what,
             needs_no_fault ? "This also happens without faults" : suspects_text(facts, wrong.from, wrong.to),
             wait_text(write, wrong, settled)));
}

/// Empty if there are no such writes.
std::string half_done_words(const Footprints& footprints, const std::vector<std::int64_t>& numbers) {
  if (numbers.empty()) return {};
  return fmt::format("{} with an unknown outcome ended half done. One such write is {}, which has {}",
                     plural(numbers.size(), "write"), terminal_text(footprints.write(numbers.front()).mark),
                     surplus_words(footprints, numbers.front()));
}

/// During an outage most writes fail, so their number would make a loss look rare.
std::string judged_writes_words(const Footprints& footprints, const Value& settled) {
  const auto is_unacknowledged = [&](const Footprints::WrongWrite& wrong) {
    return wrong.is_violation && !footprints.write(wrong.number).is_acknowledged;
  };
  if (is_of_early_release(settled) || std::ranges::any_of(footprints.wrong(), is_unacknowledged))
    return report::count_words(footprints.last_number()) + " writes";
  return report::count_words(footprints.count_acknowledged()) + " acknowledged writes";
}

Finding judge_footprints(const RoundFacts& facts, const Footprints& footprints) {
  const HistoryTable& history = facts.history;
  FindingBuilder builder(kFootprintsChecker);
  const std::vector<std::size_t> settled = nemesis_lines(history, kMarksSettled);
  if (settled.empty() || footprints.checked().empty()) {
    builder.give_up(settled.empty() ? "the history has no final count of the marks"
                                    : "no location keeps the marks");
    return std::move(builder).finish("");
  }
  const Value final_line = history.op(settled.back()).value;
  Value::List examples;
  if (const std::int64_t number = footprints.right_example(); number > 0)
    examples.push_back(example_of(footprints, number, "right", final_line));
  std::vector<std::int64_t> unfinished;
  const std::vector<report::TimeBounds> restarts = restart_times(facts);
  for (const Footprints::WrongWrite& wrong : footprints.wrong()) {
    const auto may_be_cause = [&](const auto& restart) {
      return may_come_from(restart, wrong.from, wrong.to);
    };
    if (std::ranges::any_of(restarts, may_be_cause)) {
      builder.add("excused", 1);
      continue;
    }
    const DefectWords& words = words_of(wrong.defect);
    if (!wrong.is_violation) {
      unfinished.push_back(wrong.number);
      continue;
    }
    if (builder.figure(words.code) == 0)
      examples.push_back(example_of(footprints, wrong.number, words.state, final_line));
    accuse_write(facts, footprints, wrong, history.op(settled.back()), builder);
  }
  std::vector<std::string> totals;
  for (const DefectWords& words : kDefectWords) {
    if (const std::int64_t count = builder.figure(words.code); count > 0)
      totals.push_back(
          fmt::format("{} {} {}", report::count_words(count), count == 1 ? "is" : "are", words.state));
  }
  if (!totals.empty()) builder.note("examples", std::move(examples));
  const ShownDifferences shown =
      judge_differences(facts, footprints, half_done_words(footprints, unfinished), builder);
  totals.insert(totals.end(), shown.totals.begin(), shown.totals.end());
  name_unchecked_places(footprints, shown.places, builder);
  builder.count("acknowledged", footprints.count_acknowledged());
  builder.count("unknown-half-done", std::ssize(unfinished));
  const std::string acknowledged = report::count_words(footprints.count_acknowledged());
  std::string apart = builder.figure("excused") > 0 ? ", apart from those that Ordeal's own restart hit" : "";
  if (const std::int64_t pending = footprints.count_pending(history.time(settled.back())); pending > 0)
    apart += fmt::format(", except for the last {}, which never showed", report::count_words(pending));
  if (std::ranges::any_of(shown.differing,
                          [&](const auto& place) { return footprints.checked().contains(place); }))
    apart += ", except for those that differ";
  Finding finding = std::move(builder).finish(fmt::format(
      "each of {} acknowledged writes left {}{}", acknowledged, footprint_text(footprints.checked()), apart));
  if (!totals.empty())
    finding.why =
        fmt::format("of {}, {}", judged_writes_words(footprints, final_line), fmt::join(totals, " and "));
  if (!totals.empty() && first_beyond_page(footprints) > 0) finding.why += fmt::format(". {}", kPageAdvice);
  return finding;
}

}  // namespace

std::string suspects_text(const RoundFacts& facts, Duration from, Duration to) {
  constexpr std::size_t kSuspectsMax = 3;
  std::vector<std::string> names;
  std::string before;
  for (const FaultRecord& fault : facts.faults) {
    if (!fault.began || fault.asked > to) continue;
    before = fault_words(facts, fault);
    if (fault.to(to) >= from) names.push_back(before);
  }
  if (names.size() > kSuspectsMax) return fmt::format("Any of {} faults may be the cause", names.size());
  if (!names.empty()) return fmt::format("It went wrong with {}", fmt::join(names, " or "));
  return before.empty() ? "It went wrong before any fault" : "It went wrong after the heal of " + before;
}

void judge_commands(const RoundFacts& facts, Decision& decision) {
  if (plays_races(facts.plan)) return judge_races(facts, decision);
  if (!uses_commands(facts.plan)) return;
  judge_setup_and_read(facts, decision);
  const bool writes = counts_marks(facts.plan);
  const Footprints footprints = follow_footprints(facts.history);
  std::optional<VacuousReason> doubt = writes ? doubt_footprints(facts, footprints) : doubt_tests(facts);
  if (doubt) {
    decision.vacuous.insert(decision.vacuous.begin(), *std::move(doubt));
    return;
  }
  decision.findings.push_back(writes ? judge_footprints(facts, footprints) : judge_tests(facts));
  judge_background_work(facts, footprints, decision);
  doubt_error_replies(facts, footprints, decision);
}

void explain_undecided_commands(Decision& decision) {
  std::erase_if(decision.findings, [&](const Finding& finding) {
    return (finding.checker == kFootprintsChecker || finding.checker == kTestChecker) &&
           finding.verdict == Verdict::kUnknown && !decision.vacuous.empty();
  });
}

Duration marks_checked_until(const HistoryTable& history, const Decision& decision) {
  if (std::ranges::count(decision.findings, kFootprintsChecker, &Finding::checker) == 0) return {};
  const Footprints footprints = follow_footprints(history);
  const Duration end = report::last_time(history);
  return footprints.count_pending(end) > 0 ? footprints.pending_since() : end;
}

std::vector<TimedAnomaly> time_wrong_writes(const HistoryTable& history, bool are_violations) {
  std::vector<TimedAnomaly> all;
  const Footprints footprints = follow_footprints(history);
  const Footprints::Counts checked = footprints.checked();
  for (const Footprints::WrongWrite& wrong : footprints.wrong()) {
    if (wrong.is_violation != are_violations) continue;
    all.push_back({are_violations ? words_of(wrong.defect).code : kDiffers, wrong.from, wrong.to});
    all.back().places.insert_range(surplus_of(footprints, checked, wrong.number) | std::views::keys);
  }
  return all;
}

}  // namespace ordeal::verdict
