#include "tests/controller/verdict/virtual_run.h"

#include "checkers/detail_members.h"
#include "checkers/formats/json_text.h"
#include "common/op_errors.h"
#include "controller/campaign/finish.h"
#include "controller/run/acknowledged_writes.h"
#include "controller/run/parts.h"

#include <functional>
#include <utility>

namespace ordeal::testing {
namespace {

constexpr Duration kPollEvery = milliseconds(250);
constexpr Duration kFaultLatency = milliseconds(100);
constexpr Duration kVirtualTimeMax = seconds(600);

class VirtualDriver {
 public:
  VirtualDriver(const Scenario& scenario, std::uint64_t seed)
      : scenario_(scenario),
        rng_(Rng(seed).split("driver")),
        store_(scenario),
        loop_(scenario.plan, seed, make_workload(scenario.plan).value(), make_program_client, MonotonicTime(),
              ClientHosting::kInController) {}

  VirtualRun run() {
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
    return {store_.truth(), judge()};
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
    const auto is_idle = [&](FaultId fault) { return scenario_.has_idle_fault && fault == FaultId(1); };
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

  campaign::RunResult judge() {
    const Plan& plan = scenario_.plan;
    auto checkers = make_checkers(loop_.workload(), plan);
    report::ReportInput input;
    input.info.nodes = plan.nodes;
    input.history = std::move(history_);
    for (const auto& checker : checkers) input.findings.push_back(checker->check(input.history, Budget()));
    input.summary = loop_.summary();
    input.real = {plan, !plan.system.independent_nodes, model_allows_loss(plan, loop_.workload())};
    verdict::Decision decision = campaign::decide_run(&plan, input);
    return campaign::finish_run(std::move(input), std::move(decision), {.plan = &plan}).value();
  }

  const Scenario& scenario_;
  Rng rng_;
  ModelStore store_;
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

VirtualRun run_virtually(const Scenario& scenario, std::uint64_t seed) {
  return VirtualDriver(scenario, seed).run();
}

}  // namespace ordeal::testing
