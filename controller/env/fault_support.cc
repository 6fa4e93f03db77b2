#include "controller/env/fault_support.h"

#include "controller/env/namespaces.h"
#include "controller/env/wire/agent_wire.h"
#include "controller/plan/listed_faults.h"
#include "controller/plan/system_kind.h"
#include "nemesis/faults/catalog.h"
#include "nemesis/faults/disk.h"
#include "nemesis/faults/remote_fault.h"
#include "nemesis/faults/traits.h"
#include "nemesis/shim/linkage.h"
#include "os/file_call_filter.h"
#include "os/json.h"
#include "os/loop_disk.h"
#include "os/process.h"

#include <fmt/format.h>
#include <fmt/ranges.h>
#include <boost/json.hpp>

#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <cstring>

namespace ordeal::env {
namespace {

Error unsupported(std::string why) {
  return {ErrorCode::kUnsupported, std::move(why)};
}

FaultSupport::Kind read_kind(const boost::json::value& object) {
  FaultSupport::Kind kind;
  kind.available = os::flag_at(object, "/available");
  kind.detail = os::text_at(object, "/detail");
  for (const auto& shape : os::list_at(object, "/shapes")) {
    if (shape.is_string()) kind.shapes.emplace_back(shape.get_string());
  }
  return kind;
}

/// Something that the fault may come down to.
std::optional<FaultSpec> example(std::string_view fault, std::string_view shape) {
  const Fault* policy = find_fault(fault);
  if (policy == nullptr) return std::nullopt;
  const ClusterView cluster{{NodeId(1), NodeId(2), NodeId(3), NodeId(4), NodeId(5)}, NodeId(1), {}};
  if (shape.empty() && !policy->shapes().empty()) shape = policy->shapes().front();
  Rng rng(1);
  auto spec = policy->choose({std::string(fault), std::string(shape), ""}, cluster, rng);
  if (!spec.ok()) return std::nullopt;
  return *std::move(spec);
}

/// What the agents call it.
std::string_view agents_kind(const FaultSpec& spec) {
  const DiskFault* damage = as_damage(spec);
  return damage == nullptr ? fault_kind(spec) : damage->flipped_bit ? "flip" : "damage";
}

template <class Fits>
bool has_fault_that(const Plan& plan, Fits fits) {
  const auto is_such = [&](std::string_view fault) { return fits(fault_traits(fault)); };
  if (std::ranges::any_of(listed_faults(plan),
                          [&](const auto& event) { return is_such(event.request.fault); }))
    return true;
  return plan.random_faults && std::ranges::any_of(plan.random_faults->kinds, is_such);
}

Result<FaultSupport> ask_own_agent(const std::string& programs, bool is_guest) {
  const std::string agent = programs + "/ordeal-agent";
  if (::access(agent.c_str(), X_OK) != 0)
    return Error{ErrorCode::kNotFound, fmt::format("cannot run {}: {}. Build the target ordeal-agent, or "
                                                   "specify the directory that contains Ordeal's programs",
                                                   agent, std::strerror(errno))};
  std::vector<std::string> command = {agent, "--capabilities", "--own-network"};
  if (is_guest) command.emplace_back("--guest");
  const auto output = os::run_command(command);
  if (!output.ok()) return output.error();
  if (output->exit_code != 0)
    return Error{ErrorCode::kInternal,
                 fmt::format("{} --capabilities ended with {}: {}", agent, output->exit_code, output->text)};
  auto support = parse_fault_support(output->text);
  if (!support.ok()) return support;
  // The agent cannot know that it will get a disk of its own.
  if (is_guest || os::check_loop_disks().ok()) support->traced.erase("power");
  const boost::json::value netem = os::part_at(os::read_json(output->text), "/capabilities/netem");
  support->netem =
      os::flag_at(netem, "/available")
          ? Status()
          : unsupported(fmt::format("it needs {}. Use --env vm", os::text_at(netem, "/install")));
  return support;
}

}  // namespace

std::map<std::string, FaultSupport::Kind> FaultSupport::kinds_for_users() const {
  // What the agents carry out as a kind of its own, and how a plan asks for it.
  static const std::map<std::string, std::pair<std::string, std::string>> kParts = {
      {"flip", {"disk", "the shape flip-bit"}},
      {"damage", {"disk", "the shapes truncate, restore and delete"}},
      {"dependency", {"partition", "`to`"}},
      {"reject", {"partition", "`reject`"}},
      {"requests", {"gray", "the shape flaky-requests"}}};
  std::map<std::string, Kind> named;
  for (const FaultTraits& fault : fault_table()) {
    const std::string name(fault.name);
    const auto is_possible = [&](const ShapeTraits& shape) { return check(name, shape.name).ok(); };
    if (const auto kind = kinds.find(name); kind != kinds.end()) {
      named[name] = kind->second;
    } else if (fault.needs == FaultNeeds::kNothing && std::ranges::any_of(fault.shapes, is_possible)) {
      named[name].available = true;
    }
  }
  for (const auto& [name, part] : kParts) {
    const auto own = kinds.find(name);
    const auto whole = named.find(part.first);
    if (own == kinds.end() || own->second.available || whole == named.end() || !whole->second.available)
      continue;
    // Its own detail already says that it has only one shape.
    if (whole->second.shapes.size() == 1) continue;
    std::string& detail = whole->second.detail;
    detail += fmt::format("{}not with {}: {}", detail.empty() ? "" : "; ", part.second, own->second.detail);
  }
  return named;
}

void FaultSupport::leave_to_platform() {
  for (const FaultTraits& fault : fault_table()) {
    if (fault.is_only_for_pods()) kinds[std::string(fault.name)].available = true;
  }
  places = Status();
}

void FaultSupport::limit_to_traced(std::string_view program) {
  for (const auto& [name, limited] : traced) {
    const auto found = kinds.find(name);
    if (found == kinds.end() || !found->second.available) continue;
    Kind& kind = found->second;
    if (limited.available && limited.shapes == kind.shapes) continue;
    kind = limited;
    kind.detail = limited.available
                      ? fmt::format("{} is statically linked or written in Go, so it supports only {}",
                                    program, fmt::join(limited.shapes, ", "))
                      : fmt::format("{} is statically linked or written in Go: {}", program, limited.detail);
  }
}

void FaultSupport::limit_to_programs(const std::vector<std::string>& programs) {
  for (const std::string& program : programs) {
    const auto path = program.find('/') == std::string::npos ? os::find_program(program) : program;
    if (path && shim::bypasses_c_library(*path)) return limit_to_traced(program);
  }
}

void FaultSupport::leave_out_impossible(Plan& plan) const {
  if (!plan.random_faults) return;
  const bool can_listen = file_calls.ok() && os::variable(os::kFileCallsVariable) != "off";
  leave_out_shapes(*plan.random_faults, plan.nodes, [&](const FaultRequest& request) {
    const auto spec = example(request.fault, request.shape);
    const auto kind = spec ? kinds.find(agents_kind(*spec)) : kinds.end();
    const bool is_named =
        kind == kinds.end() || !kind->second.is_only_by_name || kind->first == request.fault;
    return is_named && check(request.fault, request.shape).ok() && (can_listen || !needs_file_calls(request));
  });
}

Status FaultSupport::check(std::string_view fault, std::string_view shape) const {
  const auto spec = example(fault, shape);
  if (spec && is_asked_of_cluster(*spec)) return {};
  const std::string_view carried_out_as = spec ? agents_kind(*spec) : fault;
  const auto kind = kinds.find(carried_out_as);
  if (kind == kinds.end() && fault_traits(fault).is_only_for_pods())
    return unsupported(
        "it works only on attached pods, as with --attach deployment/NAME, and in the copy of a chart");
  if (!is_for_real_nodes(fault, shape)) return unsupported("it is not supported on real nodes");
  if (kind == kinds.end()) return unsupported("this environment does not have it");
  if (!kind->second.available) return unsupported(kind->second.detail);
  const std::vector<std::string>& shapes = kind->second.shapes;
  if (shape.empty() || shapes.empty() || fault != carried_out_as ||
      std::find(shapes.begin(), shapes.end(), shape) != shapes.end())
    return {};
  if (!kind->second.detail.empty()) return unsupported(kind->second.detail);
  return unsupported(
      fmt::format("the agents do not support the shape {}. They support {}", shape, fmt::join(shapes, ", ")));
}

std::optional<PlanProblem> FaultSupport::find_problem(const Plan& plan) const {
  if (const auto event = find_file_call_event(plan); event && !file_calls.ok()) {
    return PlanProblem{
        fmt::format("faults.events[{}].when", *event),
        fmt::format("is {}, which cannot be done here: {}",
                    traits(plan.fault_events[*event].trigger->kind).name, file_calls.error().message)};
  }
  if (const auto fault = find_file_call_fault(plan); fault && !file_calls.ok()) {
    return PlanProblem{
        fault->path + ".fault",
        fmt::format("is {} {}, which cannot be done here, because Ordeal cannot follow file calls: {}",
                    fault->request.fault, fault->request.shape, file_calls.error().message)};
  }
  if (plan.packets_by_tc && !netem.ok())
    return PlanProblem{"faults.packets", fmt::format("is tc, but {}", netem.error().message)};
  for (const auto& [path, target] : place_targets(plan)) {
    if (!places.ok()) return PlanProblem{path, fmt::format("is {}, but {}", target, places.error().message)};
  }
  for (const auto& [path, request] : listed_faults(plan)) {
    const bool is_remote = !request.to.empty() || (request.hosts && !request.hosts->empty());
    if (!is_remote && !request.reject) continue;
    const auto kind = kinds.find(is_remote ? "dependency" : "reject");
    if (kind != kinds.end() && kind->second.available) continue;
    return PlanProblem{
        path + ".fault",
        fmt::format("is {}, which cannot be done here: {}", kind_and_remote(request),
                    kind != kinds.end() ? kind->second.detail : "this environment does not support it")};
  }
  Plan fitted = plan;
  leave_out_impossible(fitted);
  std::optional<PlanProblem> problem = find_problem_of_place(
      fitted, [&](const std::string& fault, const std::string& shape) -> std::optional<std::string> {
        if (find_fault(fault, shape) == nullptr || is_own_fault(plan, fault)) {
          if (std::ranges::count(plan.system.controller_faults, fault) > 0) {
            if (!confines_controller) return std::nullopt;
            return "with local nodes, nothing outlives Ordeal to run its heal. Remove `where: controller` "
                   "from system.yaml";
          }
          if (runs_commands) return std::nullopt;
          return "faults that system.yaml declares work only with --env local or in the copy of an "
                 "application. With --attach, they need `where: controller`";
        }
        const Status possible = check(fault, shape);
        return possible.ok() ? std::nullopt : std::optional(possible.error().message);
      });
  if (problem) return problem;
  const std::vector<FaultRequest> requests = possible_faults(fitted);
  if (const auto fault = std::ranges::find_if(requests, needs_file_calls);
      fault != requests.end() && !file_calls.ok()) {
    return PlanProblem{
        "faults.random.shapes",
        fmt::format("has {} {}, which cannot be done here, because Ordeal cannot follow file calls: {}",
                    fault->fault, fault->shape, file_calls.error().message)};
  }
  return std::nullopt;
}

Result<FaultSupport> parse_fault_support(std::string_view body) {
  const boost::json::value root = os::read_json(body);
  if (!os::object_at(root, "").contains("capabilities"))
    return invalid_argument("the agent's capabilities do not match docs/internals/agent-api.md");
  FaultSupport support;
  support.build = os::text_at(root, "/build");
  for (const auto& kind : os::object_at(root, "/faults")) {
    if (kind.value().is_object()) support.kinds[std::string(kind.key())] = read_kind(kind.value());
  }
  for (const auto& kind : os::object_at(root, "/traced_faults"))
    support.traced[std::string(kind.key())] = read_kind(kind.value());
  if (const auto& calls = os::part_at(root, "/capabilities/file_calls"); calls.is_object())
    support.file_calls =
        os::flag_at(calls, "/available") ? Status() : unsupported(os::text_at(calls, "/detail"));
  support.is_traced = os::flag_at(root, "/traced");
  return support;
}

Result<FaultSupport> ask_agent_program(const std::string& programs) {
  // Without namespaces the agent can try nothing, and its answer would hide the reason.
  if (Status possible = try_private_namespaces(); !possible.ok()) return possible.error();
  return ask_own_agent(programs, /*is_guest=*/false);
}

Result<FaultSupport> ask_agent_of_guest(const std::string& programs) {
  return ask_own_agent(programs, /*is_guest=*/true);
}

Status refuse_services(const Plan& plan) {
  const auto services = listed_services(plan);
  if (services.empty()) return {};
  return invalid_argument(
      fmt::format("{}.to is a Service, but this environment has none. Name an address or "
                  "a host, as in `to: {}`",
                  services.front().first, services.front().second.name));
}

bool strikes_programs(const Plan& plan) {
  return has_fault_that(plan, [](const FaultTraits& fault) { return fault.needs_shim; });
}

std::string left_out_text(const Plan& plan) {
  if (!plan.random_faults || plan.random_faults->left_out.empty()) return {};
  std::vector<std::string> names;
  for (const auto& [kind, shape] : plan.random_faults->left_out)
    names.push_back(fmt::format("{} {}", kind, shape));
  return fmt::format("random faults leave out {}, which are not available as random faults here",
                     fmt::join(names, ", "));
}

bool may_lose_power(const Plan& plan) {
  return has_fault_that(plan, [](const FaultTraits& fault) { return fault.loses_unsynced; });
}

bool is_for_real_nodes(std::string_view fault, std::string_view shape) {
  const ShapeTraits* found = fault_traits(fault).find_shape(shape);
  return found != nullptr && found->is_for_real_nodes();
}

}  // namespace ordeal::env
