// A system's own faults, workloads and checkers. extending_test.py runs them on real nodes.

#include "controller/systems/external/own_parts.h"

#include "controller/env/beside.h"
#include "controller/env/fault_support.h"
#include "controller/systems/external/command_faults.h"
#include "controller/systems/external/program_checker.h"
#include "controller/systems/external/program_workload.h"
#include "os/clocks.h"
#include "tests/support/program.h"

#include <fmt/format.h>
#include <gmock/gmock.h>
#include <gtest/gtest.h>
#include <sys/stat.h>
#include <sys/wait.h>

#include <csignal>
#include <filesystem>
#include <fstream>

namespace ordeal::env {
namespace {

Result<SystemDescription> declare(const std::string& lines) {
  return parse_system("version: 1\nname: toy\nnode: {processes: {toy: [toy]}}\nclient: [toy]\n" + lines,
                      "system.yaml");
}

TEST(OwnParts, NeedsProcessesOnlyIfItDescribesItsNodes) {
  const std::string attached = "version: 1\nname: toy\nclient: [toy]\nworkloads: [set]\n";
  EXPECT_TRUE(parse_system(attached, "system.yaml").ok());
  EXPECT_THAT(parse_system(attached + "node: {user: toy}", "system.yaml").error().message,
              testing::HasSubstr("node.processes"));
}

TEST(OwnParts, RefusesIncompleteOrAmbiguousDeclarations) {
  const std::vector<std::pair<std::string, std::string>> cases = {
      {"workloads: {seats: {generate: [a]}}", "lacks 'check'"},
      {"faults: {drain: {inject: [a], heal: [b], permanent: true}}", "cannot be permanent"},
      {"workloads: {seats: {check: [a]}}", "lacks 'generate'"},
      {"workloads: {set: {generate: [a], check: [b]}}", "is a built-in workload"},
      {"workloads: {Seats: {generate: [a], check: [b]}}", "cannot be the name"},
      {"workloads: {seats: {generate: [a], model: regster}}", "Did you mean 'register'"},
      {"workloads: {set: {check: [b], interactive: true}}", "needs 'generate'"},
      {"faults: {drain: {inject: [{node: stop}]}}\nworkloads: [set]", "leaves its node stopped"},
      {"faults: {drain: {inject: [{node: wipe}]}}\nworkloads: [set]", "Put `node: stop` before"},
      {"faults: {drain: {inject: [{node: kill}], heal: [{node: stop}]}}\nworkloads: [set]",
       "stops its node twice"},
      {"faults: {drain: {inject: [{node: reboot}]}}\nworkloads: [set]", "allowed: stop, kill"},
      {"faults: {drain: {inject: [{node: stop}, sync]}}\nworkloads: [set]", "mixes steps and words"},
      {"faults: {drain: {inject: [{node: stop}, {node: start, set: {v: 2}}]}}\nworkloads: [set]",
       "has no options"},
      {"roles: {a: {nodes: [n1]}, b: {nodes: [n1]}}\nworkloads: [set]", "has the role a already"},
      {"roles: {a: {}, b: {}}\nworkloads: [set]", "Only one role"},
      {"lists: {all: {each: x, role: a}}\nworkloads: [set]", "not in `roles`"},
      {"workloads: {seats: {generate: [a, '{{host}}'], check: [b]}}", "unknown placeholder"},
      {"faults: {kill: {inject: [a]}}\nworkloads: [set]", "is a built-in fault"},
      {"faults: {drain: {verify: [a]}}\nworkloads: [set]", "lacks 'inject'"},
      {"faults: {drain: {inject: [a], verfy: [b]}}\nworkloads: [set]", "Did you mean 'verify'"},
      {"faults: {drain: {inject: [a], target: n1}}\nworkloads: [set]", "allowed: leader"},
  };
  for (const auto& each : cases) {
    const Result<SystemDescription> system = declare(each.first);
    ASSERT_FALSE(system.ok()) << each.first;
    EXPECT_THAT(system.error().message, testing::StartsWith("system.yaml:5: "));
    EXPECT_THAT(system.error().message, testing::HasSubstr(each.second));
  }
}

TEST(OwnParts, RefusesWrongRestartsPatternsAndFiles) {
  for (const auto& [key, said] :
       std::map<std::string, std::string>{{"restart: {toi: always}", "not the name of a process"},
                                          {"restart: {toy: [0, 256]}", "exit codes from 0 to 255"},
                                          {"forbidden_lines: ['(panic']", "not a regular expression"},
                                          {"forbidden_lines: ['panic|']", "matches even an empty line"},
                                          {"data_files: [../task.json]", "within the node's data folder"}}) {
    const Result<SystemDescription> system = parse_system(
        "version: 1\nname: toy\nclient: [toy]\nworkloads: [set]\nnode: {processes: {toy: [toy]}, " + key +
            "}",
        "s");
    ASSERT_FALSE(system.ok()) << key;
    EXPECT_THAT(system.error().message, testing::HasSubstr(said));
  }
}

TEST(OwnParts, APlanWithRolesFilesAndAModelIsPrintedAsItWasRead) {
  const Result<Plan> plan = parse_plan(
      "version: 1\nsystem: toy\nworkload: {name: seats}\nmodel: 'bank:{\"total\": 7}'\nfaults:\n"
      "  random: {kinds: [kill], role: shard}\n  events:\n"
      "  - {at: 1s, for: 1s, fault: disk, shape: flip-bit, role: shard, files: '*.log', bits: 2, lasting: "
      "true}\n"
      "  - {at: 3s, for: 1s, fault: disk, shape: truncate, files: [a, 'b, c'], bytes: 4KiB}\n"
      "  - {at: 5s, for: 1s, fault: drain, target: all, rolling: 1s}\n",
      "plan.yaml");
  ASSERT_TRUE(plan.ok()) << plan.error().message;
  EXPECT_EQ(plan->fault_events.at(1).request.figures.at("bytes"), 4096);
  EXPECT_TRUE(parse_plan(print_plan(*plan), "printed.yaml").value() == *plan);
  for (const char* event : {"fault: kill, files: a", "fault: disk, shape: delete, files: /etc/passwd",
                            "fault: disk, shape: slow, lasting: true", "fault: kill, role: a, target: n1"})
    EXPECT_FALSE(
        parse_plan(
            fmt::format("version: 1\nsystem: toy\nfaults: {{events: [{{at: 1s, for: 1s, {}}}]}}", event), "p")
            .ok())
        << event;
}

TEST(OwnParts, AFaultForOneNodeTakesSeveralOnlyInTurn) {
  const Result<SystemDescription> system =
      declare("workloads: [set]\nfaults: {swap: {inject: [a], target: one}}");
  ASSERT_TRUE(system.ok()) << system.error().message;
  Result<Plan> plan =
      parse_plan_for("version: 1\nfaults: {events: [{at: 1s, for: 1s, fault: swap, target: [n1, n2]}]}\n",
                     "plan.yaml", "toy");
  ASSERT_TRUE(plan.ok()) << plan.error().message;
  EXPECT_FALSE(fit_own_faults(*system, *plan).ok());
  plan->fault_events.at(0).rolling = seconds(2);
  EXPECT_TRUE(fit_own_faults(*system, *plan).ok());
}

TEST(OwnParts, APlanUsesOnlyDeclaredFaultsAndTheirTargets) {
  const Result<SystemDescription> system =
      declare("workloads: [set]\nfaults: {drain: {inject: [a], target: leader}}");
  ASSERT_TRUE(system.ok()) << system.error().message;
  const std::string text =
      "version: 1\nfaults: {random: {kinds: [drain]}, events: [{at: 1s, for: 1s, fault: drain}]}\n";
  EXPECT_FALSE(parse_plan(text, "plan.yaml").ok());
  Result<Plan> plan = parse_plan_for(text, "plan.yaml", "toy");
  ASSERT_TRUE(plan.ok()) << plan.error().message;
  ASSERT_TRUE(fit_own_faults(*system, *plan).ok());
  EXPECT_EQ(plan->fault_events.at(0).request.target, "leader");
  const std::vector<FaultRequest> drawn = fitting_requests(*plan->random_faults, "drain", 3);
  ASSERT_EQ(drawn.size(), 1U);
  EXPECT_EQ(drawn[0].target, "leader");
  plan->fault_events.at(0).request.fault = "drian";
  const Status refused = fit_own_faults(*system, *plan);
  ASSERT_FALSE(refused.ok());
  EXPECT_THAT(refused.error().message, testing::HasSubstr("Did you mean 'drain'"));
}

TEST(OwnParts, OnlyAnEnvironmentThatRunsCommandsTakesOwnFaults) {
  const Result<Plan> plan =
      parse_plan("version: 1\nsystem: toy\nfaults: {random: {kinds: [drain]}}\n", "plan.yaml");
  ASSERT_TRUE(plan.ok()) << plan.error().message;
  FaultSupport support;
  EXPECT_THAT(support.find_problem(*plan).value().message, testing::HasSubstr("only with --env local"));
  support.runs_commands = true;
  EXPECT_FALSE(support.find_problem(*plan).has_value());
}

TEST(OwnParts, AnAgentBesideAGoProgramDoesNotRefuseOwnFaults) {
  Result<Plan> plan =
      parse_plan("version: 1\nsystem: toy\nfaults: {random: {kinds: [drain]}}\n", "plan.yaml");
  ASSERT_TRUE(plan.ok()) << plan.error().message;
  FaultSupport support;
  support.is_traced = true;
  EXPECT_TRUE(fit_faults_to_node(support, NodeId(1), *plan).ok());
}

// --- Workloads ---

TEST(ProgramWorkload, GivesEachOperationOnce) {
  Result<PrintedOperations> printed = parse_printed_operations(
      "{\"f\":\"sum\",\"final\":true}\r\n\n{\"f\":\"pay\",\"key\":3,\"value\":\"12\"}");
  ASSERT_TRUE(printed.ok()) << printed.error().message;
  const auto operations = std::make_shared<PrintedOperations>(*std::move(printed));
  const std::unique_ptr<Workload> workload = make_program_workload("pay", operations);
  Rng rng(1);
  const Op pay = workload->next(rng, ProcessId(2)).value();
  EXPECT_TRUE(pay == make_op(ProcessId(2), "pay", 3, "12"));
  EXPECT_FALSE(operations->ran_out);
  EXPECT_FALSE(workload->next(rng, ProcessId(1)).has_value());
  EXPECT_TRUE(operations->ran_out);
  EXPECT_EQ(workload->next_final(rng, ProcessId(1)).value().f, "sum");
  EXPECT_FALSE(workload->next_final(rng, ProcessId(1)).has_value());
}

TEST(ProgramWorkload, RefusesWhatIsNotAnOperation) {
  for (const char* line : {"hello", "[1]", R"({"key":1})", R"({"f":1})", R"({"f":"a","type":"ok"})",
                           R"({"f":"a","final":"yes"})", R"({"f":"status"})"}) {
    const Result<PrintedOperations> printed = parse_printed_operations(std::string("{\"f\":\"a\"}\n") + line);
    ASSERT_FALSE(printed.ok()) << line;
    EXPECT_THAT(printed.error().message, testing::HasSubstr("line 2"));
  }
  EXPECT_FALSE(parse_printed_operations(R"({"f":"a"})").ok());
  EXPECT_FALSE(parse_printed_operations(R"({"f":"a","final":true})").ok());
}

// --- Checkers ---

/// A fault at 0, and a booking from 1 to 2.
HistoryTable one_booking() {
  HistoryTable history;
  Op op = make_op(ProcessId(0), "book", "flight-1", 7);
  EXPECT_TRUE(history.add(make_op(kNemesisProcess, "heal", Value())).ok());
  EXPECT_TRUE(history.add(op).ok());
  op.type = OpType::kOk;
  EXPECT_TRUE(history.add(op).ok());
  return history;
}

Finding finding_of_script(const std::string& script, const Budget& budget = Budget()) {
  BatchProgram program;
  program.command = {"sh", "-c", script};
  return make_program_checker(program)->check(one_booking(), budget);
}

TEST(ProgramChecker, ReadsTheHistoryAndNamesOperations) {
  const Finding finding = finding_of_script(
      R"(grep -q flight-1 && echo '{"verdict":"invalid","reason":"over\u001bbooked","operations":[2,1]}')");
  EXPECT_EQ(finding.verdict, Verdict::kInvalid) << finding.why;
  EXPECT_EQ(finding.why, R"(over\x1bbooked)");
  ASSERT_EQ(finding.witnesses.size(), 1U);
  ASSERT_EQ(finding.witnesses[0].stuck.size(), 1U);
  EXPECT_EQ(finding.witnesses[0].stuck[0].invoke, 1U);
  EXPECT_EQ(anomaly_of(finding), "system-invariant");
  EXPECT_EQ(anomaly_of(read_checker_answer(R"({"verdict":"invalid"})", one_booking())), "system-invariant");
  EXPECT_EQ(finding_of_script(R"(echo '{"verdict":"valid"}')").verdict, Verdict::kValid);
}

TEST(ProgramChecker, NonsenseIsUnknown) {
  for (const char* text :
       {"", "valid", "true", "{}", R"({"verdict":true})", R"({"verdict":"Valid"})", R"({"verdict":"valid")",
        R"({"verdict":"valid"} {"verdict":"invalid"})", R"({"verdict":"invalid","verdict":"valid"})",
        R"({"verdict":"valid","errors":[1]})", R"({"verdict":"valid","operations":[1]})",
        R"({"verdict":"valid","reason":5})", R"({"verdict":"invalid","operations":[3]})",
        R"({"verdict":"invalid","operations":[-1]})", R"({"verdict":"invalid","operations":[0]})"})
    EXPECT_EQ(read_checker_answer(text, one_booking()).verdict, Verdict::kUnknown) << text;
}

TEST(ProgramChecker, AProgramThatFailsAfterSayingValidIsUnknown) {
  const std::string valid = R"(echo '{"verdict":"valid"}'; )";
  EXPECT_EQ(finding_of_script(valid + "kill -KILL $$").verdict, Verdict::kUnknown);
  EXPECT_EQ(finding_of_script(valid + "yes").verdict, Verdict::kUnknown);
  const Finding failed = finding_of_script(valid + "echo oops >&2; exit 1");
  EXPECT_EQ(failed.verdict, Verdict::kUnknown);
  EXPECT_THAT(failed.why, testing::HasSubstr("oops"));
  EXPECT_THAT(finding_of_script(valid + "exit 1").why, testing::HasSubstr("must exit with 0"));
  int asked = 0;
  Budget budget;
  budget.stop = [&asked] { return ++asked > 5; };
  EXPECT_EQ(finding_of_script(valid + "sleep 1000", budget).verdict, Verdict::kUnknown);
}

// --- Faults ---

/// Verifies whatever it is asked for.
class AgreeableInjector final : public FaultInjector {
 public:
  explicit AgreeableInjector(Events events) : events_(std::move(events)) {}

