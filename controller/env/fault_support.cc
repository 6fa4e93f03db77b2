#include "controller/env/fault_support.h"

#include "controller/env/namespaces.h"
#include "controller/env/wire/agent_wire.h"
#include "controller/plan/listed_faults.h"
#include "nemesis/faults/catalog.h"
#include "nemesis/faults/traits.h"
#include "os/json.h"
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

FaultSupport support_of_old_agents() {
  FaultSupport support;
  for (const char* kind : {"partition", "kill", "pause"}) support.kinds[kind].available = true;
  return support;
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
  const auto* disk = std::get_if<DiskFault>(&spec);
  return disk != nullptr && disk->flipped_bit ? "flip" : fault_kind(spec);
}

}  // namespace

Status FaultSupport::check(std::string_view fault, std::string_view shape) const {
  const auto spec = example(fault, shape);
  if (spec && is_asked_of_cluster(*spec)) return {};
  const std::string_view carried_out_as = spec ? agents_kind(*spec) : fault;
  const auto kind = kinds.find(carried_out_as);
  if (kind == kinds.end() || !is_for_real_nodes(fault, shape))
    return unsupported("real nodes cannot be struck with it yet");
  if (!kind->second.available) return unsupported(kind->second.detail);
  const std::vector<std::string>& shapes = kind->second.shapes;
  if (shape.empty() || shapes.empty() || fault != carried_out_as ||
      std::find(shapes.begin(), shapes.end(), shape) != shapes.end())
    return {};
  return unsupported(
      fmt::format("the agents do not know the shape {}, only {}", shape, fmt::join(shapes, ", ")));
}

std::optional<PlanProblem> FaultSupport::find_problem(const Plan& plan) const {
  return find_problem_of_place(
      plan, [&](const std::string& fault, const std::string& shape) -> std::optional<std::string> {
        const Status possible = check(fault, shape);
        return possible.ok() ? std::nullopt : std::optional(possible.error().message);
      });
}

Result<FaultSupport> parse_fault_support(std::string_view body) {
  boost::system::error_code error;
  const boost::json::value root = boost::json::parse({body.data(), body.size()}, error);
  if (error || !root.is_object() || !root.get_object().contains("capabilities"))
    return Error{ErrorCode::kInvalidArgument, "no capabilities as in docs/formats/agent-api.md"};
  const auto* faults = root.get_object().if_contains("faults");
  if (faults == nullptr || !faults->is_object()) return support_of_old_agents();
  FaultSupport support;
  for (const auto& kind : faults->get_object()) {
    if (kind.value().is_object()) support.kinds[std::string(kind.key())] = read_kind(kind.value());
  }
  return support;
}

Result<FaultSupport> ask_agent_program(const std::string& programs) {
  // Without namespaces the agent can try nothing, and its answer would hide the reason.
  if (Status possible = try_private_namespaces(); !possible.ok()) return possible.error();
  const std::string agent = programs + "/ordeal-agent";
  if (::access(agent.c_str(), X_OK) != 0)
    return Error{
        ErrorCode::kNotFound,
        fmt::format("cannot run {}: {}; build it (target ordeal-agent) or name the folder of the programs",
                    agent, std::strerror(errno))};
  const auto output = os::run_command({agent, "--capabilities"});
  if (!output.ok()) return output.error();
  if (output->exit_code != 0)
    return Error{ErrorCode::kInternal,
                 fmt::format("{} --capabilities ended with {}: {}", agent, output->exit_code, output->text)};
  return parse_fault_support(output->text);
}

bool strikes_programs(const Plan& plan) {
  const auto strikes = [](std::string_view fault) { return fault_traits(fault).needs_shim; };
  const std::vector<ListedFault> events = listed_faults(plan);
  if (std::any_of(events.begin(), events.end(),
                  [&](const auto& event) { return strikes(event.request.fault); }))
    return true;
  return plan.random_faults &&
         std::any_of(plan.random_faults->kinds.begin(), plan.random_faults->kinds.end(), strikes);
}

bool is_for_real_nodes(std::string_view fault, std::string_view shape) {
  const ShapeTraits* found = fault_traits(fault).find_shape(shape);
  return found != nullptr && found->is_for_real_nodes();
}

}  // namespace ordeal::env
