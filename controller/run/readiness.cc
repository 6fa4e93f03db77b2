#include "controller/run/readiness.h"

#include "controller/run/parts.h"

namespace ordeal {
namespace {

constexpr Duration kProbeGap = milliseconds(100);

/// What changes nothing carries no session, so that it does not matter that the load has processes of the
/// same numbers. Anything else needs numbers of its own, which ask the same nodes.
ProcessId first_prober(const Plan& plan, const Workload& workload) {
  constexpr std::int64_t kBeyondTheLoad = std::int64_t{1} << 32;
  return ProcessId(workload.idempotent(workload.probe().f) ? 0 : kBeyondTheLoad * clients_max(plan));
}

}  // namespace

Readiness::Readiness(ClientPool& pool, const Plan& plan, const Workload& workload)
    : pool_(pool),
      slot_(pool.add_prober(first_prober(plan, workload))),
      probe_(workload.probe()),
      next_(pool.process(slot_)) {}

void Readiness::reset(MonotonicTime now) {
  ready_ = false;
  refusal_.clear();
  again_ = now;
}

void Readiness::run_due(Now now, bool may_serve, RunOutput& output) {
  if (ready_ || pool_.busy(slot_) || again_ > now.monotonic) return;
  again_ = now.monotonic + kProbeGap;
  if (!may_serve) return;
  // Another process each time, since each asks another node first.
  pool_.renew(slot_, next_);
  next_ = next_ + 1;
  Op probe = probe_;
  probe.process = pool_.process(slot_);
  if (const auto started = pool_.invoke(slot_, probe, now, output); started.ended)
    ended(*started.ended, now.monotonic);
}

void Readiness::ended(const ClientPool::Ended& ended, MonotonicTime now) {
  ready_ = ready_ || ended.outcome.type == OpType::kOk;
  refusal_ = ended.outcome.error;
  again_ = now + kProbeGap;
}

std::optional<MonotonicTime> Readiness::next_due() const {
  if (ready_ || pool_.busy(slot_)) return std::nullopt;
  return again_;
}

}  // namespace ordeal
