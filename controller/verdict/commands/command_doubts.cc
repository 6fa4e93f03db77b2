#include "controller/verdict/commands/command_doubts.h"

#include "checkers/simple/stall_times.h"
#include "common/user_text.h"
#include "controller/plan/protocol_rules.h"

#include <fmt/format.h>

namespace ordeal::verdict {
namespace {

/// Fewer missing writes at the end are just the last ones.
constexpr std::int64_t kBeyondPageMin = 8;

/// Whether probes saw each of these nodes killed for the whole of this time.
bool were_dead(const RoundFacts& facts, const std::vector<NodeId>& nodes, Duration from, Duration to) {
  return std::ranges::all_of(nodes, [&](NodeId node) {
    return std::ranges::any_of(facts.faults, [&](const FaultRecord& fault) {
      return fault.traits().kind == FaultKind::kKill && fault.began && fault.stop_asked &&
             std::ranges::count(fault.nodes, node) > 0 && fault.proven_from() < from &&
             to < *fault.stop_asked;
    });
  });
}

/// Work that comes long after each write looks like a second copy of all.
std::optional<VacuousReason> doubt_baseline(const Footprints& footprints) {
  for (const auto& [place, right] : footprints.checked()) {
    const std::int64_t now = footprints.baseline_now()[place];
    const auto habit = footprints.habits().find(place);
    if (now <= right || (habit != footprints.habits().end() && habit->second != Habit::kAddsLater)) continue;
    return VacuousReason(
        "no-footprint",
        fmt::format("the baseline's writes left {}, but each had {} in the end. Either work comes "
                    "late, or the system did everything twice. State the right `footprint` in "
                    "system.yaml, with an expect.recovery that covers such work",
                    footprint_text({{place, right}}), now));
  }
  return std::nullopt;
}

}  // namespace

Footprints follow_footprints(const HistoryTable& history) {
  Footprints footprints;
  for (std::size_t i = 0; i < history.size(); ++i) footprints.add(history.op(i), i);
  return footprints;
}

std::optional<VacuousReason> doubt_exit_code(const RoundFacts& facts, const Footprints& footprints) {
  for (const Footprints::WrongWrite& wrong : footprints.wrong()) {
    const Footprints::Write& write = footprints.write(wrong.number);
    // A client of a cluster may turn to another node.
    const std::vector<NodeId> servers = facts.plan.system.node_names.empty()
                                            ? entry_nodes(facts.plan)
                                            : std::vector{facts.history.node(write.invoke)};
    if (wrong.defect != Footprints::Defect::kLost || !were_dead(facts, servers, write.began, write.ended))
      continue;
    return VacuousReason(
        "commands-failed",
        fmt::format("`write` exited with 0 for {} while its node was dead, so its exit code is not "
                    "an acknowledgement. In a pipe, only the last program's code counts. Make it "
                    "fail when the request fails",
                    terminal_text(write.mark)));
  }
  return std::nullopt;
}

std::int64_t first_beyond_page(const Footprints& footprints) {
  if (!footprints.checked().contains(kReadPlace) || footprints.habits().contains(kReadPlace)) return 0;
  std::int64_t first = 0;
  std::int64_t missing = 0;
  for (std::int64_t n = footprints.last_number(); n > 0; --n) {
    if (footprints.counts_of(n)[kReadPlace] > 0) return missing >= kBeyondPageMin ? first : 0;
    if (!footprints.write(n).is_acknowledged || !footprints.counts_of(n).contains(kReadPlace)) continue;
    first = n;
    ++missing;
  }
  return 0;
}

std::optional<VacuousReason> doubt_footprints(const RoundFacts& facts, const Footprints& footprints) {
  if (auto reason = doubt_exit_code(facts, footprints)) return reason;
  if (footprints.is_stated()) return std::nullopt;
  if (auto reason = doubt_baseline(footprints)) return reason;
  const std::int64_t beyond = first_beyond_page(footprints);
  // A fault may take the writes of the moment before it.
  if (beyond == 0 ||
      (!facts.faults.empty() && facts.faults.front().asked < footprints.write(beyond).ended + seconds(1)))
    return std::nullopt;
  return VacuousReason(
      "no-footprint",
      fmt::format("`read` shows no write from number {} on, which came before any fault. If it prints "
                  "only a first page, let it print all writes or those of $MARK. Otherwise state "
                  "`footprint` in system.yaml",
                  beyond));
}

void doubt_error_replies(const RoundFacts& facts, const Footprints& footprints, Decision& decision) {
  for (const std::size_t position : nemesis_lines(facts.history, kErrorReplies)) {
    const Value line = facts.history.op(position).value;
    const std::span<const Value> writes = detail_list(line, "writes");
    for (const Value& each : writes) {
      if (const std::int64_t* number = each.as_int();
          number != nullptr && *number >= 1 && *number <= footprints.last_number())
        decision.doubts.push_back(
            {footprints.write(*number).ended, "`write` succeeded, but its reply was not the usual one"});
    }
    const std::string what = fmt::format("`write` exited with 0 for {} whose reply the baseline never had",
                                         plural(writes.size(), "missing write"));
    const std::string replies =
        detail_text(line, "reply").empty()
            ? ""
            : fmt::format(
                  ". One such reply is {} and the usual one is {}", detail_text(line, "reply"),
                  detail_text(line, "usual_reply").empty() ? "empty" : detail_text(line, "usual_reply"));
    constexpr const char* kAdvice =
        "If that is a refusal, make `write` fail then, for example by adding `| grep -q WORD` with a word "
        "that "
        "only a success has. If it is a success, add `acknowledged: [WORD]` to `commands`, with a word of it";
    decision.vacuous.emplace(decision.vacuous.begin(), "error-replies",
                             fmt::format("{}{}. {}", what, replies, kAdvice));
    // An invalid run loses its reasons for being vacuous.
    if (std::ranges::count(decision.findings, Verdict::kInvalid, &Finding::verdict) > 0)
      decision.unchecked.push_back(
          {"error-replies", fmt::format("some writes, because {}. {}", what, kAdvice)});
  }
}

std::optional<Duration> test_cut_short(const RoundFacts& facts) {
  std::optional<Duration> cut;
  for (const std::size_t position : nemesis_lines(facts.history, kTestRun)) {
    const Op line = facts.history.op(position);
    if (line.value.find("overdue") != nullptr) return cut;
    const Duration began(detail_number(line.value, "began"));
    const auto fault = std::ranges::find_if(facts.faults, [&](const FaultRecord& each) {
      return each.began && began < each.proven_from() && each.from() < line.time;
    });
    if (line.error.empty()) {
      cut.reset();
    } else if (!cut && fault != facts.faults.end()) {
      cut = fault->proven_from() - began;
    }
  }
  return std::nullopt;
}

std::optional<VacuousReason> doubt_tests(const RoundFacts& facts) {
  for (const std::size_t position : nemesis_lines(facts.history, kTestRun)) {
    const Op line = facts.history.op(position);
    if (line.error.empty() &&
        were_dead(facts, entry_nodes(facts.plan), Duration(detail_number(line.value, "began")), line.time))
      return VacuousReason(
          "commands-failed",
          "`test` passed while every entry node was dead, so it does not test them. Make it use $URL");
  }
  return std::nullopt;
}

}  // namespace ordeal::verdict
