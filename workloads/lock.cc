#include "workloads/lock.h"

#include "checkers/simple/lock_safety.h"

namespace ordeal {

std::optional<Op> LockWorkload::next(Rng& rng, ProcessId process) {
  Turn& turn = turns_[process];
  if (!turn.holds) {
    turn.key = fmt::format("l{}", 1 + rng.below(options_.keys));
    turn.extensions_left = rng.below(options_.extensions_max + 1);
    return make_op(process, "acquire", turn.key);
  }
  if (turn.done) return make_op(process, "release", turn.key);
  if (turn.extensions_left == 0)
    return make_op(process, "update", turn.key, fmt::format("{}-{}", process, ++updates_));
  --turn.extensions_left;
  return make_op(process, "acquire", turn.key, "extend");
}

void LockWorkload::completed(const Op& invoke, const Op& completion) {
  // After an info the process is gone, like a holder that crashed: its lock has to expire.
  if (invoke.f == "release" || completion.type == OpType::kInfo) {
    turns_.erase(invoke.process);
    return;
  }
  Turn& turn = turns_[invoke.process];
  const bool acquired = invoke.f == "acquire" && completion.type == OpType::kOk;
  turn.done = turn.holds && !acquired;
  turn.holds = turn.holds || acquired;
}

std::optional<Op> LockWorkload::next_final(Rng& /*rng*/, ProcessId process) {
  if (final_reads_ == options_.keys) return std::nullopt;
  return make_op(process, "read", fmt::format("l{}", ++final_reads_));
}

std::vector<std::unique_ptr<Checker>> LockWorkload::checkers() const {
  std::vector<std::unique_ptr<Checker>> list;
  for (const LockPart part : {LockPart::kHarm, LockPart::kOverlap, LockPart::kFencing})
    list.push_back(make_lock_safety_checker(part));
  return list;
}

}  // namespace ordeal
