#include "tools/ticks/timed_run.h"

#include "checkers/formats/json_text.h"
#include "common/user_text.h"
#include "controller/clients/maelstrom_client.h"
#include "controller/env/pipes/network.h"
#include "controller/env/pipes/services.h"
#include "controller/plan/maelstrom_rules.h"
#include "controller/run/parts.h"
#include "controller/sim/simulation.h"
#include "tools/ticks/clients.h"
#include "tools/ticks/program_checks.h"

#include <fmt/format.h>

#include <algorithm>
#include <deque>

namespace ordeal::ticks {
namespace {

using env::pipes::Address;

constexpr std::uint64_t kTimedInputsMax = 2'000'000;
constexpr std::uint64_t kTimedBytesMax = std::uint64_t{256} << 20;
constexpr std::uint64_t kJournalBytesMax = std::uint64_t{64} << 20;

std::unique_ptr<Client> make_timed_client(ProcessId process, const Plan& plan) {
  const auto client = static_cast<std::uint32_t>(process.value() % clients_max(plan));
  return make_maelstrom_client({plan.workload.name, maelstrom_client_name(plan, process),
                                maelstrom_node(plan, client % plan.nodes), plan.client.operation_timeout,
                                !is_maelstrom_workload(plan.workload.name)});
}

class TimedWorld {
 public:
  TimedWorld(const Plan& plan, const Program& program, Tape* tape, bool keeps_journal, RunLoop& loop)
      : plan_(plan),
        loop_(loop),
        network_(maelstrom_node_names(plan), {plan.maelstrom->latency, plan.maelstrom->latency_dist},
                 plan.seed.value(), keeps_journal ? kJournalBytesMax : 0),
        services_(Rng(plan.seed.value()).split("services")) {
    for (Address address = 0; address < plan.nodes; ++address) {
      machines_.emplace_back(network_.name(address), program, tape, address).node.reset(*plan.seed, false);
      run_.counts[node_name(NodeId(address + 1))] = {{kCountMessages, 0}, {kCountBytes, 0}, {kCountSyncs, 0}};
    }
  }

  TimedRun run() && {
    for (Machine& machine : machines_) start(machine);
    step_loop(Wake{});
    while (!is_finished_ && !run_.broken) advance();
    // So that the summary has the phases up to now.
    if (run_.broken) step_loop(Wake{});
    run_.summary = loop_.summary();
    run_.journal = std::move(network_.journal());
    return std::move(run_);
  }

 private:
  struct Machine {
    Machine(const std::string& name, const Program& program, Tape* tape, Address at)
        : node(name, program, tape), address(at) {}
    Node node;
    Address address;
    bool is_down = false;
    bool is_paused = false;
    std::vector<env::pipes::Message> held;  ///< during a pause
  };

  void violate(std::optional<Violation> violation) {
    if (!run_.broken) run_.broken = std::move(violation);
  }

  /// Does the next thing. At equal times, a message comes before a timer, and that before a client's timeout.
  void advance() {
    if (!inputs_.empty()) {
      step_loop(inputs_.front());
      return inputs_.pop_front();
    }
    if (const auto message = network_.take_due(now_)) return deliver(*message);
    Duration next = std::min(wake_, network_.next_due().value_or(wake_));
    for (Machine& machine : machines_) {
      const std::optional<Duration> due = machine.node.timer();
      if (!due || machine.is_paused) continue;
      if (*due <= now_) return take(machine, machine.node.fire(now_));
      next = std::min(next, *due);
    }
    if (next <= now_) return step_loop(Wake{});
    now_ = milliseconds((next - nanoseconds(1)).ms() + 1);
  }

  void step_loop(const RunInput& input) {
    RunOutput output = loop_.step({MonotonicTime() + now_, sim::kWallZero + now_}, input);
    is_loading_ = (is_loading_ || output.load_began) && !output.load_ended;
    is_finished_ = output.finished;
    wake_ = output.next_wake - MonotonicTime();
    for (Op& op : output.history) {
      if (op.node != kNoNode) violate(check_reply(network_.name(op.node.value() - 1), op));
      run_.history.push_back(std::move(op));
    }
    for (const CallId call : output.cancels) calls_.erase(static_cast<std::int64_t>(call.value()));
    for (const Call& call : output.calls) place(call);
    for (const EnvironmentRequest& request : output.environment) change_faults(request);
  }

