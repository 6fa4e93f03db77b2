#include "controller/plan/plan_rules.h"

#include "common/remote.h"
#include "common/user_text.h"
#include "controller/plan/common_rules.h"
#include "controller/plan/components.h"
#include "controller/plan/limit_rules.h"
#include "controller/plan/listed_faults.h"
#include "controller/plan/lock_rules.h"
#include "controller/plan/maelstrom_rules.h"
#include "controller/plan/member_rules.h"
#include "controller/plan/model_rules.h"
#include "controller/plan/policy_rules.h"
#include "controller/plan/protocol_rules.h"
#include "controller/plan/role_rules.h"
#include "controller/plan/round_rules.h"
#include "controller/plan/system_kind.h"
#include "nemesis/faults/catalog.h"
#include "nemesis/faults/client.h"
#include "nemesis/faults/command.h"
#include "nemesis/faults/disk.h"
#include "nemesis/faults/partition.h"
#include "nemesis/faults/repetition.h"
#include "nemesis/faults/targets.h"
#include "nemesis/faults/traits.h"
#include "workloads/catalog.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <functional>

namespace ordeal {
namespace {

constexpr Duration kTimeLimitMax = seconds(24 * 3600);
constexpr Duration kClientTimeoutMin = milliseconds(10);
constexpr Duration kClientTimeoutMax = seconds(600);
constexpr Duration kRecoveryMin = milliseconds(100);
constexpr Duration kRandomFaultLengthMin = milliseconds(100);
constexpr std::size_t kNameSizeMax = 64;
constexpr std::size_t kEventsMax = 1000;
constexpr std::size_t kStandingMax = 100;
constexpr std::uint64_t kTriggerCountMax = 1'000'000;
constexpr std::uint32_t kOverlapMax = 8;

/// A range to draw from: from `low` to the run's length, and the right way round.
Problem check_span(std::string path, Duration from, Duration to, Duration low, Duration time_limit) {
  const std::string given = fmt::format("is [{}, {}]", print_duration(from), print_duration(to));
  if (to < from) return PlanProblem{std::move(path), given + ", but the minimum must come first"};
  if (from < low)
    return PlanProblem{std::move(path), fmt::format("{}; allowed: at least {}", given, print_duration(low))};
  if (to <= time_limit) return std::nullopt;
  return PlanProblem{std::move(path), fmt::format("{}; allowed: up to time_limit, which is {}", given,
                                                  print_duration(time_limit))};
}

/// Runs the checks in order and gives the first problem.
Problem first(std::initializer_list<std::function<Problem()>> checks) {
  for (const auto& check : checks) {
    if (Problem problem = check()) return problem;
  }
  return std::nullopt;
}

/// The store names a directory after it.
Problem check_plan_name(const std::string& name) {
  if (is_component_name(name) && name.size() <= kNameSizeMax && name.front() != '.' && name.front() != '-')
    return std::nullopt;
  return PlanProblem{
      "name",
      fmt::format("is '{}'; allowed: 1 to {} characters of A-Z a-z 0-9 . _ -, not starting with . or -",
                  terminal_text(name), kNameSizeMax)};
}

Problem check_protocol_known(const std::string& name) {
  std::vector<std::string_view> names;
  for (const ProtocolRow* row : protocol_rows()) names.push_back(row->name);
  return check_name_known("protocol", name, names);
}

/// Adds the nearest name, if the request misspells its fault, its shape or its target.
PlanProblem refused_request(const std::string& path, const FaultRequest& request, const Error& error) {
  const Fault* fault = find_fault(request.fault);
  std::string suggestion = fault == nullptr ? did_you_mean(request.fault, fault_names())
                                            : did_you_mean(request.shape, fault->shapes());
  if (suggestion.empty() && fault != nullptr) suggestion = did_you_mean(request.target, target_names());
  return {path, fmt::format("is invalid: {}{}", error.message, suggestion)};
}

Status check_request(const FaultRequest& written, const Plan& plan) {
  const FaultRequest request = with_example_nodes(written, plan);
  // With a shape or a magnitude, the name is more likely that of a built-in fault, misspelled.
  const bool may_be_own = is_own_fault(plan, request.fault) ||
                          (system_kind(plan).has_folder && fault_traits(request.fault).shares_its_name());
  const bool own = may_be_own && request.shape.empty() && request.figures.empty() && request.to.empty() &&
                   !request.reject && !request.hosts && request.files.empty() && !request.lasting &&
                   request.messages == MessageKeys() && request.next == NextRelease();
  return own ? check_command_fault(request, plan.nodes) : check_fault(request, plan.nodes);
}

Problem check_load(const LoadPlan& load) {
  return first_problem({check_range("load.concurrency", load.concurrency, 1, 1000),
                        check_range("load.rate", load.rate, 0, 1'000'000),
                        unless(!load.open || load.rate > 0, "load.rate",
                               "is 0, but an open loop needs a rate; allowed: 1 to 1000000")});
}

Problem check_workload(const Plan& plan) {
  if (plan.maelstrom) return find_problem_of_maelstrom(plan);
  if (has_own_workload(plan)) return std::nullopt;
  const WorkloadKind* kind = find_workload(plan.workload.name);
  if (kind == nullptr) return check_name_known("workload.name", plan.workload.name, workload_names());
  if (kind->is_external && !system_kind(plan).has_folder)
    return PlanProblem{"workload.name",
                       fmt::format("is {}, which only an external system can run. Add --system", kind->name)};
  auto problem = kind->check(plan.workload, {plan.load.open, plan.load.concurrency, plan.time_limit});
  if (!problem) return std::nullopt;
  return PlanProblem{std::move(problem->path), std::move(problem->message)};
}

Problem check_client(const ClientPlan& client) {
  for (const auto& [path, timeout] : {std::pair("client.operation_timeout", client.operation_timeout),
                                      {"client.attempt_timeout", client.attempt_timeout}}) {
    if (Problem problem = check_range(path, timeout, kClientTimeoutMin, kClientTimeoutMax)) return problem;
  }
  if (!client.retry || client.attempt_timeout < client.operation_timeout) return std::nullopt;
  return PlanProblem{
      "client.attempt_timeout",
      fmt::format("is {}, which is not below operation_timeout {}, so nothing would be retried. Lower "
                  "it, or raise operation_timeout",
                  print_duration(client.attempt_timeout), print_duration(client.operation_timeout))};
}

Problem check_other_shapes(const RandomFaults& random) {
  for (const auto& [kind, shapes] : random.other_shapes) {
    const std::string path = "faults.random.shapes." + kind;
    if (Problem problem = check_name_known("faults.random.shapes", kind, fault_names())) return problem;
    if (shapes.empty()) return PlanProblem{path, "is empty. List a shape, or remove it"};
    std::vector<std::string_view> allowed = shapes_drawn(fault_traits(kind).kind);
    std::ranges::replace(allowed, std::string_view(), kPlainShape);
    for (const std::string& shape : shapes) {
      const ShapeTraits* known = fault_traits(kind).find_shape(shape);
      if (known != nullptr && known->draw == FaultDraw::kOnRequest)
        return PlanProblem{
            path,
            fmt::format("has {}, which a correct system need not survive. Write it as an event", shape)};
      if (Problem problem = check_name_known(path, shape.empty() ? std::string(kPlainShape) : shape, allowed))
        return problem;
    }
  }
  return std::nullopt;
}

Problem check_random(const RandomFaults& random, const Plan& plan) {
  if (random.kinds.empty())
    return PlanProblem{"faults.random.kinds",
                       "is empty. For a run without random faults, remove faults.random"};
  if (random.targets.empty()) return PlanProblem{"faults.random.targets", "is empty"};
  for (const std::string& kind : random.kinds) {
    if (is_own_fault(plan, kind)) continue;
    if (Problem problem = check_name_known("faults.random.kinds", kind, fault_names())) return problem;
    if (fault_traits(kind).kind == FaultKind::kPartition && random.shapes.empty())
      return PlanProblem{"faults.random.shapes", "is empty, but kinds includes partition"};
  }
  for (const std::string& shape : random.shapes) {
    if (Problem problem = check_name_known("faults.random.shapes", shape, Partition().shapes()))
      return problem;
  }
  if (Problem problem = check_other_shapes(random)) return problem;
  for (const std::string& target : random.targets) {
    const auto size = target_size(target, plan.nodes);
    if (!size.ok() && names_nodes(target) && !targets_clients(target)) {
      return PlanProblem{"faults.random.targets", fmt::format("is invalid: {}", size.error().message)};
    }
  }
  for (const std::string& kind : random.kinds) {
    if (!fitting_requests(random, kind, plan.nodes).empty()) continue;
    return PlanProblem{"faults.random.kinds",
                       fmt::format("has {}, but no combination of its shapes and targets works with {} nodes",
                                   kind, plan.nodes)};
  }
  return first_problem(
      {check_range("faults.random.overlap", random.overlap, 1, kOverlapMax),
       check_span("faults.random.gap", random.gap_min, random.gap_max, Duration(), plan.time_limit),
       check_span("faults.random.duration", random.duration_min, random.duration_max, kRandomFaultLengthMin,
                  plan.time_limit)});
}

/// Its agent cannot look up a name at each send.
Problem check_peer(const std::string& peer, const std::string& path, const Plan& plan) {
  const Result<Remote> remote = parse_remote(peer);
  if (!remote.ok()) return PlanProblem{path, remote.error().message};
  const NodeId node = parse_node_name(remote->name);
  const bool is_known = remote->kind == Remote::Kind::kHost
                            ? remote->name == kToPeers || (node != kNoNode ? node.value() <= plan.nodes
                                                                           : system_kind(plan).has_folder)
                            : remote->kind != Remote::Kind::kService;
  if (is_known) return std::nullopt;
  return PlanProblem{
      path, fmt::format("is '{}'; allowed: clients, peers, a node of n1 to n{}, a role or an address", peer,
                        plan.nodes)};
}

Problem check_trigger(const FaultTrigger& trigger, const std::string& path, const Plan& plan) {
  if (Status status = check_trigger_node(trigger, plan.nodes); !status.ok())
    return PlanProblem{path + ".node", status.error().message};
  if (const std::string& call = trigger.point.call; !call.empty()) {
    if (Problem problem = check_name_known(path + ".call", call, {kFileCalls.begin(), kFileCalls.end()}))
      return problem;
  }
  if (!trigger.send.peer.empty()) {
    if (Problem problem = check_peer(trigger.send.peer, path + ".peer", plan)) return problem;
  }
  if (trigger.skips && !trigger.within)
    return PlanProblem{path + ".skip", "skips the rest of 'within'. Add 'within', or remove 'skip'"};
  if (trigger.point.file.starts_with('/'))
    return PlanProblem{path + ".file",
                       "is absolute. Name the file from the node's data folder on, as in wal/#.log"};
  const std::string& follows = trigger.point.follows;
  for (const auto& [key, file] :
       {std::pair(".file", trigger.point.file), {".follows", follows.substr(follows.find(' ') + 1)}}) {
    // Unlike `files`, a point names no folder by a slash at its end.
    const Status within = file.empty() || file == "." ? Status() : check_file_pattern(file + "/");
    if (!within.ok())
      return PlanProblem{
          path + key,
          fmt::format("has '{}', which is not a path within the node's data folder. Write it as in wal/#.log",
                      terminal_text(file))};
  }
  return first_problem({check_range(path + ".within", trigger.within.value_or(plan.time_limit),
                                    milliseconds(1), plan.time_limit),
                        check_range(path + ".count", trigger.count, 1, kTriggerCountMax),
                        check_range(path + ".after", trigger.after, Duration(), plan.time_limit)});
}

Problem check_event(const FaultEvent& event, std::size_t number, const Plan& plan) {
  const std::string path = fmt::format("faults.events[{}]", number);
  FaultRequest request = event.request;
  Duration soonest = event.at;
  if (event.trigger) {
    FaultTrigger trigger = *event.trigger;
    if (event.round > 0 && trigger.node == kThatNode) trigger.node.clear();
    if (Problem problem = check_trigger(trigger, path, plan)) return problem;
    soonest = event.at + trigger.after;
  }
  if (event.trigger || event.round > 0) request = at_node(std::move(request), NodeId(1));  // any will do
  Status status = check_request(request, plan);
  if (!status.ok()) return refused_request(path, request, status.error());
  if (event.at < Duration()) return PlanProblem{path + ".at", "is negative"};
  if (event.length < kFaultLengthMin) {
    return PlanProblem{path + ".for", fmt::format("is {}; allowed: at least {}", print_duration(event.length),
                                                  print_duration(kFaultLengthMin))};
  }
  if (soonest + event.length > plan.time_limit) {
    return PlanProblem{
        path, fmt::format("lasts until {}, beyond time_limit {}", print_duration(soonest + event.length),
                          print_duration(plan.time_limit))};
  }
  status = check_repetition(event, plan.time_limit, plan.nodes);
  if (status.ok()) return std::nullopt;
  return PlanProblem{path, fmt::format("is invalid: {}", status.error().message)};
}

Problem check_standing(const Plan& plan) {
  if (plan.standing_faults.size() > kStandingMax) {
    return PlanProblem{"faults.standing", fmt::format("has {} entries; allowed: up to {}",
                                                      plan.standing_faults.size(), kStandingMax)};
  }
  for (std::size_t i = 0; i < plan.standing_faults.size(); ++i) {
    const FaultRequest& request = plan.standing_faults[i];
    const std::string path = fmt::format("faults.standing[{}]", i);
    if (targets_clients(request.target)) {
      return PlanProblem{
          path + ".target",
          fmt::format("is {}, but no client runs before the load. Move the fault to faults.events",
                      request.target)};
    }
    if (const Status status = check_request(request, plan); !status.ok())
      return refused_request(path, request, status.error());
  }
  return std::nullopt;
}

Problem check_faults(const Plan& plan) {
  if (Problem problem = check_standing(plan)) return problem;
  if (plan.random_faults) {
    if (Problem problem = check_random(*plan.random_faults, plan)) return problem;
  }
  if (plan.fault_events.size() > kEventsMax) {
    return PlanProblem{"faults.events", fmt::format("has {} entries; allowed: up to {}",
                                                    plan.fault_events.size(), kEventsMax)};
  }
  for (std::size_t i = 0; i < plan.fault_events.size(); ++i) {
    if (Problem problem = check_event(plan.fault_events[i], i, plan)) return problem;
  }
  return std::nullopt;
}

Problem check_plants(const Plan& plan) {
  for (const std::string& plant : plan.plants) {
    const bool good =
        plant.size() >= 2 && plant.size() <= 8 && 'A' <= plant.front() && plant.front() <= 'Z' &&
        std::all_of(plant.begin() + 1, plant.end(), [](char c) { return '0' <= c && c <= '9'; });
    if (!good)
      return PlanProblem{"plants",
                         fmt::format("has '{}'; allowed: a letter and a number, such as R5", plant)};
    if (std::count(plan.plants.begin(), plan.plants.end(), plant) > 1)
      return PlanProblem{"plants", fmt::format("has {} twice", plant)};
  }
  return std::nullopt;
}

Problem check_sim(const SimPlan& sim, Duration time_limit) {
  return first_problem({
      check_span("sim.delay", sim.delay_min, sim.delay_max, Duration(), time_limit),
      check_span("sim.client_delay", sim.client_delay_min, sim.client_delay_max, Duration(), time_limit),
      check_span("sim.sync", sim.sync_min, sim.sync_max, Duration(), time_limit),
      check_range("sim.slow_max", sim.slow_max, Duration(), time_limit),
      check_range("sim.clock_offset", sim.clock_offset_max, Duration(), kTimeLimitMax),
      check_range("sim.slow", sim.slow, 0, 1000),
      check_range("sim.loss", sim.loss, 0, 1000),
      check_range("sim.client_loss", sim.client_loss, 0, 1000),
      check_range("sim.duplicates", sim.duplicates, 0, 1000),
      check_range("sim.kept_by_cuts", sim.kept_by_cuts, 0, 1000),
  });
}

Problem check_expect(const Plan& plan) {
  if (Problem problem = check_range("expect.recovery", plan.expect_recovery, kRecoveryMin, kTimeLimitMax))
    return problem;
  if (plan.expect_every_node == true && !system_kind(plan).takes_extra_requests)
    return PlanProblem{"expect.every_node", "cannot be checked with Maelstrom nodes. Remove it"};
  if (plan.expect_served > 1000)
    return PlanProblem{"expect.served", "is above 100%. Write a share such as 95%"};
  if ((plan.expect_drain || plan.expect_served > 0) && !system_kind(plan).has_folder)
    return PlanProblem{plan.expect_drain ? "expect.drain" : "expect.served",
                       "can be checked only with an external system. Add --system, or remove it"};
  for (const std::string& cause : plan.expect_restarts) {
    if (Problem problem = check_name_known("expect.restarts", cause, {kLivenessCause, kMemoryCause}))
      return problem;
  }
  if (has_faults(plan) || plan.expect_faults == 0) return std::nullopt;
  return PlanProblem{"expect.faults",
                     fmt::format("is {}, but the plan has no faults; set it to 0", plan.expect_faults)};
}

}  // namespace

std::optional<PlanProblem> find_problem(const Plan& plan) {
  return first({
      [&] { return check_plan_name(plan.name); },
      [&] { return check_protocol_known(plan.protocol); },
      [&] { return check_range("nodes", plan.nodes, 1, system_kind(plan).nodes_max); },
      [&] { return check_range("time_limit", plan.time_limit, seconds(1), kTimeLimitMax); },
      [&] { return check_load(plan.load); },
      [&] { return check_workload(plan); },
      [&] { return find_problem_of_model(plan); },
      [&] { return check_client(plan.client); },
      [&] { return find_problem_of_policy(plan); },
      [&] { return find_problem_of_roles(plan); },
      [&] { return find_problem_of_rounds(plan); },
      [&] { return check_faults(plan); },
      [&] { return find_problem_of_powers(plan); },
      [&] { return find_problem_of_members(plan); },
      [&] { return find_problem_of_settings(plan); },
      [&] { return find_problem_of_locks(plan); },
      [&] { return check_plants(plan); },
      [&] { return check_sim(plan.sim, plan.time_limit); },
      [&] { return check_expect(plan); },
      [&] { return find_problem_of_limits(plan); },
  });
}

std::optional<PlanProblem> find_problem_of_place(const Plan& plan, const WhyNot& why_not) {
  // The run loop strikes clients itself, in any place.
  const auto obstacle = [&](const FaultRequest& request) {
    return targets_clients(request.target) ? std::nullopt : why_not(request.fault, request.shape);
  };
  for (const ListedFault& listed : listed_faults(plan)) {
    if (!listed.request.messages.kinds.empty())
      return PlanProblem{
          listed.path + ".messages",
          "needs the simulator, which alone tells the kinds of messages apart. Use `ordeal sim`"};
    const FaultRequest& request = listed.request;
    if (const auto why = obstacle(request))
      return PlanProblem{listed.path + ".fault",
                         fmt::format("is {}{}{}, which cannot be done here: {}", request.fault,
                                     request.shape.empty() ? "" : " ", request.shape, *why)};
  }
  for (std::size_t i = 0; i < plan.fault_events.size(); ++i) {
    const FaultEvent& event = plan.fault_events[i];
    const std::string path = fmt::format("faults.events[{}]", i);
    if (!event.trigger || traits(event.trigger->kind).on_real_nodes) continue;
    return PlanProblem{path + ".when",
                       fmt::format("is {}, an event that only the simulator can observe. Use `ordeal sim`",
                                   event.trigger->name())};
  }
  if (!plan.random_faults) return std::nullopt;
  for (const std::string& kind : plan.random_faults->kinds) {
    for (const FaultRequest& request : fitting_requests(*plan.random_faults, kind, plan.nodes)) {
      if (const auto why = obstacle(request))
        return PlanProblem{"faults.random.kinds",
                           fmt::format("has {}, which cannot be done here: {}", kind, *why)};
    }
  }
  return std::nullopt;
}

Status check_plan(const Plan& plan) {
  const auto problem = find_problem(plan);
  if (!problem) return {};
  return Error{ErrorCode::kInvalidArgument, fmt::format("plan: {} {}", problem->path, problem->message)};
}

}  // namespace ordeal
