#include "controller/report/headline/lock_tale.h"

#include "checkers/simple/lock_holds.h"
#include "controller/report/headline/situation.h"
#include "controller/timeline/wording.h"

#include <fmt/format.h>

#include <algorithm>

namespace ordeal::report {
namespace {

/// The hold that this invocation acquired, or under which it was sent; null: none.
const LockHold* hold_behind(const LockHistory& locks, std::size_t invoke) {
  for (const auto& [key, lock] : locks.locks) {
    for (const LockHold& hold : lock.holds) {
      if (hold.acquire.invoke == invoke) return &hold;
    }
  }
  for (const auto& [key, operations] : locks.resources) {
    for (const GuardedOperation& used : operations) {
      if (used.operation.invoke == invoke && used.hold) return &locks.locks.at(used.lock).holds[*used.hold];
    }
  }
  return nullptr;
}

/// ". Meanwhile, n3 had restarted": what can make a server let go of a lock early.
std::string server_troubles(const std::vector<FaultRecord>& faults, Duration from, Duration to) {
  std::vector<std::string> troubles;
  for (const FaultRecord& fault : faults) {
    if (!fault.began || fault.nodes.empty() || fault.from() > to || fault.to(to) < from) continue;
    const std::string nodes = node_list_words(fault.nodes);
    const bool back = fault.stop_asked && *fault.stop_asked <= to;
    const FaultTraits& traits = fault.traits();
    if (back && !traits.after_restart.empty())
      troubles.push_back(fmt::format("{} {}", nodes, traits.after_restart));
    if (traits.kind == FaultKind::kClock)
      troubles.push_back(fmt::format("the clock of {} had {}", nodes,
                                     fault.shape.starts_with("jump") ? "jumped" : "been skewed"));
  }
  return troubles.empty() ? "" : ". Meanwhile, " + join_words(troubles);
}

/// ", was paused for 2.00 s"; empty when it was not.
std::string pause_of_holder(const std::vector<FaultRecord>& faults, const LockHold& hold, Duration to) {
  const std::string holder = fmt::format("process {}", hold.process);
  for (const FaultRecord& fault : faults) {
    if (fault.shape_traits().effect == FaultEffect::kPauses && fault.clients == holder &&
        fault.from().ns() >= hold.from.ns && fault.from() <= to)
      return ", was paused for " + length_words(fault.to(to) - fault.from());
  }
  return "";
}

std::string tell_lost_update(const LockHold& late, const LockHold& other, Duration written,
                             const std::vector<FaultRecord>& faults, bool by_consensus) {
  const bool expired = late.until.ns < written.ns();
  std::string text =
      fmt::format("process {} read under the lock{} and wrote {}. This overwrote an update of process {}",
                  late.process, pause_of_holder(faults, late, written),
                  expired ? length_words(written - Duration(late.until.ns)) + " after its lease had expired"
                          : "while it believed that it held the lock",
                  other.process);
  if (!expired) text += server_troubles(faults, Duration(late.from.ns), written);
  if (!late.token.is_nil()) return text + ". The resource accepted its token " + value_words(late.token);
  if (expired && by_consensus)
    return text +
           ". Consensus does not help, because it cannot stop a former holder from writing. To prevent this, "
           "the resource must check a fencing token";
  return text + ". The resource does not check fencing tokens";
}

}  // namespace

std::optional<LockTale> tell_of_lock(const HistoryTable& history, const Witness& witness,
                                     const std::vector<FaultRecord>& faults, bool by_consensus) {
  if (witness.anomaly == "fencing") return LockTale{"bad fencing token", witness.summary};
  if (witness.stuck.size() != 2 || !history.has_times()) return std::nullopt;
  const auto [first, last] = std::ranges::minmax(witness.stuck, {}, &WitnessStep::complete);
  const LockHistory locks = read_locks(history);
  const LockHold* earlier = hold_behind(locks, first.invoke);
  const LockHold* later = hold_behind(locks, last.invoke);
  if (earlier == nullptr || later == nullptr || !last.complete) return std::nullopt;
  const Duration at = history.time(*last.complete);
  if (witness.anomaly == "overlap") {
    const Duration since(earlier->from.ns);
    return LockTale{"double lock",
                    fmt::format("process {} got the lock that process {} had held since {}{}", later->process,
                                earlier->process, short_moment(since), server_troubles(faults, since, at))};
  }
  if (history.f_text(last.invoke) != "update") return std::nullopt;
  if (later->from < earlier->from)
    return LockTale{"lost update", tell_lost_update(*later, *earlier, at, faults, by_consensus)};
  return LockTale{
      "lost update",
      fmt::format(
          "process {} overwrote an update without seeing it. Process {} had made that update under the lock",
          later->process, earlier->process)};
}

}  // namespace ordeal::report
