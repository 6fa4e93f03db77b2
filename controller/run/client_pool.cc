#include "controller/run/client_pool.h"

#include "controller/clients/padded_client.h"
#include "controller/plan/expectations.h"
#include "controller/plan/protocol_rules.h"
#include "controller/run/holder_link.h"
#include "controller/run/parts.h"

namespace ordeal {
namespace {

Plan for_examiner(Plan plan) {
  plan.client.operation_timeout = examiner_timeout(plan);
  plan.client.retry = false;
  plan.client.policy = {};
  return plan;
}

}  // namespace

Op completion_of(ClientPool::Ended&& ended) {
  ClientOutcome& outcome = ended.outcome;
  Op op = std::move(ended.invoke);
  op.type = outcome.type;
  op.value = std::move(outcome.value);
  op.error = std::move(outcome.error);
  op.node = outcome.node;
  op.session = outcome.session;
  op.version = outcome.version;
  op.attempt = outcome.attempt;
  op.extra = std::move(outcome.extra);
  return op;
}

ClientPool::ClientPool(const Plan& plan, ClientFactory make_client, const Rng& rng, ClientHosting hosting)
    : plan_(plan),
      examiner_plan_(for_examiner(plan)),
      make_client_(make_client),
      rng_(rng),
      faults_(hosting, plan.nodes, clients_max(plan)) {
  ORDEAL_CHECK(make_client != nullptr);
  if (plan.client.policy.is_used()) traffic_.emplace(make_traffic(plan));
}

ClientPool::Slot ClientPool::add(ProcessId process) {
  slots_.emplace_back().placed = faults_.holders().has_value();
  slots_.back().of_load = true;
  renew(slots_.size() - 1, process);
  return slots_.size() - 1;
}

ClientPool::Slot ClientPool::add_prober(ProcessId process) {
  slots_.emplace_back();
  renew(slots_.size() - 1, process);
  return slots_.size() - 1;
}

ClientPool::Slot ClientPool::add_examiner(NodeId node) {
  slots_.emplace_back().of_examiner = true;
  renew(slots_.size() - 1, successor(ProcessId(node.value() - 1)));
  return slots_.size() - 1;
}

ProcessId ClientPool::successor(ProcessId process) {
  const std::int64_t clients = clients_max(plan_);
  const std::int64_t client = process.value() % clients;
  return ProcessId(client + ++renewals_[client] * clients);
}

void ClientPool::renew(Slot slot, ProcessId process) {
  ORDEAL_CHECK(!busy(slot));
  SlotState& state = slots_[slot];
  state.process = process;
  state.client = state.placed ? make_holder_link(faults_.holders()->holder_of(process))
                              : make_client_(process, state.of_examiner ? examiner_plan_ : plan_);
  ORDEAL_CHECK(state.client != nullptr);
  if (plan_.workload.value_size > 0)
    state.client = with_padding(std::move(state.client), plan_.workload.value_size);
  if (traffic_ && state.of_load)
    state.client = with_policies(std::move(state.client), process, plan_, *traffic_);
  state.rng = rng_.split("client", static_cast<std::uint64_t>(process.value()));
}

ClientPool::Started ClientPool::invoke(Slot slot, const Op& op, Now now, RunOutput& output, bool final,
                                       std::optional<Attempt> attempt) {
  ORDEAL_CHECK(!busy(slot));
  ORDEAL_CHECK(op.type == OpType::kInvoke);
  slots_[slot].open = op;
  const std::size_t calls_before = output.calls.size();
  Started started;
  const Duration timeout_min =
      !attempt && (final || !slots_[slot].of_load) ? probe_timeout_min(plan_) : Duration();
  const auto examiner = static_cast<std::uint32_t>(slots_[slot].of_examiner ? slot + 1 : 0);
  started.ended = feed(slot, now, Invoke{op, attempt, final, timeout_min, examiner}, output);
  if (output.calls.size() == calls_before + 1 && !slots_[slot].placed)
    started.node = output.calls[calls_before].endpoint;
  if (traffic_ && started.ended) started.node = started.ended->outcome.node;  // that a policy has refused
  return started;
}

std::optional<ClientPool::Ended> ClientPool::reply(const CallReply& reply, Now now, RunOutput& output) {
  const auto wire = take_call(reply.call);
  if (!wire || !faults_.hears(wire->slot, wire->node)) return std::nullopt;
  return feed(wire->slot, now, WireReply{wire->id, reply.status, reply.body}, output);
}

std::optional<ClientPool::Ended> ClientPool::closed(const CallClosed& closed, Now now, RunOutput& output) {
  const auto wire = take_call(closed.call);
  if (!wire || !faults_.hears(wire->slot, wire->node)) return std::nullopt;
  return feed(wire->slot, now, WireClosed{wire->id, closed.sent, closed.reason}, output);
}

std::optional<MonotonicTime> ClientPool::next_timer() const {
  const TimerKey* first = first_timer();
  if (first == nullptr) return std::nullopt;
  return std::get<MonotonicTime>(*first);
}

// A client is caught at a stage, where it waits for a timer and nothing else: holding that back stops it.
const ClientPool::TimerKey* ClientPool::first_timer() const {
  for (const TimerKey& key : timers_) {
    const Slot slot = std::get<Slot>(key);
    if (!faults_.holds_back(slot, slots_[slot].process)) return &key;
  }
  return nullptr;
}

std::optional<ClientPool::Ended> ClientPool::fire_timer(Now now, RunOutput& output) {
  const TimerKey* first = first_timer();
  ORDEAL_CHECK(first != nullptr);
  const TimerKey key = *first;
  ORDEAL_CHECK(std::get<MonotonicTime>(key) <= now.monotonic);
  const Slot slot = std::get<Slot>(key);
  timers_.erase(key);
  slots_[slot].timers.erase(key);
  return feed(slot, now, TimerFired{std::get<TimerId>(key)}, output);
}

Op ClientPool::abandon(Slot slot, RunOutput& output) {
  ORDEAL_CHECK(busy(slot));
  drop_pending(slot, output);
  Op op = std::move(*slots_[slot].open);
  slots_[slot].open.reset();
  return op;
}

std::optional<ClientPool::Ended> ClientPool::feed(Slot slot, Now now, const ClientInput& input,
                                                  RunOutput& output) {
  SlotState& state = slots_[slot];
  const Now its_time = faults_.clock(slot, now);
  ClientOutput said = state.client->on(its_time, state.rng, input);
  if (said.stage && (state.placed || !faults_.holders()))
    faults_.reached(slot, state.process, *said.stage, now.monotonic);
  for (const WireId id : said.cancels) {
    const auto it = state.calls.find(id);
    if (it == state.calls.end()) continue;  // answered meanwhile
    output.cancels.push_back(it->second);
    calls_.erase(it->second);
    state.calls.erase(it);
  }
  for (WireRequest& request : said.sends) {
    if (!faults_.reaches(slot, request.endpoint)) continue;
    const CallId call = ++last_call_;
    ORDEAL_CHECK(state.calls.emplace(request.id, call).second);
    calls_.emplace(call, Wire{slot, request.id, request.endpoint});
    output.calls.push_back({call, request.endpoint, std::move(request.method), std::move(request.target),
                            std::move(request.body), state.of_examiner, "", state.process});
  }
  for (const TimerRequest& timer : said.timers) {
    const TimerKey key{now.monotonic + (timer.at - its_time.monotonic), slot, timer.id};
    state.timers.insert(key);
    timers_.insert(key);
  }
  if (!said.outcome) return std::nullopt;
  ORDEAL_CHECK(state.open.has_value());
  ORDEAL_CHECK(said.outcome->type != OpType::kInvoke);
  if (!powers_of(plan_).versions) said.outcome->version.reset();  // Checkers would order the writes by it.
  return Ended{slot, abandon(slot, output), std::move(*said.outcome)};
}

std::optional<ClientPool::Wire> ClientPool::take_call(CallId call) {
  const auto it = calls_.find(call);
  if (it == calls_.end()) return std::nullopt;
  const Wire wire = it->second;
  calls_.erase(it);
  slots_[wire.slot].calls.erase(wire.id);
  return wire;
}

void ClientPool::drop_pending(Slot slot, RunOutput& output) {
  SlotState& state = slots_[slot];
  for (const auto& [id, call] : state.calls) {
    output.cancels.push_back(call);
    calls_.erase(call);
  }
  state.calls.clear();
  for (const TimerKey& key : state.timers) timers_.erase(key);
  state.timers.clear();
}

}  // namespace ordeal