  void request(EnvironmentRequest asked) override {
    EnvironmentResult result;
    result.id = asked.id;
    result.outcome = EnvironmentOutcome::kVerified;
    events_.result(result);
  }
  void run_due(MonotonicTime /*now*/) override {}
  [[nodiscard]] std::optional<MonotonicTime> next_due() const override { return std::nullopt; }

 private:
  Events events_;
};

/// One node with one fault, whose commands are shell scripts.
class ScriptedFault {
 public:
  ScriptedFault(const std::string& inject, const std::string& verify, const std::string& heal,
                Duration request_limit = seconds(30), bool permanent = false, bool is_at_controller = false) {
    const auto shell = [](const std::string& script) {
      return script.empty() ? std::vector<std::string>() : std::vector<std::string>{"sh", "-c", script};
    };
    const auto steps = [&](const std::string& script) {
      return std::vector<FaultStep>(script.empty() ? 0 : 1, FaultStep{.command = shell(script)});
    };
    CommandFaultOptions options;
    SiteCommands commands{{steps(inject), shell(verify), steps(heal), "", permanent, is_at_controller}, {}};
    commands.process.folder = folder_.path();
    commands.process.log = folder_.path() + "/faults.log";
    options.commands_of = [commands](const std::string&, NodeId) { return commands; };
    options.expect_replacements = [this](bool expected) { replacements_expected += expected ? 1 : -1; };
    options.request_limit = request_limit;
    options.verify_limit = options.verify_again_limit = Duration();
    options.watch_limit = request_limit;
    const FaultInjectorFactory others = [](Transport&,
                                           FaultInjector::Events events) -> std::unique_ptr<FaultInjector> {
      return std::make_unique<AgreeableInjector>(std::move(events));
    };
    FaultInjector::Events events;
    events.result = [this](EnvironmentResult result) { last_ = told_.emplace_back(std::move(result)); };
    injector_ = with_command_faults(others, std::move(options))(transport_, std::move(events));
  }

