#pragma once
// A rate limit, an expiring login and a page of 100 all look like the damage of a fault. So a run of
// `commands` that has such a symptom is followed by a control: the same load on a fresh copy, without faults.
// So is a run of any external system that has an excess in a quiet time, or a loss after a clean restart.
// What the control has shown becomes the last line of the run's history, and `decide` reads it from there.

#include "controller/verdict/rounds.h"

#include <optional>
#include <string>

namespace ordeal::verdict {

// control_plan.cc
/// `decision` is that without a control. None: the run has no symptom that needs one.
[[nodiscard]] std::optional<Plan> plan_control(const RoundFacts& facts, const Decision& decision);

// control.cc
/// The line for the end of `history`, which is the run's. `plan` is the control's. An error says why no
/// control was played.
[[nodiscard]] Op control_line(const Plan& plan, const HistoryTable& history,
                              const Result<HistoryTable>& control);
/// Says what the control has shown. After any symptom in it but a window, the run is not valid.
void judge_control(const RoundFacts& facts, Decision& decision);
/// None: the run needed no control.
[[nodiscard]] std::optional<Op> control_of(const HistoryTable& history);
/// Completes "Only a control could show that, but".
[[nodiscard]] std::string why_control_failed(const HistoryTable& history);
/// Whether the run needed a control, and none could be played.
[[nodiscard]] bool lacks_control(const HistoryTable& history);
/// Whether the control had this outage too. `line`: the position of the nemesis's line that reports it.
[[nodiscard]] bool control_explains(const RoundFacts& facts, Duration from, std::size_t line);

}  // namespace ordeal::verdict
