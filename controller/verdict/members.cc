// After the last heal, the members of a cluster must agree on who the members are.

#include "checkers/detail_members.h"
#include "checkers/simple/stall_times.h"
#include "common/byte_text.h"
#include "controller/run/member_changes.h"
#include "controller/verdict/rounds.h"
#include "controller/verdict/rules.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

namespace ordeal::verdict {

void judge_member_views(const Plan& plan, const HistoryTable& history, Decision& decision) {
  for (const std::size_t line : nemesis_lines(history, kMemberViews)) {
    const Op event = history.op(line);
    const Value& listed = event.value.member("views");
    if (event.value.member("differ") != Value(true) || listed.as_map() == nullptr) continue;
    std::vector<std::string> views;
    for (const auto& [node, view] : *listed.as_map())
      views.push_back(printable(fmt::format("{} lists {}", node, detail_text(listed, node))));
    if (StallTimes(history).disturb(event.time - plan.expect_recovery, event.time)) {
      blame_stall("the members did not agree in time on who they are", decision);
      continue;
    }
    Witness witness;
    witness.anomaly = "members-differ";
    witness.why = witness.summary = fmt::format(
        "the members still disagreed on who they are {} after the last heal: {}. The limit is "
        "expect.recovery",
        print_duration(plan.expect_recovery), fmt::join(views, "; "));
    witness.stuck = {
        {line, std::nullopt, fmt::format("the last look was at {:.3f} s", event.time.seconds())}};
    decision.findings.push_back({"members", Verdict::kInvalid, witness.why, {witness}, {}});
  }
}

}  // namespace ordeal::verdict
