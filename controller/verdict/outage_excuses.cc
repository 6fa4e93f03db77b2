// An outage accuses nobody if the system did not work in the baseline either, if the control had it too, or
// if Ordeal itself was stalled and no restart has shown that the machine was good enough. A wrong answer or a
// crash still does.

#include "checkers/shown_at.h"
#include "checkers/simple/outages.h"
#include "checkers/simple/round_terms.h"
#include "checkers/simple/stall_times.h"
#include "common/user_text.h"
#include "controller/run/commands/command_terms.h"
#include "controller/timeline/events.h"
#include "controller/verdict/commands/control.h"
#include "controller/verdict/rounds.h"

#include <fmt/format.h>
#include <set>

namespace ordeal::verdict {

namespace {

void blame_once(std::string_view code, std::string text, Decision& decision) {
  if (std::ranges::count(decision.vacuous, code, &VacuousReason::code) == 0)
    decision.vacuous.emplace(decision.vacuous.begin(), code, std::move(text));
}

enum class OutageExcuse : std::uint8_t { kNone, kNoBaseline, kControl, kLoginLimit, kRepeated, kStall };
/// In the order of OutageExcuse.
constexpr std::array kOutageExcuseWords = {
    "",
    "the system hardly worked before the first fault",
    "this also happens without faults",
    "only a control could show whether a limit on logins is the cause",
    "the recovery was late on a busy machine, and in time when the round was repeated",
    "Ordeal itself was stalled"};

/// Whether a line of this name is about the round at this time.
bool round_has_line(const HistoryTable& history, std::string_view f, Duration time) {
  return std::ranges::any_of(nemesis_lines(history, f), [&](std::size_t line) {
    const Value span = history.op(line).value;
    return detail_number(span, "from") <= time.ns() && time.ns() <= detail_number(span, "to");
  });
}

/// No restart cures an upgrade, so time has to show that the machine is not to blame: an upgraded node has
/// served nothing since, for three times as long as the limit and the cluster's first start together.
bool never_served_after_upgrade(const RoundFacts& facts, Duration from) {
  const HistoryTable& history = facts.history;
  const report::PhaseSpan* load = load_phase(facts.info);
  return load != nullptr && std::ranges::any_of(facts.faults, [&](const FaultRecord& fault) {
           if (!fault.has_upgraded || fault.asked > from ||
               report::last_time(history) - fault.asked < (facts.plan.expect_recovery + load->from) * 3)
             return false;
           std::set<NodeId> silent(fault.nodes.begin(), fault.nodes.end());
           std::set<NodeId> served_before;
           // NOLINTNEXTLINE(bugprone-inc-dec-in-conditions): the loop is in a lambda, not in the condition.
           for (std::size_t i = 0; i < history.size(); ++i) {
             if (history.process(i) == kNemesisProcess || history.type(i) != OpType::kOk) continue;
             if (history.time(i) < fault.asked) served_before.insert(history.op(i).node);
             if (history.time(i) > fault.probed) silent.erase(history.op(i).node);
           }
           return std::ranges::any_of(silent, [&](NodeId node) { return served_before.contains(node); });
         });
}

OutageExcuse excuse_of_outage(const RoundFacts& facts, Duration from, std::size_t line) {
  const HistoryTable& history = facts.history;
  if (history.find_name(kNoBaseline)) return OutageExcuse::kNoBaseline;
  if (control_explains(facts, from, line)) return OutageExcuse::kControl;
  if (history.f_text(line) == kCommandRun && detail_text(history.op(line).value, "command") == "setup" &&
      lacks_control(history))
    return OutageExcuse::kLoginLimit;
  if (round_has_line(history, kCuredByRestart, from)) return OutageExcuse::kNone;
  if (round_has_line(history, kRoundRepeated, from)) return OutageExcuse::kRepeated;
  const bool was_busy = StallTimes(history).disturb(from, from + facts.plan.expect_recovery);
  return was_busy && !never_served_after_upgrade(facts, from) ? OutageExcuse::kStall : OutageExcuse::kNone;
}

/// The headline tells the first outage of the finding's details.
void drop_excused_details(const RoundFacts& facts, Finding& finding) {
  Outages listed = read_outages(finding.details);
  const auto is_excused = [&](const Outage& outage) {
    return is_excused_outage(facts, outage.time.from,
                             report::first_event_from(facts.history, outage.time.from));
  };
  if (std::erase_if(listed.outages, is_excused) == 0) return;
  finding.details.as_map()->erase("outages");
  note_outages(listed, *finding.details.as_map());
}

}  // namespace

Duration outage_start(const RoundFacts& facts, const Witness& witness) {
  // Those of `availability` stand at the start of their time, and the examiner's own verdicts at its end.
  constexpr std::array kAtStart = {"recovery-too-long", "kind-not-recovered", "node-not-recovered",
                                   "too-few-served"};
  const bool looks_back = std::ranges::count(kAtStart, witness.anomaly) == 0;
  return facts.history.time(shown_at(witness)) - (looks_back ? facts.plan.expect_recovery : Duration());
}

bool is_excused_outage(const RoundFacts& facts, Duration from, std::size_t line) {
  return excuse_of_outage(facts, from, line) != OutageExcuse::kNone;
}

void blame_stall(const std::string& what, Decision& decision) {
  blame_once(kStalled,
             "Ordeal itself was stalled, which may be why " + what +
                 ". Repeat the run on a machine that is less busy",
             decision);
}

void excuse_outages(const RoundFacts& facts, Decision& decision) {
  const HistoryTable& history = facts.history;
  for (const std::size_t line : nemesis_lines(history, kNoBaseline)) {
    const Op event = history.op(line);
    blame_once(kNoBaseline,
               fmt::format("before the first fault, the system served only {} of {} requests. Its usual "
                           "answer was: {}. Fix that first. "
                           "If it is only slow, lower the rate or raise client.operation_timeout",
                           detail_number(event.value, "served"), detail_number(event.value, "requests"),
                           terminal_text(event.error, 300)),
               decision);
  }
  const auto is_excused = [&](const Witness& witness) {
    if ((!is_outage(witness.anomaly) && witness.anomaly != "too-few-served") ||
        shown_at(witness) >= history.size())
      return false;
    const Duration from = outage_start(facts, witness);
    const OutageExcuse excuse = excuse_of_outage(facts, from, shown_at(witness));
    if (excuse == OutageExcuse::kStall) {
      blame_stall(witness.summary, decision);
      decision.stalled.push_back(from);
    }
    if (excuse == OutageExcuse::kLoginLimit)
      blame_once("setup-failing",
                 witness.why + ". Only a control could show whether a limit on logins is the cause",
                 decision);
    if (excuse == OutageExcuse::kNone) return false;
    const char* why = kOutageExcuseWords.at(static_cast<std::size_t>(excuse));
    if (excuse == OutageExcuse::kControl || excuse == OutageExcuse::kRepeated)
      decision.doubts.push_back({from, why});
    mark_excused(witness.anomaly, witness.why, why, decision);
    return true;
  };
  for (auto finding = decision.findings.begin(); finding != decision.findings.end();) {
    const bool has_changed =
        finding->details.find(kBeyondStalls) == nullptr && std::erase_if(finding->witnesses, is_excused) > 0;
    if (has_changed && !finding->witnesses.empty()) {
      finding->why = finding->witnesses.front().why;
      drop_excused_details(facts, *finding);
    }
    finding = has_changed && finding->witnesses.empty() ? decision.findings.erase(finding) : finding + 1;
  }
}

}  // namespace ordeal::verdict
