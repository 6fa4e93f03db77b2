// The verdict on a system's `commands`: the footprint of each write, or the runs of its test.

#include "checkers/detail_members.h"
#include "checkers/simple/judging.h"
#include "checkers/simple/stall_times.h"
#include "common/byte_text.h"
#include "common/duration.h"
#include "common/user_text.h"
#include "controller/timeline/wording.h"
#include "controller/verdict/command_doubts.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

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

Footprints follow_footprints(const HistoryTable& history) {
  Footprints footprints;
  for (std::size_t i = 0; i < history.size(); ++i) footprints.add(history.op(i), i);
  return footprints;
}

Footprints::Counts checked_counts_of(const Footprints& footprints, std::int64_t number) {
  Footprints::Counts counts = footprints.counts_of(number);
  std::erase_if(counts,
                [checked = footprints.checked()](const auto& each) { return !checked.contains(each.first); });
  return counts;
}

void name_unchecked_places(const Footprints& footprints, FindingBuilder& builder) {
  const auto leave = [&](const std::vector<std::string>& places, std::string_view cause) {
    if (places.empty()) return;
    builder.leave_unchecked("places",
                            fmt::format("the marks in {}, because {}",
                                        terminal_text(fmt::to_string(fmt::join(places, ", ")), 1000), cause));
  };
  std::vector<std::string> windows;
  for (const auto& [place, count] : footprints.right()) {
    if (!footprints.checked().contains(place)) windows.push_back(place);
  }
  leave(windows, "some left while no fault was active, as they leave a queue or a capped table");
  leave(footprints.uneven(),
        "the footprint lacks that place. If each write belongs there, state `footprint` in system.yaml");
}

/// For the report: what this write has left at each checked place.
Value example_of(const Footprints& footprints, std::int64_t number, const char* state, const Value& settled) {
  const Value* own = settled.member("rows").find(std::to_string(number));
  const Footprints::Counts counts = checked_counts_of(footprints, number);
  return Value::Map{{"mark", footprints.write(number).mark},
                    {"state", state},
                    {"counts", Value::Map(counts.begin(), counts.end())},
                    {"rows", own == nullptr ? Value() : *own}};
}

/// The faults that were active in the time in which the write went wrong.
std::string suspects_text(const RoundFacts& facts, const Footprints::WrongWrite& wrong) {
  constexpr std::size_t kSuspectsMax = 3;
  std::vector<std::string> names;
  std::string before;
  for (const FaultRecord& fault : facts.faults) {
    if (!fault.began || fault.asked > wrong.to) continue;
    before = printable(fault.kind + " " + describe_targets(fault, facts.plan.nodes));
    if (fault.to(wrong.to) >= wrong.from) names.push_back(before);
  }
  if (names.size() > kSuspectsMax) return fmt::format("Any of {} faults may be the cause", names.size());
  if (!names.empty()) return fmt::format("It went wrong with {}", fmt::join(names, " or "));
  return before.empty() ? "It went wrong before any fault" : "It went wrong after the heal of " + before;
}

void accuse_write(const RoundFacts& facts, const Footprints& footprints, const Footprints::WrongWrite& wrong,
                  FindingBuilder& builder) {
  const Footprints::Write& write = footprints.write(wrong.number);
  const std::string left = footprint_text(checked_counts_of(footprints, wrong.number));
  accuse(builder, words_of(wrong.defect).code, {{write.invoke, write.complete, "it left " + left}},
         fmt::format("the write of {} {}, and left {}. Each write should leave {}. {}",
                     terminal_text(write.mark),
                     write.is_acknowledged ? "was acknowledged" : "had an unknown outcome", left,
                     footprint_text(footprints.checked()), suspects_text(facts, wrong)));
}

