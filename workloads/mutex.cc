#include "workloads/mutex.h"

#include "checkers/simple/lock_safety.h"

namespace ordeal {

std::optional<Op> MutexWorkload::next(Rng& rng, ProcessId process) {
  if (auto held = held_.extract(process))
    return make_op(process, "release", held.mapped().key, held.mapped().owner);
  // Not always, or the clients of a node that is down would do nothing but fail these releases.
  if (orphans_.empty() || rng.chance(1, 2))
    return make_op(process, "acquire", fmt::format("m{}", 1 + rng.below(options_.keys)), ++last_owner_);
  const Hold orphan = std::move(orphans_.front());
  orphans_.pop_front();
  return make_op(process, "release", orphan.key, orphan.owner);
}

void MutexWorkload::completed(const Op& invoke, const Op& completion) {
  const Hold hold{invoke.key, invoke.value};
  const bool acquires = invoke.f == "acquire";
  if (completion.type == OpType::kOk) {
    if (acquires) held_.insert_or_assign(invoke.process, hold);
  } else if (completion.type == OpType::kInfo || (!acquires && completion.error != "mismatch")) {
    orphans_.push_back(hold);
  }
}

std::vector<std::unique_ptr<Checker>> MutexWorkload::checkers() const {
  std::vector<std::unique_ptr<Checker>> list;
  list.push_back(make_lock_safety_checker(LockPart::kOverlap));
  return list;
}

}  // namespace ordeal
