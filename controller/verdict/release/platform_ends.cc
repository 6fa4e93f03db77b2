// What the platform does is a result. A container that it ends because of a probe or a memory limit has
// crashed, unless a fault had killed, paused or throttled that container, or the plan accepts the cause.

#include "checkers/simple/platform_ends.h"
#include "checkers/simple/round_terms.h"
#include "checkers/simple/stall_times.h"
#include "common/user_text.h"
#include "controller/verdict/rounds.h"

#include <fmt/format.h>

#include <algorithm>

namespace ordeal::verdict {

void judge_platform_ends(const RoundFacts& facts, Decision& decision) {
  constexpr std::size_t kEndsShownMax = 20;
  constexpr const char* kExcusedEnd = "container-end";
  const StallTimes stalls(facts.history);
  Finding finding{"containers", Verdict::kInvalid, "", {}, {}};
  for (const std::size_t line : nemesis_lines(facts.history, kNodeEnded)) {
    const Op end = facts.history.op(line);
    const std::string cause = detail_text(end.value, "cause");
    if (std::ranges::count(facts.plan.expect_restarts, cause) > 0) continue;
    const std::string what =
        fmt::format("{} was ended by {}", detail_text(end.value, "node"), terminal_text(end.error, 200));
    if (end.value.find("excused") != nullptr) {
      const char* excuse = detail_text(end.value, "excused") == kLongOutage
                               ? "a container may restart in a long outage"
                               : "a fault had killed, paused or throttled it shortly before";
      if (std::ranges::count(decision.unchecked, kExcusedEnd, &Unchecked::code) == 0)
        decision.unchecked.push_back({kExcusedEnd, fmt::format("why {}, because {}", what, excuse)});
      continue;
    }
    if (stalls.disturb(Duration(detail_number(end.value, "earliest")), end.time)) {
      blame_stall(what, decision);
      decision.stalled.push_back(end.time);
      continue;
    }
    if (finding.witnesses.size() == kEndsShownMax) continue;
    Witness witness;
    witness.anomaly = "crashed";
    witness.summary = what;
    witness.stuck = {{line, std::nullopt, fmt::format("it ended at {:.1f}s", end.time.seconds())}};
    const char* usual = cause == kMemoryCause
                            ? "a buffer without a bound, or a low `resources.limits.memory`"
                            : "a `livenessProbe` that asks a dependency, or gives up too soon";
    add_hinted(std::move(witness),
               fmt::format("{}. To accept such restarts, add `expect: {{restarts: [{}]}}` to the plan", usual,
                           terminal_text(cause)),
               finding);
  }
  if (finding.witnesses.empty()) return;
  decision.findings.push_back(std::move(finding));
}

}  // namespace ordeal::verdict