  void place(const Call& call) {
    if (call.method == kMaelstromReady) {
      inputs_.emplace_back(CallReply{call.call, 200, ""});
      return;
    }
    const Address to = call.endpoint.value() - 1;
    if (machines_[to].is_down) {
      inputs_.emplace_back(CallClosed{call.call, /*sent=*/false, "the node is down"});
      return;
    }
    const auto id = static_cast<std::int64_t>(call.call.value());
    Value body = *parse_json(call.body);
    (*body.as_map())["msg_id"] = id;
    send(calls_[id] = network_.add_client(call.target), to, body, "");
  }

  /// An empty `line` is made from the other arguments.
  void send(Address from, Address to, const Value& body, std::string line) {
    if (line.empty())
      line =
          print_json(Value::Map{{"src", network_.name(from)}, {"dest", network_.name(to)}, {"body", body}});
    const Value* type = body.find("type");
    const Value* id = body.find("in_reply_to");
    network_.send(
        now_,
        {from, to, type != nullptr && type->as_string() != nullptr ? *type->as_string() : "", std::move(line),
         id != nullptr && id->as_int() != nullptr ? std::optional(*id->as_int()) : std::nullopt});
  }

  void deliver(const env::pipes::Message& message) {
    Machine* const machine = network_.is_node(message.to) ? &machines_[message.to] : nullptr;
    if (machine != nullptr && machine->is_down) return network_.lost(now_, message, "the node was down");
    if (machine != nullptr && machine->is_paused) return machine->held.push_back(message);
    network_.arrived(now_, message);
    if (machine != nullptr) return take(*machine, machine->node.receive(now_, message.json));
    if (network_.is_client(message.to)) return answer_client(message);
    const Value body = *parse_json(message.json)->find("body");
    Value::Map reply = services_.handle(network_.name(message.to), network_.name(message.from), body);
    if (const Value* id = body.find("msg_id")) reply["in_reply_to"] = *id;
    send(message.to, message.from, reply, "");
  }

  void answer_client(const env::pipes::Message& message) {
    if (!message.in_reply_to)
      return violate(answers_nothing(network_.name(message.from), network_.name(message.to), message.json));
    const auto call = calls_.find(*message.in_reply_to);
    if (call == calls_.end() || call->second != message.to) return;
    inputs_.emplace_back(CallReply{CallId(static_cast<std::uint64_t>(call->first)), 200, message.json});
    calls_.erase(call);
  }

  void start(Machine& machine) {
    if (run_.broken) return;
    const bool is_broadcast = plan_.workload.name == "broadcast";
    machine.node.start_life(now_, maelstrom_node_ids(plan_),
                            is_broadcast ? maelstrom_topology(plan_) : Value(), [&](Output output) {
                              take(machine, std::move(output));
                              return !run_.broken;
                            });
  }

  void take(Machine& machine, Output output) {
    const NodeId id(machine.address + 1);
    std::map<std::string, std::int64_t> unused;
    auto& counts = is_loading_ ? run_.counts[node_name(id)] : unused;
    machine.node.finish_syncs();
    counts[kCountSyncs] += output.syncs;
    for (NodeSample& sample : output.samples)
      run_.samples.push_back({std::move(sample.name), sample.value, id, now_});
    for (Printed& printed : output.messages) {
      if (printed.dest == kHostName) continue;
      const std::optional<Address> to = network_.find(printed.dest);
      if (!to) return violate(sent_to_nobody(machine.node.name(), printed.dest));
      if (network_.is_node(*to) && *to != machine.address) {
        ++counts[kCountMessages];
        counts[kCountBytes] += static_cast<std::int64_t>(printed.line.size());
      }
      send(machine.address, *to, printed.body, std::move(printed.line));
    }
    violate(std::move(output.violation));
    bytes_ += output.text.size();
    if (++node_inputs_ > kTimedInputsMax || bytes_ > kTimedBytesMax)
      violate({{kEventLimit,
                fmt::format("By {}, the nodes had taken {} inputs or printed {} MiB. Shorten the run, "
                            "send fewer messages, or use longer timers.",
                            to_text(now_), kTimedInputsMax, kTimedBytesMax >> 20U)}});
  }

