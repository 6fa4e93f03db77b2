#include "tools/ticks/clients.h"

#include "common/user_text.h"
#include "controller/clients/maelstrom_client.h"
#include "workloads/maelstrom.h"

#include <fmt/format.h>

namespace ordeal::ticks {
namespace {

constexpr Duration kFinalReadTimeout = seconds(5);

/// Errors 20 and 22 are results. The others say that this copy of the request has had no effect, or may have.
bool is_result(const Value& body) {
  if (body.find("type") == nullptr || *body.find("type") != Value("error")) return true;
  const Value* code = body.find("code");
  return code != nullptr && (*code == Value(20) || *code == Value(22));
}

std::string request_line(ProcessId process, const std::string& node, const std::string& body) {
  return fmt::format(R"({{"src":"{}","dest":"{}","body":{}}})", Clients::name_of(process), node, body);
}

}  // namespace

std::optional<Violation> check_reply(const std::string& node, const Op& op) {
  const auto irregular = op.extra.find(kIrregularReply);
  if (irregular == op.extra.end() && !op.error.starts_with(kMalformedReply)) return std::nullopt;
  return Violation{"protocol", fmt::format("{} sent a {}", node,
                                           irregular == op.extra.end() ? op.error
                                                                       : std::string(kMalformedReply) +
                                                                             *irregular->second.as_string())};
}

Violation answers_nothing(const std::string& from, const std::string& to, const std::string& line) {
  return {"protocol",
          fmt::format("{} sent {} a message that answers no request: {}", from, to, terminal_text(line))};
}

Clients::Clients(const Setup& setup, std::uint64_t seed, std::shared_ptr<env::PrintedOperations> own)
    : own_operations(own), rng(Rng(seed).split("workload")), setup_(setup) {
  if (own) workload = env::make_program_workload(setup.workload, std::move(own));
  // Few keys, because a run has few operations.
  if (is_maelstrom_workload(setup.workload))
    workload = make_maelstrom_workload(setup.workload, {.key_count = 3}, setup.nodes, setup.nodes);
}

std::string Clients::name_of(ProcessId process) {
  return fmt::format("c{}", process.value() + 1);
}

ProcessId Clients::idle_client(NodeId node) const {
  for (std::int64_t number = node.value() - 1;; number += setup_.nodes) {
    const auto slot = slots_.find(name_of(ProcessId(number)));
    if (slot == slots_.end() || !slot->second.operation) return ProcessId(number);
  }
}

void Clients::record(Duration now, Op op) {
  op.index = static_cast<std::int64_t>(history.size());
  op.time = history.empty() ? now : std::max(now, history.back().time);
  history.push_back(std::move(op));
}

void Clients::invoke(Duration now, NodeId node, Op op, bool is_final) {
  op.process = idle_client(node);
  op.node = node;
  Slot& slot = slots_[name_of(op.process)];
  if (!slot.client)
    slot.client = make_maelstrom_client(
        {setup_.workload, name_of(op.process), node, kFinalReadTimeout, own_operations != nullptr});
  slot.home = node;
  slot.is_final = is_final;
  slot.operation = operations.size();
  operations.push_back({op.process, history.size(), {}, ""});
  record(now, op);
  step(now, slot, Invoke{std::move(op), {}, is_final});
}

void Clients::step(Duration now, Slot& slot, const ClientInput& input) {
  ClientOutput output = slot.client->on({MonotonicTime() + now, {}}, rng, input);
  Operation& operation = operations[slot.operation.value()];
  for (const WireRequest& request : output.sends) {
    slot.wire = request.id;
    operation.request = fmt::format(R"({{"msg_id":{},{})", ++slot.last_id, request.body.substr(1));
    requests.push_back(
        {node_name(slot.home), request_line(operation.process, node_name(slot.home), operation.request)});
  }
  if (slot.is_final && !output.timers.empty()) slot.timer = output.timers.back();
  if (!output.outcome) return;
  Op end = history[operation.invoke];
  end.type = output.outcome->type;
  end.value = std::move(output.outcome->value);
  end.error = std::move(output.outcome->error);
  end.extra = std::move(output.outcome->extra);
  operation.complete = history.size();
  slot.timer.reset();
  if (end.type != OpType::kInfo) slot.operation.reset();
  record(now, std::move(end));
  const Op& invoke = history[operation.invoke];
  slot.is_final ? workload->completed_final(invoke, history.back())
                : workload->completed(invoke, history.back());
}

bool Clients::retry(std::size_t operation, const std::string& node) {
  if (operation >= operations.size() || operations[operation].is_refused ||
      operations[operation].request.empty())
    return false;
  operations[operation].is_retried = true;
  requests.push_back(
      {node, request_line(operations[operation].process, node, operations[operation].request)});
  return true;
}

std::optional<Violation> Clients::receive(Duration now, const std::string& from, const Printed& message) {
  const auto found = slots_.find(message.dest);
  const Value* id = message.body.find("in_reply_to");
  if (found == slots_.end() || id == nullptr) return answers_nothing(from, message.dest, message.line);
  Slot& slot = found->second;
  if (!slot.operation || !is_open(*slot.operation) || *id != Value(slot.last_id)) return std::nullopt;
  Operation& operation = operations[*slot.operation];
  // Another copy may still take effect.
  if (operation.is_retried && !is_result(message.body)) return std::nullopt;
  step(now, slot, WireReply{slot.wire, 200, message.line});
  if (!operation.complete) return std::nullopt;
  Op& end = history[*operation.complete];
  end.node = parse_node_name(from);
  operation.is_refused = end.type == OpType::kFail && !is_result(message.body);
  return check_reply(from, end);
}

std::optional<Duration> Clients::next_timeout() const {
  std::optional<Duration> next;
  for (const auto& [name, slot] : slots_) {
    if (slot.timer) next = std::min(next.value_or(Duration(INT64_MAX)), slot.timer->at - MonotonicTime());
  }
  return next;
}

void Clients::time_out(Duration now) {
  for (auto& [name, slot] : slots_) {
    if (!slot.timer || slot.timer->at - MonotonicTime() > now) continue;
    const TimerId id = slot.timer->id;
    slot.timer.reset();
    step(now, slot, TimerFired{id});
  }
}

}  // namespace ordeal::ticks
