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
  if (acquires) follow_doubts(hold, completion);
  if (completion.type == OpType::kOk) {
    if (!acquires) doubts_[hold.key].owners.erase(hold.owner);
    if (acquires) held_.insert_or_assign(invoke.process, hold);
  } else if (completion.type == OpType::kInfo || (!acquires && completion.error != "mismatch")) {
    orphans_.push_back(hold);
  }
}

void MutexWorkload::follow_doubts(const Hold& hold, const Op& completion) {
  Doubts& doubts = doubts_[hold.key];
  if (completion.type == OpType::kInfo) doubts.owners.insert(hold.owner);
  if (completion.type == OpType::kOk) doubts.refusals = 0;
  if (completion.error != "mismatch" || doubts.owners.empty() || ++doubts.refusals < doubts.patience) return;
  doubts.patience *= 2;
  for (const Value& owner : doubts.owners) orphans_.push_back({hold.key, owner});
}

std::vector<std::unique_ptr<Checker>> MutexWorkload::checkers() const {
  std::vector<std::unique_ptr<Checker>> list;
  list.push_back(make_lock_safety_checker(LockPart::kOverlap));
  return list;
}

}  // namespace ordeal