  void change_faults(const EnvironmentRequest& request) {
    if (const auto* apply = std::get_if<ApplyFault>(&request.verb)) {
      if (faults_.emplace(apply->fault, apply->spec).second)
        network_.add_fault(now_, apply->fault, apply->spec);
    }
    const auto* remove = std::get_if<RemoveFault>(&request.verb);
    std::erase_if(faults_, [&](const auto& fault) {
      const bool ends =
          remove != nullptr ? remove->fault == fault.first : std::holds_alternative<HealAll>(request.verb);
      if (ends) network_.remove_fault(fault.first);
      return ends;
    });
    for (Machine& machine : machines_) follow_faults(machine);
    const MonotonicTime at = MonotonicTime() + now_;
    inputs_.emplace_back(EnvironmentResult{request.id, EnvironmentOutcome::kVerified, "", at, at, {}});
  }

  void follow_faults(Machine& machine) {
    const auto suffers = [&](NodeFate fate) {
      return std::ranges::any_of(faults_, [&](const auto& fault) {
        return traits_of(fault.second).fate == fate &&
               std::ranges::count(nodes_down(fault.second), NodeId(machine.address + 1)) > 0;
      });
    };
    const bool was_down = std::exchange(machine.is_down, suffers(NodeFate::kStopped));
    machine.is_paused = suffers(NodeFate::kPaused);
    if (machine.is_down && !was_down) machine.node.crash(0);
    if (was_down && !machine.is_down) start(machine);
    for (const env::pipes::Message& message : std::exchange(machine.held, {})) {
      if (!run_.broken) deliver(message);
    }
  }

  const Plan& plan_;
  RunLoop& loop_;
  env::pipes::Network network_;
  env::pipes::Services services_;
  std::deque<Machine> machines_;
  std::map<FaultId, FaultSpec> faults_;
  std::map<std::int64_t, Address> calls_;  ///< by msg_id: the client that waits
  std::deque<RunInput> inputs_;            ///< that the run loop has not seen yet
  TimedRun run_;
  Duration now_;
  Duration wake_;
  std::uint64_t node_inputs_ = 0;
  std::uint64_t bytes_ = 0;
  bool is_loading_ = false;
  bool is_finished_ = false;
};

}  // namespace

Result<TimedRun> run_timed(const Plan& plan, const ProgramFile& file, const TimedOptions& options) {
  const std::string& name = plan.workload.name;
  const auto operations = std::make_shared<env::PrintedOperations>();
  if (file.own.workloads.contains(name)) {
    Result<env::PrintedOperations> printed = file.own.generate(plan);
    if (!printed.ok()) return printed.error();
    *operations = *std::move(printed);
  }
  // The clients take turns, so each of them sends each final operation.
  const std::vector<Op> finals = std::exchange(operations->finals, {});
  for (const Op& op : finals) operations->finals.insert(operations->finals.end(), clients_max(plan), op);
  operations->probe = make_op({}, kVerbatimReady, {});
  Result<std::unique_ptr<Workload>> workload =
      is_maelstrom_workload(name) ? make_workload(plan) : env::make_program_workload(name, operations);
  if (!workload.ok()) return workload.error();
  RunLoop loop(plan, plan.seed.value(), *std::move(workload), make_timed_client, MonotonicTime());
  const Program program{file.command, options.scratch};
  Tape tape;
  const bool tapes = options.checks_determinism || !file.own.invariants.empty();
  TimedRun run = TimedWorld(plan, program, tapes ? &tape : nullptr, options.keeps_journal, loop).run();
  if (!run.broken && options.checks_determinism) run.broken = find_nondeterminism(program, tape, false);
  if (run.broken && run.broken->kind.empty()) return Error{ErrorCode::kInternal, run.broken->text};
  if (run.broken) return run;

  const HistoryTable history(run.history);
  run.findings = file.own.check_history(plan, history);
  Budget budget;
  budget.steps_max = sim::SimOptions().checker_steps_max;
  for (const auto& checker : loop.workload().checkers())
    run.findings.push_back(checker->check(history, budget));
  if (!file.own.invariants.empty()) run.findings.push_back(file.own.check_invariants(plan, tape));
  if (run.findings.empty()) run.findings.push_back({"protocol", Verdict::kValid, "no node broke it", {}, {}});
  run.ran_out = operations->ran_out && name != kNoWorkload;
  const auto is_ok = [](const Op& op) { return op.type == OpType::kOk; };
  if (const Op* op = find_unserved(finals, run.history, is_ok)) run.unserved_final = terminal_text(op->f);
  return run;
}

}  // namespace ordeal::ticks
