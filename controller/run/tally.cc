#include "controller/run/tally.h"

#include "checkers/final_reads.h"
#include "common/op_errors.h"
#include "controller/plan/expectations.h"
#include "controller/plan/listed_faults.h"
#include "controller/plan/system_kind.h"
#include "nemesis/faults/traits.h"

#include <fmt/format.h>

#include <algorithm>
#include <string_view>

namespace ordeal {
namespace {

/// Below this, that none succeeded may be chance.
constexpr std::uint64_t kNeverOkMin = 10;

void add(Tally::Count& count, const Op& op) {
  switch (op.type) {
    case OpType::kInvoke:
      ++count.invoked;
      break;
    case OpType::kOk:
      ++count.ok;
      break;
    case OpType::kFail:
      ++count.fail;
      if (op.error == "mismatch") ++count.mismatch;
      break;
    case OpType::kInfo:
      ++count.info;
      break;
  }
}

/// Then a full disk is what the plan asked for.
bool strikes_disks(const Plan& plan) {
  const auto fills = [](std::string_view kind) { return fault_traits(kind).may_fill_disk; };
  const auto is_disk = [&](const ListedFault& fault) { return fills(fault.request.fault); };
  if (std::ranges::any_of(listed_faults(plan), is_disk)) return true;
  if (!plan.random_faults) return false;
  const std::vector<std::string>& kinds = plan.random_faults->kinds;
  return std::any_of(kinds.begin(), kinds.end(), fills);
}

}  // namespace

Tally::Count& Tally::count_of(const Op& op, bool final) {
  if (final) return final_;
  return op.extra.contains(kExaminerMark) ? examiner_ : load_[op.f];
}

void Tally::invoked(const Op& op, bool final) {
  ORDEAL_CHECK(op.type == OpType::kInvoke);
  add(count_of(op, final), op);
}

void Tally::completed(const Op& op, bool final) {
  ORDEAL_CHECK(op.type != OpType::kInvoke);
  add(count_of(op, final), op);
  if (op.error == "disk_full") ++disk_full_;
  if (op.type == OpType::kInfo && op.error.starts_with(kErrorClientFailed) && client_failures_++ == 0)
    first_client_failure_ =
        fmt::format("{} of {}: {}", op.f, name_keys(keys_touched(op.key, op.value)), op.error);
}

Tally::Count Tally::total() const {
  Count total = final_;
  const auto include = [&](const Count& count) {
    total.invoked += count.invoked;
    total.ok += count.ok;
    total.fail += count.fail;
    total.info += count.info;
    total.mismatch += count.mismatch;
  };
  include(examiner_);
  for (const auto& [f, count] : load_) include(count);
  return total;
}

std::vector<VacuousReason> Tally::vacuous(const Plan& plan, const FaultRunner& runner, bool healed) const {
  std::vector<VacuousReason> reasons = blames_;
  judge_operations(plan, reasons);
  const FaultRunner::Counts& faults = runner.counts();
  const bool asked = has_faults(plan);
  const bool all_listed = plan.expect_faults >= faults_expected(plan) - (plan.random_faults ? 1 : 0);
  // A standing fault that fails stops the load, and one that works must not stand in for a missed event.
  // Nor must a fault that came back.
  const auto without_standing = [&](std::uint64_t count) {
    return count - std::min<std::uint64_t>(count, plan.standing_faults.size() + faults.came_back);
  };
  if (asked && without_standing(faults.verified) < plan.expect_faults) {
    reasons.emplace_back(
        "too-few-faults",
        fmt::format("only {} of {} faults took effect, but the plan expects at least {}",
                    without_standing(faults.verified), without_standing(faults.asked), plan.expect_faults));
  } else if (faults.verified + faults.skipped < faults.asked) {
    reasons.emplace_back("fault-unverified",
                         fmt::format("{} of {} faults were injected but did not take effect",
                                     faults.asked - faults.skipped - faults.verified, faults.asked));
  }
  const auto rolls = [](const FaultEvent& event) { return event.rolling.has_value(); };
  if (faults.asked < plan.expect_faults &&
      std::any_of(plan.fault_events.begin(), plan.fault_events.end(), rolls))
    reasons.emplace_back(
        "rolling-fault-unfinished",
        "each step of a rolling fault waits until the previous node is back. If all nodes came back, raise "
        "time_limit");
  if (all_listed) {
    for (const std::string& missed : runner.missed())
      reasons.emplace_back("fault-missed", "a fault in the plan did not occur: " + missed);
  }
  if (faults.healed < faults.verified) {
    reasons.emplace_back("heal-unverified", fmt::format("{} of {} active faults were not verified as healed",
                                                        faults.verified - faults.healed, faults.verified));
  }
  if (!healed)
    reasons.emplace_back("final-heal-unverified", "the final heal was not verified" + runner.heal_problem());
  if (final_.ok == 0 && owes_final_reads_ && system_kind(plan).takes_extra_requests)
    reasons.emplace_back(VacuousReason::kFinalReadsUnanswered, "no final read was answered");
  return reasons;
}

/// A cause that the nodes told comes before what came of it.
void Tally::judge_operations(const Plan& plan, std::vector<VacuousReason>& reasons) const {
  if (disk_full_ > 0 && !strikes_disks(plan)) {
    reasons.emplace_back("disk-full", fmt::format("nodes refused {} operations because their disk is full. "
                                                  "Free some space on the store's file system",
                                                  disk_full_));
  }
  if (client_failures_ > 0) {
    reasons.emplace_back(
        "clients-failed",
        fmt::format("the outcome of {} operations is unknown, because the client program died or printed "
                    "something that is not an answer. A wrong answer of the system may be the cause. The "
                    "first was a {}. The logs are in nodes/clients",
                    client_failures_, first_client_failure_));
  }
  std::uint64_t ok = 0;
  for (const auto& [f, count] : load_) {
    ok += count.ok;
    if (plan.maelstrom && f == "crash") continue;  // The kafka workload asks its clients to.
    if (count.invoked >= kNeverOkMin && count.ok == 0)
      reasons.emplace_back(VacuousReason::kNeverOk,
                           fmt::format("none of {} {} operations succeeded", count.invoked, f));
  }
  if (ok < plan.expect_operations) {
    reasons.emplace_back(VacuousReason::kTooFewOperations,
                         fmt::format("only {} operations succeeded, but the plan expects at least {}", ok,
                                     plan.expect_operations));
  }
}

}  // namespace ordeal
