#include "tests/controller/verdict/virtual_run.h"

#include "checkers/detail_members.h"
#include "checkers/formats/json_text.h"
#include "common/op_errors.h"
#include "controller/campaign/finish.h"
#include "controller/run/commands/command_terms.h"
#include "controller/run/examiner/acknowledged_writes.h"
#include "controller/run/parts.h"
#include "controller/systems/commands/command_setup.h"
#include "controller/verdict/commands/control.h"
#include "os/process.h"

#include <fmt/format.h>

#include <functional>
#include <utility>

namespace ordeal::testing {
namespace {

constexpr Duration kPollEvery = milliseconds(250);
constexpr Duration kFaultLatency = milliseconds(100);
constexpr Duration kVirtualTimeMax = seconds(600);

class VirtualDriver {
 public:
  VirtualDriver(const Scenario& scenario, std::uint64_t seed, ModelSystem& system)
      : scenario_(scenario),
        rng_(Rng(seed).split("driver")),
        store_(system),
        loop_(scenario.plan, seed,
              uses_commands(scenario.plan) ? env::make_command_workload(scenario.plan, "mk")
                                           : make_workload(scenario.plan).value(),
              make_program_client, MonotonicTime(), ClientHosting::kInController) {}

  report::ReportInput run() {
    poll();
    step(Wake());
    while (!finished_) {
      ORDEAL_CHECK(now_ < kVirtualTimeMax);
      now_ = std::max(now_, std::min(wake_, events_.begin()->first));
      if (now_ < events_.begin()->first) {
        step(Wake());
      } else {
        events_.extract(events_.begin()).mapped()();
      }
    }
    return evidence();
  }

 private:
  void step(const RunInput& input) {
    const RunOutput output = loop_.step({MonotonicTime() + now_, WallTime(now_.ns())}, input);
    finished_ = output.finished;
    wake_ = output.next_wake - MonotonicTime();
    if (output.load_began) store_.load_began();
    if (!output.environment.empty()) store_.fault_asked(now_);
    for (const Op& event : output.history) {
      ORDEAL_CHECK(history_.add(event).ok());
      if (event.process == kNemesisProcess && event.value.find("restart") != nullptr)
        restarts_[FaultId(detail_number(event.value, "fault"))] = detail_text(event.value, "restart");
    }
    if (const auto request = output.checkup)
      events_.emplace(now_ + kFaultLatency, [this, request] { step(store_.check_up(*request, now_)); });
    for (const Call& call : output.calls) send(call);
    for (const EnvironmentRequest& request : output.environment)
      events_.emplace(now_ + kFaultLatency, [this, request] { carry_out(request); });
  }

  void poll() {
    events_.emplace(now_ + kPollEvery, [this] { poll(); });
    for (const RunInput& input : store_.poll(now_)) step(input);
  }

  void send(const Call& call) {
    const Value line = parse_json(call.body).value();
    ModelRequest request{*line.find("f")->as_string(), *line.find("key"), *line.find("value"),
                         line.find("final") != nullptr};
    const Duration timeout = now_ + milliseconds(*line.find("timeout_ms")->as_int());
    const Duration latency(rng_.between(scenario_.latency.ns() / 2, scenario_.latency.ns()));
    events_.emplace(
        now_ + latency, [this, request = std::move(request), id = call.call, node = call.endpoint, timeout] {
          ModelAnswer answer =
              now_ > timeout ? ModelAnswer{ModelAnswer::Kind::kSilence} : store_.answer(request, node, now_);
          if (answer.kind == ModelAnswer::Kind::kLine)
            return step(CallReply{id, 200, print_json(std::move(answer.line))});
          if (answer.kind == ModelAnswer::Kind::kClientDies)
            return step(CallClosed{id, true, std::string(kErrorClientFailed)});
          events_.emplace(std::max(now_, timeout), [this, id] {
            step(CallReply{id, 200, R"({"type":"info","error":"timeout"})"});
          });
        });
  }

