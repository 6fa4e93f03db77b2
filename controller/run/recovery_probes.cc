#include "controller/run/recovery_probes.h"

#include "checkers/final_reads.h"
#include "controller/plan/lock_rules.h"
#include "controller/plan/system_kind.h"
#include "controller/run/parts.h"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

namespace ordeal {
namespace {

/// `availability` counts an outage from the heal if somebody asks within a second of it.
constexpr Duration kFreshRequestAfter = milliseconds(500);
constexpr Duration kTryAfterRefusal = milliseconds(100);
/// One request may be lost, so the next does not wait for its time-out.
constexpr Duration kTryBesideOpenOne = seconds(1);
/// A kind that was refused so often in a row may have stopped working without a fault.
constexpr std::uint32_t kRefusalsInDoubt = 10;
constexpr int kDrawsMax = 10'000;
/// No client of the load gets so far in its process numbers.
constexpr std::int64_t kFirstProbeRound = std::int64_t{1} << 20;

bool is_answered(OpType type, const std::string& error) {
  return type == OpType::kOk || (type == OpType::kFail && error == "mismatch");
}

bool probes_beside_load(const Plan& plan, ClientHosting hosting) {
  return system_kind(plan).takes_extra_requests && hosting != ClientHosting::kSimulated &&
         limits_outages(plan);
}

/// The load may end while a client holds the lock, and a server that restarted may grant none for a while.
bool locks_come_free_in_time(const Plan& plan) {
  if (!uses_locks(plan)) return true;
  const Duration delay =
      has_lock_servers(plan) ? system_kind(plan).lock_server_endurance(plan).restart_delay : Duration();
  return (plan.lock.ttl + delay) * 2 < plan.expect_recovery;
}

}  // namespace

RecoveryProbes::RecoveryProbes(const Plan& plan, ClientHosting hosting, Workload& workload, ClientPool& pool,
                               Recorder& recorder, Rng rng)
    : plan_(plan),
      sends_fresh_(probes_beside_load(plan, hosting)),
      asks_kinds_(sends_fresh_ && !has_own_workload(plan) && workload.schedule() == nullptr &&
                  locks_come_free_in_time(plan)),
      workload_(workload),
      pool_(pool),
      recorder_(recorder),
      rng_(rng) {}

void RecoveryProbes::client_completed(const Op& invoke, const Op& completion) {
  if (!asks_kinds_) return;
  Kind& kind = kinds_[operation_kind(invoke.f, invoke.key, invoke.value)];
  if (is_answered(completion.type, completion.error)) {
    kind = {heals_, 0};
  } else {
    // Requests that hang take so long that there are never many of them.
    kind.refusals += completion.type == OpType::kInfo ? kRefusalsInDoubt : 1;
  }
}

// A client program that is free must not get the probe: its client would be given another program then, and
// with it another session.
void RecoveryProbes::watch(Now now, bool quiet, bool all_wait, RunOutput& output) {
  if (!sends_fresh_ || last_) return;
  if (!quiet) unasked_since_.reset();
  if (std::exchange(struck_, !quiet) && quiet) {
    ++heals_;
    unasked_since_ = now.monotonic;
  }
  if (!unasked_since_ || !all_wait) return stop(now.monotonic, output);
  if (!probe_ && now.monotonic >= *unasked_since_ + kFreshRequestAfter) begin({}, now.monotonic);
  if (probe_) send_due(now, output);
}

void RecoveryProbes::begin_last(MonotonicTime now, RunOutput& output) {
  stop(now, output);
  last_ = true;
  unasked_since_.reset();
  for (const auto& [name, kind] : kinds_) {
    if (kind.served_after && (*kind.served_after < heals_ || kind.refusals >= kRefusalsInDoubt))
      goals_.push_back({name, kNoNode});
  }
  if (!plan_.expect_every_node || !system_kind(plan_).takes_extra_requests) return;
  for (std::uint32_t n = 1; n <= plan_.nodes; ++n) goals_.push_back({"", NodeId(n)});
}

bool RecoveryProbes::run_last(Now now, RunOutput& output) {
  if (probe_ && now.monotonic >= deadline()) {
    if (probe_->error.empty()) probe_->error = "timeout";
    const Goal& goal = probe_->goal;
    failure_ = fmt::format("{} within {} after the final reads. The last error was: {}",
                           goal.node == kNoNode ? fmt::format("no {} was served", goal.kind)
                                                : fmt::format("{} served no request", node_name(goal.node)),
                           to_text(plan_.expect_recovery), probe_->error);
    end(OpType::kFail, now.monotonic, output);
    goals_.clear();
  }
  if (probe_) send_due(now, output);
  for (; !probe_ && !goals_.empty(); goals_.pop_front()) {
    begin(goals_.front(), now.monotonic);
    send_due(now, output);
  }
  return !probe_;
}

void RecoveryProbes::stop(MonotonicTime now, RunOutput& output) {
  if (probe_) end(OpType::kInfo, now, output);
}

void RecoveryProbes::begin(Goal goal, MonotonicTime now) {
  ++probes_;
  probe_ = Probe{std::move(goal), now, now};
}

void RecoveryProbes::send_due(Now now, RunOutput& output) {
  Probe& probe = *probe_;
  if (probe.next_try > now.monotonic || probe.open >= plan_.nodes) return;
  probe.next_try = now.monotonic + kTryBesideOpenOne;
  const NodeId node = probe.goal.node != kNoNode ? probe.goal.node : NodeId(1 + probe.tries % plan_.nodes);
  // A process of the client that keeps to this node, where there is one.
  const std::uint32_t clients = clients_max(plan_);
  const ProcessId process((kFirstProbeRound + ++tries_) * clients + (node.value() - 1) % clients);
  const bool drawn = !probe.goal.kind.empty();
  std::optional<Op> op = drawn ? draw(probe.goal.kind, process) : workload_.probe();
  if (!op) {
    // Such as the release of a lock, which only its holder is given.
    if (probe.tries == 0) probe_.reset();
    return;
  }
  if (probe.tries++ == 0) record(OpType::kInvoke, now.monotonic, output);
  ++probe.open;
  op->process = process;
  const ClientPool::Slot slot = free_lane(process);
  lanes_[slot] = {probes_, drawn};
  const auto started = pool_.invoke(slot, *op, now, output, /*final=*/false, node);
  if (started.ended) ended(*started.ended, now.monotonic, output);
}

std::optional<Op> RecoveryProbes::draw(const std::string& kind, ProcessId process) {
  for (int i = 0; i < kDrawsMax; ++i) {
    std::optional<Op> op = workload_.next(rng_, process);
    if (!op || operation_kind(op->f, op->key, op->value) == kind) return op;
    Op unsent = *op;
    unsent.type = OpType::kFail;
    workload_.completed(*op, unsent);
  }
  return std::nullopt;
}

ClientPool::Slot RecoveryProbes::free_lane(ProcessId process) {
  for (const auto& [slot, lane] : lanes_) {
    if (pool_.busy(slot)) continue;
    pool_.renew(slot, process);
    return slot;
  }
  return pool_.add_prober(process);
}

void RecoveryProbes::ended(const ClientPool::Ended& ended, MonotonicTime now, RunOutput& output) {
  const Lane lane = lanes_.at(ended.slot);
  const ClientOutcome& outcome = ended.outcome;
  if (lane.drawn) {
    Op completion = ended.invoke;
    completion.type = outcome.type;
    completion.value = outcome.value;
    workload_.completed(ended.invoke, completion);
  }
  if (!probe_ || lane.probe != probes_) return;
  const bool answered = is_answered(outcome.type, outcome.error);
  const NodeId wanted = probe_->goal.node;
  if (answered && (wanted == kNoNode || outcome.node == kNoNode || outcome.node == wanted)) {
    probe_->error.clear();
    unasked_since_.reset();
    return end(OpType::kOk, now, output);
  }
  --probe_->open;
  probe_->error = answered ? fmt::format("{} answered instead", node_name(outcome.node)) : outcome.error;
  probe_->next_try = std::min(probe_->next_try, now + kTryAfterRefusal);
}

void RecoveryProbes::end(OpType outcome, MonotonicTime now, RunOutput& output) {
  record(outcome, now, output);
  probe_.reset();
}

void RecoveryProbes::record(OpType type, MonotonicTime now, RunOutput& output) {
  Value::Map value{{"probe", probes_}};
  if (!probe_->goal.kind.empty()) value["f"] = probe_->goal.kind;
  if (probe_->goal.node != kNoNode) value["node"] = node_name(probe_->goal.node);
  if (type != OpType::kInvoke) value["tries"] = std::int64_t{probe_->tries};
  Op op = make_op(kNemesisProcess, kRecoveryProbe, {}, std::move(value));
  op.type = type;
  op.error = probe_->error;
  recorder_.append(std::move(op), now, output);
}

/// Beyond the limit, so that it is seen to be passed.
MonotonicTime RecoveryProbes::deadline() const {
  return probe_->since + plan_.expect_recovery + milliseconds(1);
}

std::optional<MonotonicTime> RecoveryProbes::next_due(MonotonicTime now) const {
  if (!probe_) {
    const bool soon = unasked_since_ && *unasked_since_ + kFreshRequestAfter > now;
    return soon ? std::optional(*unasked_since_ + kFreshRequestAfter) : std::nullopt;
  }
  if (probe_->open >= plan_.nodes) return last_ ? std::optional(deadline()) : std::nullopt;
  return last_ ? std::min(probe_->next_try, deadline()) : probe_->next_try;
}

}  // namespace ordeal