Finding judge_footprints(const RoundFacts& facts, const Footprints& footprints) {
  const HistoryTable& history = facts.history;
  FindingBuilder builder(kFootprintsChecker);
  const std::vector<std::size_t> settled = nemesis_lines(history, kMarksSettled);
  if (settled.empty() || footprints.checked().empty()) {
    builder.give_up(settled.empty() ? "the history has no final count of the marks"
                                    : "no place keeps the marks");
    return std::move(builder).finish("");
  }
  const Value final_line = history.op(settled.back()).value;
  Value::List examples;
  if (const std::int64_t number = footprints.right_example(); number > 0)
    examples.push_back(example_of(footprints, number, "right", final_line));
  std::int64_t unfinished = 0;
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
    unfinished += wrong.is_violation ? 0 : 1;
    if (!wrong.is_violation) continue;
    if (builder.figure(words.code) == 0)
      examples.push_back(example_of(footprints, wrong.number, words.state, final_line));
    accuse_write(facts, footprints, wrong, builder);
  }
  std::vector<std::string> totals;
  for (const DefectWords& words : kDefectWords) {
    if (const std::int64_t count = builder.figure(words.code); count > 0)
      totals.push_back(
          fmt::format("{} {} {}", report::count_words(count), count == 1 ? "is" : "are", words.state));
  }
  name_unchecked_places(footprints, builder);
  if (unfinished > 0)
    builder.leave_unchecked("half-done", fmt::format("{} with an unknown outcome, which ended half done. To "
                                                     "forbid that, add `atomic: true` to `commands`",
                                                     plural(unfinished, "write")));
  builder.count("acknowledged", footprints.count_acknowledged());
  builder.count("unknown-half-done", unfinished);
  if (!totals.empty()) builder.note("examples", std::move(examples));
  const std::string acknowledged = report::count_words(footprints.count_acknowledged());
  const char* apart = builder.figure("excused") > 0 ? ", apart from those that Ordeal's own restart hit" : "";
  Finding finding = std::move(builder).finish(fmt::format(
      "each of {} acknowledged writes left {}{}", acknowledged, footprint_text(footprints.checked()), apart));
  if (!totals.empty())
    finding.why = fmt::format("of {} writes, {}", report::count_words(footprints.last_number()),
                              fmt::join(totals, " and "));
  if (!totals.empty() && first_beyond_page(footprints) > 0)
    finding.why += ". `read` shows only the first writes. If it prints one page, correct it";
  return finding;
}

void judge_background_work(const RoundFacts& facts, Decision& decision) {
  Finding finding{"background-work", Verdict::kInvalid, "", {}, {}};
  for (const std::size_t position : nemesis_lines(facts.history, kWorkStalled)) {
    Witness& witness = finding.witnesses.emplace_back();
    witness.anomaly = "work-not-recovered";
    witness.why = witness.summary = fmt::format(
        "writes were acknowledged again after a heal, but none got its whole footprint for more than {}. A "
        "worker "
        "may have stopped taking jobs. The limit is expect.recovery",
        print_duration(facts.plan.expect_recovery));
    finding.why = witness.why;
    witness.stuck = {
        {position, std::nullopt,
         plural(detail_number(facts.history.op(position).value, "writes"), "write") + " waited"}};
  }
  if (!finding.witnesses.empty()) decision.findings.push_back(std::move(finding));
}

Finding judge_tests(const Plan& plan, const HistoryTable& history) {
  FindingBuilder builder(kTestChecker);
  bool is_passing = false;
  for (const std::size_t position : nemesis_lines(history, kTestRun)) {
    const Op line = history.op(position);
    const bool in_fault = line.value.find("in_fault") != nullptr;
    builder.add(line.error.empty() ? "passed" : in_fault ? "failed-in-faults" : "failed", 1);
    if (!in_fault) is_passing = line.error.empty();
    if (line.value.find("overdue") == nullptr) continue;
    accuse(builder, "test-not-recovered",
           {{position, std::nullopt, fmt::format("the last run ended at {:.3f} s", line.time.seconds())}},
           fmt::format("`test` passed before the first fault, but still failed more than {} after a "
                       "heal: {}",
                       print_duration(plan.expect_recovery), terminal_text(line.error, 500)));
  }
  if (builder.figure("failed-in-faults") == 0)
    builder.leave_unchecked("test-unaffected",
                            "whether `test` uses the system, because no fault made it fail");
  if (!is_passing) builder.give_up("`test` did not pass in the end");
  const std::string why = fmt::format("`test` passed {}, also in the end. It failed {} during faults",
                                      plural(builder.figure("passed"), "time"),
                                      plural(builder.figure("failed-in-faults"), "time"));
  return std::move(builder).finish(why);
}

}  // namespace

void judge_commands(const RoundFacts& facts, Decision& decision) {
  if (!uses_commands(facts.plan)) return;
  const bool writes = counts_marks(facts.plan);
  const Footprints footprints = follow_footprints(facts.history);
  if (std::optional<VacuousReason> doubt = writes ? doubt_footprints(facts, footprints) : doubt_tests(facts))
    return void(decision.vacuous.insert(decision.vacuous.begin(), *std::move(doubt)));
  decision.findings.push_back(writes ? judge_footprints(facts, footprints)
                                     : judge_tests(facts.plan, facts.history));
  judge_background_work(facts, decision);
}

void explain_undecided_commands(Decision& decision) {
  std::erase_if(decision.findings, [&](const Finding& finding) {
    return (finding.checker == kFootprintsChecker || finding.checker == kTestChecker) &&
           finding.verdict == Verdict::kUnknown && !decision.vacuous.empty();
  });
}

std::vector<TimedAnomaly> time_wrong_writes(const HistoryTable& history) {
  std::vector<TimedAnomaly> all;
  for (const Footprints::WrongWrite& wrong : follow_footprints(history).wrong()) {
    if (wrong.is_violation) all.push_back({words_of(wrong.defect).code, wrong.from, wrong.to});
  }
  return all;
}

}  // namespace ordeal::verdict