  EnvironmentOutcome apply() {
    CommandFault fault;
    fault.name = "drain";
    fault.nodes.emplace_back(1U);
    return ask({EnvironmentRequestId(1), ApplyFault{FaultId(1), fault}});
  }
  EnvironmentOutcome remove() { return ask({EnvironmentRequestId(2), RemoveFault{FaultId(1)}}); }
  EnvironmentOutcome heal_all() { return ask({EnvironmentRequestId(3), HealAll{}}); }
  void create_file(const std::string& name) const { std::ofstream(folder_.path() + "/" + name).flush(); }
  /// Lets the injector run without a request until it answers the injection again.
  void await_return() {
    last_ = EnvironmentResult();
    await(EnvironmentRequestId(1));
  }
  [[nodiscard]] const std::vector<EnvironmentResult>& told() const { return told_; }
  [[nodiscard]] const EnvironmentResult& last() const { return last_; }
  [[nodiscard]] bool has_file(const std::string& name) const {
    return std::filesystem::exists(folder_.path() + "/" + name);
  }
  [[nodiscard]] std::string path(const std::string& name) const { return folder_.path() + "/" + name; }

  int replacements_expected = 0;

 private:
  EnvironmentOutcome ask(const EnvironmentRequest& request) {
    last_ = EnvironmentResult();
    injector_->request(request);
    return await(request.id);
  }
  EnvironmentOutcome await(EnvironmentRequestId id) {
    while (last_.id != id) {
      transport_.wait(injector_->next_due().value());
      injector_->run_due(os::monotonic_now());
    }
    return last_.outcome;
  }

