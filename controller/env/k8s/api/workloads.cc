#include "controller/env/k8s/api/workloads.h"

#include "common/user_text.h"
#include "controller/env/container/run_owner.h"
#include "controller/env/k8s/api/json.h"
#include "controller/env/k8s/api/pod_spec.h"
#include "controller/env/k8s/preflight/network_policy.h"
#include "os/percent.h"

#include <fmt/chrono.h>
#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>

namespace ordeal::env::k8s {
namespace {

constexpr const char* kScaleNote = "ordeal.scaled";

json::value scale_note_of(const json::value& object) {
  return read_json(text_at(object, fmt::format("/metadata/annotations/{}", kScaleNote)));
}

}  // namespace

std::string resource_of(const WorkloadName& workload) {
  if (workload.kind != "Deployment" && workload.kind != "StatefulSet") return {};
  return fmt::format("{}s/{}", ascii_lower(workload.kind), os::percent_encode(workload.name));
}

std::string left_alone(const WorkloadName& workload, const std::string& why) {
  return fmt::format("{} {} is left alone, because {}", workload.kind, workload.name, why);
}

WorkloadState read_workload(const json::value& object) {
  const auto status = [&](const char* name) { return number_at(object, fmt::format("/status/{}", name)); };
  const bool is_deployment = text_at(object, "/kind") == "Deployment";
  const bool on_delete = text_at(object, "/spec/updateStrategy/type") == "OnDelete";
  WorkloadState state;
  state.replicas = number_at(object, "/spec/replicas");
  const std::int64_t spared = number_at(object, "/spec/updateStrategy/rollingUpdate/partition");
  state.is_updated = status("observedGeneration") >= number_at(object, "/metadata/generation") &&
                     (on_delete || status("updatedReplicas") + spared >= status("replicas"));
  state.is_settled = state.is_updated && status("replicas") == state.replicas &&
                     status("availableReplicas") == state.replicas;
  state.is_rolling = is_deployment && text_at(object, "/spec/strategy/type") != "Recreate";
  const json::value& container = default_container(part_at(object, "/spec/template"));
  state.has_pre_stop = part_at(container, "/lifecycle/preStop").is_object();
  state.has_readiness = part_at(container, "/readinessProbe").is_object();
  state.is_scaled = scale_note_of(object).is_object();
  if (flag_at(object, "/spec/paused")) state.why_no_rollout = "it is paused";
  if (on_delete) state.why_no_rollout = "its updateStrategy is OnDelete";
  if (spared > 0 && spared >= state.replicas) state.why_no_rollout = "its partition spares all pods";
  return state;
}

std::string restart_patch(WallTime now) {
  const std::time_t second = now.ns() / seconds(1).ns();
  // With a fraction, so that two restarts in one second differ.
  return fmt::format(
      R"({{"spec":{{"template":{{"metadata":{{"annotations":{{"kubectl.kubernetes.io/restartedAt":"{:%Y-%m-%dT%H:%M:%S}.{:03}Z"}}}}}}}}}})",
      fmt::gmtime(second), now.ns() / milliseconds(1).ns() % 1000);
}

std::string scale_patch(std::int64_t from, std::int64_t to) {
  const json::object note = {{"from", from}, {"to", to}, {"controller", docker::controller_name()}};
  json::object patch;
  patch["metadata"].emplace_object()["annotations"].emplace_object()[kScaleNote] = json::serialize(note);
  patch["spec"].emplace_object()["replicas"] = to;
  return json::serialize(patch);
}

std::optional<std::string> unscale_patch(const json::value& object) {
  const json::value note = scale_note_of(object);
  if (!note.is_object()) return std::nullopt;
  const std::string removal =
      fmt::format(R"({{"op":"remove","path":"/metadata/annotations/{}"}})", kScaleNote);
  if (number_at(object, "/spec/replicas") != number_at(note, "/to")) return "[" + removal + "]";
  return fmt::format(R"([{{"op":"test","path":"/spec/replicas","value":{}}},)"
                     R"({{"op":"replace","path":"/spec/replicas","value":{}}},{}])",
                     number_at(note, "/to"), number_at(note, "/from"), removal);
}

Result<bool> restore_replicas(Api& api, const WorkloadName& workload, const std::string& controller) {
  if (workload.kind != "Deployment") return false;
  const auto object = api.get(resource_of(workload));
  if (!object.ok()) return object.error();
  const std::optional<std::string> patch = unscale_patch(*object);
  const std::string owner = text_at(scale_note_of(*object), "/controller");
  // A run on another machine, or in a Job, may be alive. It then finds nothing left to undo.
  if (!patch || (controller.empty() ? docker::life_of(owner) == docker::Life::kAlive : owner != controller))
    return false;
  const auto undone = api.ask({"PATCH", api.path(resource_of(workload)), *patch});
  return undone.ok() ? Result<bool>(true) : undone.error();
}

std::vector<std::string> restore_own_replicas(Api& api, const std::vector<WorkloadName>& workloads,
                                              const std::string& controller) {
  std::vector<std::string> left;
  for (const WorkloadName& workload : workloads) {
    if (const Result<bool> undone = restore_replicas(api, workload, controller); !undone.ok())
      left.push_back(fmt::format("Deployment {} may still be scaled, which the next run undoes: {}",
                                 workload.name, undone.error().message));
  }
  return left;
}

std::vector<json::value> budgets_of(const json::value& budgets, const Pod& pod) {
  std::vector<json::value> own;
  for (const json::value& budget : list_at(budgets, "/items")) {
    const json::value& selector = part_at(budget, "/spec/selector");
    if (!selector.is_null() && selector_takes(selector, pod.labels)) own.push_back(budget);
  }
  return own;
}

std::string why_blocked_for_good(const json::value& budgets, const Pod& pod) {
  std::vector<std::string> names;
  std::string why;
  for (const json::value& budget : budgets_of(budgets, pod)) {
    names.push_back(text_at(budget, "/metadata/name"));
    const std::int64_t healthy = number_at(budget, "/status/currentHealthy");
    if (number_at(budget, "/status/disruptionsAllowed") == 0 && healthy > 0 &&
        healthy >= number_at(budget, "/status/expectedPods") &&
        healthy <= number_at(budget, "/status/desiredHealthy"))
      why = fmt::format("the PodDisruptionBudget {} needs all {} to stay", names.back(),
                        plural(healthy, "pod"));
  }
  if (names.size() < 2) return why;
  return fmt::format("the PodDisruptionBudgets {} all select it, but an eviction works with only one",
                     fmt::join(names, ", "));
}

}  // namespace ordeal::env::k8s
