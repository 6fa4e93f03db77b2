// Rule 2 of the verdict, for the workload `mutex`: a lock must be granted again. A refusal is a correct
// answer while somebody may hold the lock, so the limit starts only when every possible holder has released
// it, or its lease has ended.

#include "checkers/simple/finding_builder.h"
#include "checkers/simple/judging.h"
#include "common/duration.h"
#include "controller/plan/system_kind.h"
#include "controller/timeline/events.h"
#include "controller/timeline/faults.h"
#include "controller/verdict/rounds.h"

#include <fmt/format.h>

#include <algorithm>
#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <utility>
#include <vector>

namespace ordeal::verdict {
namespace {

constexpr Duration kForEver(INT64_MAX / 4);

/// A time in which a correct system may refuse the lock: a fault, or an owner's hold.
struct Cover {
  Duration from;
  Duration to = kForEver;
  bool is_certain = true;  ///< false: the outcome of the acquire is unknown
  /// An acquire of unknown outcome may arrive after its release. It had not done so by this time.
  Duration absent_at = kForEver;
};

/// The acquires and releases of one lock, in the order of their invocations.
using LockOperations = std::vector<OperationRow>;

bool is_mismatch(const HistoryTable& history, const OperationRow& row) {
  return outcome_of(history, row) == OpType::kFail && history.op(row.complete).error == "mismatch";
}

/// Zero: the client program states none.
Duration longest_lease(const RoundFacts& facts) {
  Duration longest;
  for (const OperationRow& row : facts.operations) {
    if (facts.history.f_text(row.invoke) != "acquire" || !row.completed()) continue;
    const Value result = facts.history.op(row.complete).value;
    for (const char* name : {"validity", "lease"})
      longest = std::max(longest, Duration(report::integer_member(result, name).value_or(0)));
  }
  return std::min(longest, kForEver);
}

/// In the order of their beginnings.
std::vector<Cover> covers_of(const RoundFacts& facts, const LockOperations& operations, Duration lease) {
  const HistoryTable& history = facts.history;
  const bool expires = lease > Duration();
  std::map<Value, Cover> holds;  // by the owner
  for (const OperationRow& row : operations) {
    const Op invoke = history.op(row.invoke);
    const OpType outcome = outcome_of(history, row);
    const Duration ended = row.completed() ? history.time(row.complete) : kForEver;
    if (invoke.f == "acquire" && outcome != OpType::kFail)
      holds[invoke.value] = {invoke.time, expires ? ended + lease : kForEver, outcome == OpType::kOk};
    const auto hold = holds.find(invoke.value);
    if (invoke.f != "release" || hold == holds.end()) continue;
    if (outcome == OpType::kOk) hold->second = {hold->second.from, ended};
    // An owner that can no longer release its lock may still keep others out until its lease ends.
    if (expires || !is_mismatch(history, row)) continue;
    hold->second.to = std::min(hold->second.to, ended);
    if (!hold->second.is_certain) hold->second.absent_at = invoke.time;
  }
  std::vector<Cover> covers;
  covers.reserve(holds.size());
  for (const auto& [owner, hold] : holds) covers.push_back(hold);
  // A server may begin all leases anew after a fault, or wait them out.
  for (const FaultRecord& fault : report::faults_of(history, /*with_restarts=*/true)) {
    const Duration healed = fault.lasting ? kForEver : fault.to(report::last_time(history));
    if (!fault.skipped) covers.push_back({fault.asked, healed + lease});
  }
  std::ranges::sort(covers, {}, &Cover::from);
  return covers;
}

/// What came after the last grant of a lock.
struct Drought {
  std::optional<Duration> since = {};       ///< the first acquire that was not granted
  std::optional<Duration> free_since = {};  ///< the first refusal that nothing covers
  Duration unexplained = {};                ///< how long clients asked without a fault or a known holder
};

/// Accuses at the first refusal that is over the limit, and then returns an empty drought.
Drought follow_lock(const RoundFacts& facts, const LockOperations& operations, Duration lease,
                    FindingBuilder& builder) {
  const HistoryTable& history = facts.history;
  const std::vector<Cover> covers = covers_of(facts, operations, lease);
  auto next = covers.begin();
  Duration covered_until;
  Duration explained_until;
  Duration absent_at = kForEver;
  Duration previous;
  std::optional<Duration> streak;  // the first refusal after `covered_until`
  Drought drought;
  for (const OperationRow& row : operations) {
    if (history.f_text(row.invoke) != "acquire" || !row.completed()) continue;
    const Duration asked = history.time(row.invoke);
    for (; next != covers.end() && next->from <= history.time(row.complete); ++next) {
      covered_until = std::max(covered_until, next->to);
      if (next->is_certain) explained_until = std::max(explained_until, next->to);
      absent_at = std::min(absent_at, next->absent_at);
    }
    if (outcome_of(history, row) == OpType::kOk) {
      drought = {};
      continue;
    }
    if (drought.since && previous > explained_until) drought.unexplained += asked - previous;
    drought.since = drought.since.value_or(asked);
    previous = asked;
    if (asked <= covered_until || !is_mismatch(history, row)) continue;
    drought.free_since = drought.free_since.value_or(asked);
    if (!streak || *streak <= covered_until) streak = asked;
    if (asked <= *streak + facts.plan.expect_recovery || absent_at < *drought.free_since) continue;
    if (report::may_have_unlisted_fault(history, asked)) break;
    // A busy machine may delay the end of a lease, but it does not explain refusals that never end.
    const auto is_later_grant = [&](const OperationRow& other) {
      return other.invoke > row.invoke && history.f_text(other.invoke) == "acquire" &&
             outcome_of(history, other) == OpType::kOk;
    };
    if (std::ranges::none_of(operations, is_later_grant)) builder.note(kBeyondStalls, true);
    accuse(builder, "lock-not-recovered",
           {{row.invoke, row.complete, "it was refused, and nobody held the lock"}},
           fmt::format("the lock {} was refused from {:.1f} s on for more than {} (expect.recovery), "
                       "although nobody could hold it. If it has a lease, let acquire return its validity",
                       to_text(history.op(row.invoke).key), streak->seconds(),
                       print_duration(facts.plan.expect_recovery)));
    return {};
  }
  return drought;
}

}  // namespace

void judge_locks(const RoundFacts& facts, Decision& decision) {
  if (facts.plan.workload.name != "mutex" || has_own_workload(facts.plan)) return;
  std::map<Value, LockOperations> locks;
  for (const OperationRow& row : facts.operations) {
    const Op invoke = facts.history.op(row.invoke);
    if (invoke.f == "acquire" || invoke.f == "release") locks[invoke.key].push_back(row);
  }
  const Duration lease = longest_lease(facts);
  const Duration last_heal =
      facts.faults.empty() ? Duration() : facts.faults.back().to(report::last_time(facts.history));
  FindingBuilder builder("lock-recovery");
  for (const auto& [key, operations] : locks) {
    const Drought drought = follow_lock(facts, operations, lease, builder);
    if (!drought.since) continue;
    const std::string what =
        fmt::format("the lock {} was not granted after {:.1f} s", to_text(key), drought.since->seconds());
    // A shorter wait at the end is common, because a lease that the client does not state may run on.
    if (drought.unexplained > facts.plan.expect_recovery / 3) {
      decision.vacuous.emplace_back(
          "recovery-unseen", what +
                                 ", but the run does not show that it was free for expect.recovery. Let the "
                                 "load go on for longer after the last fault");
    } else if (*drought.since < last_heal) {
      decision.unchecked.push_back({"lock-recovery", "whether a lock is free again in time, because " + what +
                                                         ", and the load ended before its limit"});
    }
    for (const FaultRecord& fault : facts.faults) {
      if (fault.to(last_heal) > *drought.since) decision.doubts.push_back({fault.asked, what});
    }
  }
  Finding finding = std::move(builder).finish("");
  if (finding.verdict == Verdict::kInvalid) decision.findings.push_back(std::move(finding));
}

}  // namespace ordeal::verdict
