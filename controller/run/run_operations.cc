// Operations of a run: who starts the next one, and what becomes of it.

#include "checkers/final_reads.h"
#include "controller/plan/lock_rules.h"
#include "controller/plan/system_kind.h"
#include "controller/run/parts.h"
#include "controller/run/run_state.h"

#include <algorithm>
#include <utility>

namespace ordeal {
namespace {

/// A client that was refused rests, or those of a dead node would use the rate up with refusals.
constexpr Duration kRefusedRest = milliseconds(50);
/// Between two clients that an open loop adds, where each is a program to be started: one for every hold-up
/// of a millisecond would take the processor from those that answer, which makes for more hold-ups.
constexpr Duration kProgramGap = milliseconds(100);

}  // namespace

/// No operation starts while all clients are being cut off, so that a plan can rely on the cut from its `at`
/// on.
bool RunLoop::State::hold_load() {
  const bool was_held =
      std::exchange(load_held, clients.faults().cutting_all() || examiner.asks_alone(now.monotonic) ||
                                   (random_rounds && random_rounds->holds_load()));
  if (was_held && !load_held) arrivals.resume(now.monotonic);
  return load_held;
}

void RunLoop::State::dispatch_load() {
  if (plan.maelstrom && plan.load.rate == 0) starved = true;  // There it means no load, not no limit.
  if (const auto* schedule = workload->schedule()) return dispatch_schedule(*schedule);
  const MonotonicTime at = now.monotonic;
  while (!starved && arrivals.next() <= at) {
    const auto slot = free_slot();
    if (!slot) return;
    auto op = workload->next(workload_rng, clients.process(*slot));
    if (!op && workload->follows_clients()) {
      resting.emplace_back(at + kRefusedRest, *slot);
      continue;
    }
    if (!op) {
      idle.push_front(*slot);
      starved = true;
      return;
    }
    const MonotonicTime planned = arrivals.take(at);
    start(*slot, std::move(*op), plan.load.open ? std::optional(planned) : std::nullopt);
  }
}

void RunLoop::State::dispatch_schedule(const std::vector<ScheduledOp>& schedule) {
  for (; next_scheduled < schedule.size(); ++next_scheduled) {
    const ScheduledOp& due = schedule[next_scheduled];
    if (load_start + due.at > now.monotonic) break;
    waiting[load_slots[due.client % load_slots.size()]].push_back(due.op);
  }
  for (auto& [slot, operations] : waiting) {
    const auto free = std::find(idle.begin(), idle.end(), slot);
    if (operations.empty() || free == idle.end()) continue;
    idle.erase(free);
    Op op = std::move(operations.front());
    operations.pop_front();
    start(slot, std::move(op), std::nullopt);
  }
}

/// False: nothing is left to read, or everybody is busy reading.
bool RunLoop::State::dispatch_final_reads() {
  bool left = true;
  while (left && !idle.empty()) {
    // An open write could take effect between two reads that are compared. Until the load has drained, reads
    // only show when the cluster serves again, and are repeated later.
    const bool early = final_reads_wait_for_changes(plan, *workload) && open_operations() > final_ops.size();
    if (early && (tally.recovered() || !system_kind(plan).takes_extra_requests)) break;
    const Slot slot = idle.front();
    std::optional<Op> op;
    if (unread.empty()) {
      op = workload->next_final(workload_rng, clients.process(slot));
    } else {
      op = std::move(unread.front());
      unread.pop_front();
    }
    left = op.has_value();
    if (!left) break;
    idle.pop_front();
    start_final(slot, std::move(*op), early);
  }
  return left;
}

/// Reads the keys again that are not settled, until the system has had its time. False: no client that is
/// free or rests has anything to repeat.
bool RunLoop::State::dispatch_repeats() {
  if (!catch_up_start || !system_kind(plan).takes_extra_requests) return false;
  const bool overdue = now.monotonic >= *catch_up_start + plan.expect_recovery;
  for (std::size_t left = idle.size(); left > 0 && !answers.settled(); --left) {
    const Slot slot = idle.front();
    idle.pop_front();
    if (std::optional<Op> op = answers.repeat(slot, overdue)) {
      repeated_reads.insert(slot);
      if (overdue && workload->allows_stale_reads()) op->extra[kOverdueMark] = true;
      start_final(slot, std::move(*op), /*early=*/false);
    } else {
      idle.push_back(slot);
    }
  }
  return !answers.settled() && !resting.empty();
}

/// A node that has just come back may need its time to catch up, before it can tell a client all it owes.
void RunLoop::State::dispatch_closing() {
  if (!tally.recovered() || !tally.blames().empty()) return;
  for (std::size_t left = idle.size(); left > 0; --left) {
    const Slot slot = idle.front();
    idle.pop_front();
    if (std::optional<Op> op = workload->next_closing(clients.process(slot))) {
      const Attempt attempt{op->node, plan.expect_recovery + examiner_timeout(plan)};
      start(slot, *std::move(op), std::nullopt, attempt);
    } else {
      idle.push_back(slot);
    }
  }
}

void RunLoop::State::start_final(Slot slot, Op op, bool early) {
  final_ops.insert(slot);
  if (early) {
    early_reads.insert(slot);
  } else {
    op.process = clients.process(slot);
    answers.invoked(op, repeated_reads.contains(slot), now.monotonic);
    // Checkers of convergence compare the marked reads.
    if (powers.merges || workload->allows_stale_reads()) op.extra["final"] = true;
  }
  start(slot, std::move(op), std::nullopt);
}

/// In an open loop a client is added while there is room and none is free.
std::optional<ClientPool::Slot> RunLoop::State::free_slot() {
  const auto growth = idle.empty() ? next_growth() : std::nullopt;
  if (growth && *growth <= now.monotonic) add_client();
  if (idle.empty()) return std::nullopt;
  const Slot slot = idle.front();
  idle.pop_front();
  return slot;
}

std::optional<MonotonicTime> RunLoop::State::next_growth() const {
  if (!plan.load.open || load_slots.size() >= clients_max(plan)) return std::nullopt;
  if (!system_kind(plan).has_client_programs) return arrivals.next();
  return std::max(arrivals.next(), last_growth) + kProgramGap;
}

void RunLoop::State::start(Slot slot, Op&& op, std::optional<MonotonicTime> planned,
                           std::optional<Attempt> attempt) {
  op.type = OpType::kInvoke;
  op.process = clients.process(slot);
  if (planned) op.intended = recorder.since_start(*planned);
  auto started = clients.invoke(slot, op, now, *output, final_ops.contains(slot), attempt);
  op.node = started.node;
  tally.invoked(op, final_ops.contains(slot));
  examiner.load_invoked(op, now.monotonic);
  record(std::move(op));
  finish(std::move(started.ended));
}

void RunLoop::State::finish(std::optional<ClientPool::Ended>&& ended) {
  if (!ended) return;
  if (readiness.owns(ended->slot)) {
    readiness.ended(*ended, now.monotonic);
    return;
  }
  if (examiner.owns(ended->slot)) {
    starved = false;
    make_room_for_examiner(ended->outcome);
    return examiner.ended(*std::move(ended), now.monotonic, *output);
  }
  const Slot slot = ended->slot;
  const Op invoke = ended->invoke;
  Op op = completion_of(*std::move(ended));
  const bool final = final_ops.erase(slot) > 0;
  const bool early = early_reads.erase(slot) > 0;
  const bool repeated = repeated_reads.erase(slot) > 0;
  tally.completed(op, final);
  if (final) {
    if (!catch_up_start && tally.recovered()) catch_up_start = now.monotonic;
    workload->completed_final(invoke, op);
    if (!early) answers.completed(invoke, op, repeated);
  } else {
    workload->completed(invoke, op);
  }
  // Until the cluster serves somebody, it is asked: that is how the history knows for how long it did not.
  if (early || (final && !tally.recovered() && system_kind(plan).takes_extra_requests))
    unread.push_back(make_op({}, invoke.f, invoke.key, invoke.value));
  starved = false;
  if (op.type == OpType::kInfo) clients.renew(slot);
  const bool refused = op.type == OpType::kFail && op.error != "mismatch";
  if (repeated || (refused && (final || !plan.load.open)) || workload->pauses_after(op)) {
    resting.emplace_back(now.monotonic + kRefusedRest, slot);
  } else {
    idle.push_back(slot);
  }
  record(std::move(op));
  // A copy, because the examiner may append to the same history.
  if (!examiner.is_in_charge()) return;
  const Op completion = output->history.back();
  crowded.load_completed(slot, completion, examiner.nodes().had_faults());
  examiner.load_completed(invoke, completion, now.monotonic, *output);
}

void RunLoop::State::make_room_for_examiner(const ClientOutcome& outcome) {
  if (phase <= RunPhase::kLoad || !system_kind(plan).has_client_programs) return;
  // An open `acquire` would get the lock of a holder that is disconnected without a `release`.
  const bool has_sessions = uses_locks(plan) || workload->follows_clients();
  if (has_sessions && std::ranges::any_of(load_slots, [&](Slot slot) { return clients.busy(slot); })) return;
  // A disconnect ends the watches before their last poll, so a slow election must not cause one.
  const Duration patience = has_sessions ? plan.expect_recovery / 2 : Duration();
  if (!crowded.keeps_out(outcome, examiner.nears_accusation(now.monotonic - patience))) return;
  // Its data may last only as long as a connection, so a disconnect could look like a loss.
  if (has_own_workload(plan)) {
    tally.leave_unchecked("clients-connected",
                          "whether idle clients kept the examiner out, because those of a system's own "
                          "workload stay connected. If the system has few workers, lower --concurrency");
    return;
  }
  // A new process has no watch, so it gets no last poll.
  if (has_sessions) {
    for (const Slot slot : load_slots) clients.renew(slot);
  }
  output->ends_idle_programs = true;
  tally.leave_unchecked(
      "clients-disconnected",
      "the recovery while all clients stay connected, because they were disconnected after the load. They "
      "may have kept the examiner out. If the system has few workers, lower --concurrency");
}

void RunLoop::State::record(Op&& op) {
  recorder.append(std::move(op), now.monotonic, *output);
  examiner.recorded(output->history.back());
  const std::vector<Value> retired = workload->take_retired();
  if (!live) return;
  live->take(output->history.back());
  // Not before: the key's last invocation is this one. The end of a round reads old keys again.
  if (rounds.empty() || !plan.stop_at_violation) {
    for (const Value& key : retired) live->retire(key);
  }
  if (!live->violation()) return;
  violation = live->violation();
  live.reset();
  output->notes.push_back("violation at " + to_text(*violation));
}

void RunLoop::State::fire_due() {
  for (auto timer = clients.next_timer(); timer && *timer <= now.monotonic; timer = clients.next_timer()) {
    finish(clients.fire_timer(now, *output));
  }
  while (!resting.empty() && resting.front().first <= now.monotonic) {
    idle.push_back(resting.front().second);
    resting.pop_front();
  }
}

std::uint64_t RunLoop::State::open_operations() const {
  const Tally::Count total = tally.total();
  return total.invoked - total.ok - total.fail - total.info;
}

std::uint64_t RunLoop::State::open_final_reads() const {
  const Tally::Count& reads = tally.final_reads();
  return reads.invoked - reads.ok - reads.fail - reads.info;
}

}  // namespace ordeal
