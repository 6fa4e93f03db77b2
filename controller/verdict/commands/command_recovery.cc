// Whether a system's commands work again after each heal: `setup`, `read`, `test`, and the work in the
// background that follows a `write`.

#include "checkers/simple/judging.h"
#include "checkers/simple/stall_times.h"
#include "common/duration.h"
#include "common/user_text.h"
#include "controller/timeline/wording.h"
#include "controller/verdict/commands/command_doubts.h"

#include <fmt/format.h>

namespace ordeal::verdict {
namespace {

constexpr const char* kRecoveryAdvice = "If it only needs longer, raise --recovery";

/// "34.1 s after the heal of kill n2".
std::string since_heal_words(const RoundFacts& facts, Duration time) {
  const auto later = std::ranges::upper_bound(facts.faults, time, {}, &FaultRecord::asked);
  if (later == facts.faults.begin()) return "after more than " + print_duration(facts.plan.expect_recovery);
  const FaultRecord& fault = *std::prev(later);
  return fmt::format("{} after the heal of {}", report::length_words(time - fault.to(time)),
                     fault_words(facts, fault));
}

void accuse_command(const RoundFacts& facts, std::size_t position, const std::string& command,
                    std::string_view advice, FindingBuilder& builder) {
  const Op line = facts.history.op(position);
  const std::string node = detail_text(line.value, "node");
  accuse(builder, command + "-not-recovered",
         {{position, std::nullopt, fmt::format("the last run ended at {:.3f} s", line.time.seconds())}},
         fmt::format("`{}` passed before the first fault, but still failed{}{}, {}: {}. {}", command,
                     node.empty() ? "" : " at ", terminal_text(node), since_heal_words(facts, line.time),
                     terminal_text(line.error, 500), advice));
}

}  // namespace

void judge_setup_and_read(const RoundFacts& facts, Decision& decision) {
  FindingBuilder builder("command-recovery");
  for (const std::size_t position : nemesis_lines(facts.history, kCommandRun)) {
    const Value call = facts.history.op(position).value;
    if (call.find("overdue") != nullptr)
      accuse_command(facts, position, detail_text(call, "command") == "setup" ? "setup" : "read",
                     kRecoveryAdvice, builder);
  }
  Finding finding = std::move(builder).finish("");
  if (finding.verdict == Verdict::kInvalid) decision.findings.push_back(std::move(finding));
}

void judge_background_work(const RoundFacts& facts, const Footprints& footprints, Decision& decision) {
  Finding finding{"background-work", Verdict::kInvalid, "", {}, {}};
  for (const std::size_t position : nemesis_lines(facts.history, kWorkStalled)) {
    const Op line = facts.history.op(position);
    Witness& witness = finding.witnesses.emplace_back();
    witness.anomaly = "work-not-recovered";
    witness.why = witness.summary = fmt::format(
        "the work in the background did not recover. Writes were acknowledged again, but {} none of them had "
        "left {}. {}. {}",
        since_heal_words(facts, line.time), footprint_text(footprints.checked()),
        first_beyond_page(footprints) > 0 ? kPageAdvice : "A worker may have stopped taking jobs",
        kRecoveryAdvice);
    finding.why = finding.witnesses.front().why;
    witness.stuck = {
        {position, std::nullopt, plural(detail_number(line.value, "writes"), "write") + " waited"}};
  }
  if (!finding.witnesses.empty()) decision.findings.push_back(std::move(finding));
}

Finding judge_tests(const RoundFacts& facts) {
  FindingBuilder builder(kTestChecker);
  bool is_passing = false;
  bool was_cut = false;
  for (const std::size_t position : nemesis_lines(facts.history, kTestRun)) {
    const Op line = facts.history.op(position);
    const bool in_fault = line.value.find("in_fault") != nullptr;
    builder.add(line.error.empty() ? "passed" : in_fault ? "failed-in-faults" : "failed", 1);
    if (!in_fault) is_passing = line.error.empty();
    was_cut = !line.error.empty() && (was_cut || in_fault);
    if (line.value.find("overdue") == nullptr) continue;
    accuse_command(
        facts, position, kTestCommand,
        was_cut ? "The fault cut a run of `test` short, which may have left data" : kRecoveryAdvice, builder);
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

}  // namespace ordeal::verdict