  test::TemporaryDirectory folder_;
  Transport transport_;
  EnvironmentResult last_;
  std::vector<EnvironmentResult> told_;
  std::unique_ptr<FaultInjector> injector_;
};

TEST(CommandFaults, IsVerifiedWhenVerifyChangesItsAnswer) {
  ScriptedFault fault("touch on", "test -e on", "rm on");
  EXPECT_EQ(fault.apply(), EnvironmentOutcome::kVerified) << fault.last().reason;
  EXPECT_EQ(fault.remove(), EnvironmentOutcome::kVerified) << fault.last().reason;
  EXPECT_FALSE(fault.has_file("on"));
  EXPECT_EQ(fault.heal_all(), EnvironmentOutcome::kVerified);
}

TEST(CommandFaults, BesideOrdealExpectsNewNodesUntilItsHeal) {
  ScriptedFault fault("touch on", "test -e on", "rm on", seconds(30), false, /*is_at_controller=*/true);
  EXPECT_EQ(fault.apply(), EnvironmentOutcome::kVerified) << fault.last().reason;
  EXPECT_EQ(fault.replacements_expected, 1);
  EXPECT_EQ(fault.remove(), EnvironmentOutcome::kVerified) << fault.last().reason;
  EXPECT_EQ(fault.replacements_expected, 0);
}

TEST(CommandFaults, BesideOrdealIsHealedIfOrdealIsKilled) {
  ScriptedFault fault("touch on", "test -e on", "rm on && echo healed > news", seconds(30), false,
                      /*is_at_controller=*/true);
  ASSERT_EQ(::mkfifo(fault.path("news").c_str(), 0600), 0);
  const pid_t ordeal = ::fork();
  if (ordeal == 0) ::raise(fault.apply() == EnvironmentOutcome::kVerified ? SIGKILL : SIGTERM);
  ASSERT_EQ(WTERMSIG(os::wait_for_child(ordeal)), SIGKILL);
  std::string news;
  std::ifstream(fault.path("news")) >> news;
  EXPECT_EQ(news, "healed");
  EXPECT_FALSE(fault.has_file("on"));
}

TEST(OwnParts, AFaultBesideOrdealNeedsAHealAndAPlan) {
  const std::string drain =
      "workloads: [set]\nfaults: {drain: {where: controller, inject: [drain, '{{machine}}']";
  EXPECT_THAT(declare(drain + "}}").error().message, testing::HasSubstr("needs 'heal'"));
  const Result<SystemDescription> system = declare(drain + ", heal: [uncordon]}}");
  ASSERT_TRUE(system.ok()) << system.error().message;
  Plan plan;
  plan.system.folder = "toy";
  plan.random_faults.emplace().kinds = {"drain"};
  EXPECT_THAT(find_undeclared_fault(*system, plan).value().message,
              testing::HasSubstr("never picked at random"));
  EXPECT_THAT(declare("workloads: [set]\nfaults: {drain: {inject: [drain, '{{machine}}']}}").error().message,
              testing::HasSubstr("unknown placeholder"));
}

TEST(CommandFaults, IsNotVerifiedWithoutEvidence) {
  ScriptedFault unchecked("touch on", "", "rm on");
  EXPECT_EQ(unchecked.apply(), EnvironmentOutcome::kUnverified);
  EXPECT_TRUE(unchecked.last().stays_active);
  EXPECT_EQ(ScriptedFault("true", "test -e on", "").apply(), EnvironmentOutcome::kUnverified);
  EXPECT_EQ(ScriptedFault("touch on; exit 1", "test -e on", "").apply(), EnvironmentOutcome::kUnverified);
  EXPECT_EQ(ScriptedFault("sleep 1000", "false", "", milliseconds(100)).apply(),
            EnvironmentOutcome::kUnverified);
}

TEST(CommandFaults, IsHealedOnlyWhenVerifyEndsAsItDidBefore) {
  const auto heal = [](const std::string& verify, const std::string& command, bool permanent = false) {
    ScriptedFault fault("touch on", verify, command, seconds(30), permanent);
    fault.apply();
    const EnvironmentOutcome outcome = fault.remove();
    EXPECT_EQ(fault.heal_all(), outcome);
    return outcome == EnvironmentOutcome::kVerified ? "healed" : fault.last().reason;
  };
  EXPECT_EQ(heal("test -e on || exit 3", "rm on"), "healed");
  EXPECT_THAT(heal("test -e broken && exit 2; test -e on", "touch broken"),
              testing::HasSubstr("exit code 2 after the fault, but with exit code 1 before it"));
  EXPECT_THAT(heal("", "rm -f on"), testing::HasSubstr("no verify command"));
  EXPECT_THAT(heal("test -e on", ""), testing::HasSubstr("`permanent: true`"));
  EXPECT_EQ(heal("test -e on", "", /*permanent=*/true), "healed");
  EXPECT_EQ(heal("rm on", ""), "healed") << "it ends by itself";
}

TEST(CommandFaults, AFaultThatComesBackIsReportedAndHealedAgain) {
  ScriptedFault fault("touch on", "test -e on", "rm on");
  ASSERT_EQ(fault.apply(), EnvironmentOutcome::kVerified);
  ASSERT_EQ(fault.remove(), EnvironmentOutcome::kVerified);
  const EnvironmentResult healed = fault.last();
  fault.create_file("on");
  fault.await_return();
  EXPECT_GE(fault.last().earliest, healed.earliest);
  EXPECT_LE(fault.last().earliest, healed.latest);
  EXPECT_EQ(fault.remove(), EnvironmentOutcome::kVerified);
  EXPECT_FALSE(fault.has_file("on"));

  fault.create_file("on");
  EXPECT_EQ(fault.heal_all(), EnvironmentOutcome::kUnverified);
  EXPECT_EQ(fault.told().at(fault.told().size() - 2).id, EnvironmentRequestId(1));
  EXPECT_EQ(fault.heal_all(), EnvironmentOutcome::kVerified);
  EXPECT_FALSE(fault.has_file("on"));
}

TEST(CommandFaults, WhatWasDeclinedIsNotHealed) {
  ScriptedFault always("touch on", "true", "touch healed");
  EXPECT_EQ(always.apply(), EnvironmentOutcome::kDeclined);
  EXPECT_EQ(always.remove(), EnvironmentOutcome::kVerified);
  EXPECT_FALSE(always.has_file("on") || always.has_file("healed"));
  EXPECT_EQ(ScriptedFault("exit 75", "false", "").apply(), EnvironmentOutcome::kDeclined);
}

TEST(CommandFaults, TheFinalHealFailsWhileAFaultIsActive) {
  ScriptedFault fault("touch on", "test -e on", "echo >>heals; [ $(wc -l <heals) -lt 3 ] || rm on");
  ASSERT_EQ(fault.apply(), EnvironmentOutcome::kVerified);
  EXPECT_EQ(fault.remove(), EnvironmentOutcome::kUnverified);
  EXPECT_EQ(fault.heal_all(), EnvironmentOutcome::kUnverified);
  EXPECT_EQ(fault.heal_all(), EnvironmentOutcome::kVerified);
}

}  // namespace
}  // namespace ordeal::env
