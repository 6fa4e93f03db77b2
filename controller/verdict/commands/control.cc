#include "controller/verdict/commands/control.h"

#include "checkers/simple/probe_times.h"
#include "checkers/simple/stall_times.h"
#include "common/user_text.h"
#include "controller/run/examiner/served_share.h"
#include "controller/timeline/events.h"
#include "controller/verdict/commands/command_doubts.h"
#include "controller/verdict/commands/refusals.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <vector>

namespace ordeal::verdict {
namespace {

constexpr const char* kWithoutFaults = "without-faults";

Value::Map summarize_commands(const Plan& plan, const HistoryTable& control) {
  const Footprints footprints = follow_footprints(control);
  const bool is_counted = control.find_name(kMarksSettled).has_value();
  const bool is_complete = control.find_name(kControlEnded) && (is_counted || !counts_marks(plan));
  Value::Map places;
  for (const auto& [place, count] : is_counted ? footprints.right() : Footprints::Counts()) {
    // A control that ended early may only have ended before the symptom.
    const Habit habit = footprints.own_habit(place);
    if (habit != Habit::kKeeps || is_complete)
      places[place] = kHabitNames.at(static_cast<std::size_t>(habit));
  }
  Value::List refusals;
  for (const Refusal& refusal : lasting_refusals(control, plan.expect_recovery))
    refusals.emplace_back(Value::Map{{"error", refusal.error}, {"percent", refusal.percent}});
  std::int64_t error_replies = 0;
  for (const std::size_t line : nemesis_lines(control, kErrorReplies))
    error_replies += std::ssize(detail_list(control.op(line).value, "writes"));
  Value::Map summary{{"places", std::move(places)}, {"refusals", std::move(refusals)}};
  if (is_complete) summary["complete"] = true;
  // A few writes that are refused in the body of a 200 do not look like stalled work.
  if (control.find_name(kWorkStalled) || error_replies > footprints.last_of_baseline())
    summary["stalled"] = true;
  return summary;
}

Value::Map summarize_control(const Plan& plan, const HistoryTable& control) {
  Value::Map summary = uses_commands(plan) ? summarize_commands(plan, control) : Value::Map();
  summary["operations"] = std::ssize(control.operations());
  summary["length_ns"] = report::last_time(control).ns();
  if (control.find_name(kControlEnded)) summary["quiet"] = summarize_quiet_time(control);
  if (Value restart = summarize_restarts(control); !restart.is_nil()) summary["restart"] = std::move(restart);
  return summary;
}

/// What the system said in the second half of its time to recover, or at the end of that.
std::vector<Refusal> refusals_of_outage(const RoundFacts& facts, Duration from, const Op& line) {
  if (line.f == kShareProbe) {
    const std::int64_t refused = detail_number(line.value, "refused");
    return {{line.error,
             refused * 100 / std::max<std::int64_t>(refused + detail_number(line.value, "served"), 1)}};
  }
  if (line.process == kNemesisProcess && !line.error.empty()) return {{line.error}};
  const Duration limit = facts.plan.expect_recovery;
  std::vector<Refusal> refusals = refusals_between(facts.history, from + limit / 2, from + limit);
  if (!refusals.empty()) return {refusals.front()};
  // The examiner's last requests are not in the history.
  for (const RecoveryProbe& probe : recovery_probes(facts.history)) {
    if (probe.row.completed() && facts.history.time(probe.row.invoke) <= from + limit &&
        facts.history.time(probe.row.complete) >= from + limit)
      refusals.push_back({probe.told.empty() ? facts.history.op(probe.row.complete).error : probe.told});
  }
  return refusals;
}

/// Empty: it is no symptom, or another rule tells it.
std::string habit_symptom(const Footprints& footprints, const std::string& place, Habit habit) {
  const std::string name = place_text(place);
  const char* advice = place == kReadPlace ? "Let `read` print all writes, or those of $MARK"
                                           : "If that is intended, list it under `ignore`";
  if (habit == Habit::kDropsNewest)
    return fmt::format("{} lacks the newest writes, as if it had only a first page. {}", name, advice);
  if (habit == Habit::kErrs) return fmt::format("{} loses or doubles some writes. {}", name, advice);
  if (habit == Habit::kDropsOldest && footprints.checked().empty())
    return fmt::format(
        "{} drops earlier writes, as a page does, and no other location keeps them. "
        "Let `read` print all writes",
        name);
  return {};
}

std::vector<std::string> symptoms_of_control(const RoundFacts& facts, const Value& summary) {
  std::vector<std::string> symptoms;
  if (const std::span<const Value> refusals = detail_list(summary, "refusals"); !refusals.empty()) {
    const std::string error = terminal_text(detail_text(refusals.front(), "error"), 500);
    symptoms.push_back(
        test_cut_short(facts)
            ? fmt::format(
                  "`test` keeps failing ({}). A fault had cut a run of `test` short, and the control did the "
                  "same. That run may have left data. Let `setup` or the suite remove it",
                  error)
            : fmt::format(
                  "requests keep failing ({}). If that is a rate limit, a quota or a login that expires, "
                  "lift it for the test, or lower --rate",
                  error));
  }
  const Footprints footprints = follow_footprints(facts.history);
  for (const auto& [place, habit] : footprints.habits()) {
    if (std::string symptom = habit_symptom(footprints, place, habit); !symptom.empty())
      symptoms.push_back(std::move(symptom));
  }
  if (symptoms.empty() && summary.find("stalled") != nullptr && !footprints.is_stated())
    symptoms.emplace_back(
        "`write` succeeds, but its marks stop arriving. The folder `control` of the run has the logs");
  return symptoms;
}

}  // namespace

Op control_line(const Plan& plan, const HistoryTable& history, const Result<HistoryTable>& control) {
  Op line = make_op(kNemesisProcess, kControlResult, {});
  line.index = std::ssize(history);
  line.time = report::last_time(history);
  if (control.ok()) {
    line.value = summarize_control(plan, *control);
  } else {
    line.error = control.error().message;
  }
  return line;
}

std::optional<Op> control_of(const HistoryTable& history) {
  const std::vector<std::size_t> lines = nemesis_lines(history, kControlResult);
  return lines.empty() ? std::nullopt : std::optional(history.op(lines.back()));
}

std::string why_control_failed(const HistoryTable& history) {
  const std::optional<Op> control = control_of(history);
  if (!control) return "no control was run";
  return control->error.empty() ? "the control ended early. The folder `control` of the run has its logs"
                                : terminal_text(control->error, 500);
}

bool lacks_control(const HistoryTable& history) {
  const std::optional<Op> control = control_of(history);
  return control && !control->error.empty();
}

bool control_explains(const RoundFacts& facts, Duration from, std::size_t line) {
  const std::optional<Op> control = control_of(facts.history);
  if (!control) return false;
  const Op outage = facts.history.op(line);
  if (outage.f == kWorkStalled) {
    const Footprints footprints = follow_footprints(facts.history);
    const auto is_page = [](const auto& each) { return each.second == Habit::kDropsNewest; };
    return !footprints.is_stated() &&
           (control->value.find("stalled") != nullptr || std::ranges::any_of(footprints.habits(), is_page));
  }
  return std::ranges::any_of(refusals_of_outage(facts, from, outage), [&](const Refusal& refusal) {
    // An error that is rare without faults does not explain why all requests get it.
    return std::ranges::any_of(detail_list(control->value, "refusals"), [&](const Value& shown) {
      return is_same_error(detail_text(shown, "error"), refusal.error) &&
             detail_number(shown, "percent") * 2 >= refusal.percent;
    });
  });
}

void judge_control(const RoundFacts& facts, Decision& decision) {
  const std::optional<Op> control = control_of(facts.history);
  if (!control || !uses_commands(facts.plan)) return;
  const std::vector<std::string> symptoms = symptoms_of_control(facts, control->value);
  if (!symptoms.empty()) {
    // The examiner gave these reasons while it took a fault for the cause.
    std::erase_if(decision.vacuous, [](const VacuousReason& reason) {
      return reason.code == "probes-failed" || reason.code == "marks-uncounted";
    });
    const std::string text =
        fmt::format("this also happens without faults: {}", fmt::join(symptoms, ". Also, "));
    decision.vacuous.emplace(decision.vacuous.begin(), kWithoutFaults, text);
    // An invalid run loses its reasons for being vacuous.
    if (std::ranges::count(decision.findings, Verdict::kInvalid, &Finding::verdict) > 0)
      decision.unchecked.push_back({"control", "one symptom, because " + text});
  } else if (control->value.find("complete") == nullptr) {
    decision.unchecked.push_back(
        {"control", "whether the same happens without faults, because " + why_control_failed(facts.history)});
  } else {
    decision.findings.push_back(
        {std::string(kControlResult),
         Verdict::kValid,
         fmt::format("without faults, a fresh copy had no outage and no wrong write in {} and {:.0f} s",
                     plural(detail_number(control->value, "operations"), "operation"),
                     Duration(detail_number(control->value, "length_ns")).seconds()),
         {},
         {}});
  }
}

}  // namespace ordeal::verdict