  void carry_out(const EnvironmentRequest& request) {
    EnvironmentResult result;
    result.id = request.id;
    result.outcome = EnvironmentOutcome::kVerified;
    result.earliest = result.latest = MonotonicTime() + now_;
    const auto is_idle = [&](FaultId fault) {
      return scenario_.has_idle_fault && !scenario_.plan.control && fault == FaultId(1);
    };
    if (const auto* apply = std::get_if<ApplyFault>(&request.verb)) {
      faults_[apply->fault] = apply->spec;
      if (is_idle(apply->fault)) {
        result.outcome = EnvironmentOutcome::kUnverified;
        store_.fault_missed();
      } else if (restarts_.contains(apply->fault)) {
        store_.stop_for_restart(apply->spec);
      } else {
        store_.inject(apply->spec, now_);
      }
    }
    if (const auto* remove = std::get_if<RemoveFault>(&request.verb);
        remove != nullptr && !is_idle(remove->fault)) {
      if (restarts_.contains(remove->fault)) {
        store_.restart(faults_.at(remove->fault), restarts_.at(remove->fault), now_);
      } else {
        result.measured = store_.heal(faults_.at(remove->fault), now_);
      }
      if (scenario_.stalls && !scenario_.exits_late && remove->fault == FaultId(scenario_.bug_fault()))
        events_.emplace(now_ + milliseconds(600), [this] { now_ += scenario_.plan.expect_recovery * 2; });
    }
    step(result);
    for (const RunInput& input : store_.poll(now_)) step(input);
  }

  report::ReportInput evidence() {
    const Plan& plan = scenario_.plan;
    auto checkers = make_checkers(loop_.workload(), plan);
    report::ReportInput input;
    input.info.nodes = plan.nodes;
    input.info.known = plan.system.known;
    if (uses_commands(plan)) input.info.node_names = plan.system.node_names;
    input.history = std::move(history_);
    for (const auto& checker : checkers) input.findings.push_back(checker->check(input.history, Budget()));
    input.summary = loop_.summary();
    input.real = {plan, !plan.system.independent_nodes, model_allows_loss(plan, loop_.workload())};
    return input;
  }

  const Scenario& scenario_;
  Rng rng_;
  ModelSystem& store_;
  RunLoop loop_;
  Duration now_;
  Duration wake_;
  bool finished_ = false;
  std::multimap<Duration, std::function<void()>> events_;
  std::map<FaultId, FaultSpec> faults_;
  std::map<FaultId, std::string> restarts_;
  HistoryTable history_;
};

}  // namespace

campaign::RunResult run_model(const Scenario& scenario, std::uint64_t seed, ModelSystem& system,
                              ModelSystem* fresh) {
  const Plan& plan = scenario.plan;
  Scenario played_scenario = scenario;
  played_scenario.plan.may_play_control = fresh != nullptr;
  report::ReportInput input = VirtualDriver(played_scenario, seed, system).run();
  verdict::Decision decision = campaign::decide_run(&plan, input);
  if (std::optional<Plan> control = verdict::plan_control({plan, input.history, input.info}, decision)) {
    Scenario without_faults = scenario;
    without_faults.plan = *std::move(control);
    Result<HistoryTable> played = Error{ErrorCode::kUnsupported, "there is no fresh copy"};
    if (fresh != nullptr) played = VirtualDriver(without_faults, seed, *fresh).run().history;
    ORDEAL_CHECK(input.history.add(verdict::control_line(without_faults.plan, input.history, played)).ok());
    decision = campaign::decide_run(&plan, input);
  }
  return campaign::finish_run(std::move(input), std::move(decision), {.plan = &plan}).value();
}

VirtualRun run_virtually(const Scenario& scenario, std::uint64_t seed) {
  ModelStore store(scenario);
  ModelStore fresh(scenario);
  campaign::RunResult result = run_model(scenario, seed, store, &fresh);
  return {store.truth(), std::move(result)};
}

std::pair<std::uint64_t, std::uint64_t> seeds_to_try() {
  const std::string given = os::variable("ORDEAL_SEEDS");
  const std::string seeds = given.empty() ? "1..2000" : given;
  return {std::stoull(seeds), std::stoull(seeds.substr(seeds.rfind('.') + 1))};
}

void print_run(const Plan& plan, const campaign::RunResult& run) {
  fmt::print("{}", print_plan(plan));
  for (std::size_t i = 0; i < run.history.size(); ++i) {
    const Op op = run.history.op(i);
    fmt::print("{:.3f} {} {} {}\n", op.time.seconds(), node_name(op.node), to_text(op),
               to_text(Value(op.extra)));
  }
  for (const report::RoundResult& round : run.verdict.rounds)
    fmt::print("round {} {}: {} {}\n", round.number, round.fault, round_outcome_name(round.outcome),
               round.why);
  for (const VacuousReason& reason : run.verdict.vacuous) fmt::print("vacuous: {}\n", reason.text);
  for (const Unchecked& entry : run.verdict.unchecked) fmt::print("not checked: {}\n", entry.text);
  for (const Finding& finding : run.verdict.findings) fmt::print("{}: {}\n", finding.checker, finding.why);
}

}  // namespace ordeal::testing
