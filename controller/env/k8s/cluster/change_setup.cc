// The part of PlannedChange that surrounds the change itself:
//
//   remove supervisors -> baseline of the Services' load -> THE CHANGE -> last requests -> restore the copy
//
// A program stops in another way as process 1 than under Ordeal's supervisor, which the other faults need.
// So a copy that has both gets the real pods for the time of a change. The verdict does not count what
// these further rollouts lose.

#include "controller/env/k8s/api/json.h"
#include "controller/env/k8s/cluster/change.h"

#include <fmt/format.h>

#include <algorithm>

namespace ordeal::env::k8s {

Async<Status> PlannedChange::replace_pod_spec(WorkloadName workload, json::value spec) {
  json::object step = {{"op", "replace"}, {"path", "/spec/template/spec"}};
  step["value"] = std::move(spec);
  const std::string patch = "[" + json::serialize(step) + "]";
  const Result<std::string> patched = co_await api_.ask("PATCH", resource_of(workload), patch);
  co_return patched.ok() ? Status() : Status(patched.error());
}

Async<Status> PlannedChange::remove_supervisors(std::vector<WorkloadName> workloads) {
  for (const WorkloadName& workload : workloads) {
    const Result<std::string> text = co_await api_.ask("GET", resource_of(workload));
    if (!text.ok()) co_return text.error();
    const json::value object = read_json(*text);
    std::optional<json::value> spec = release_.without_supervisor(workload, object);
    if (!spec || !read_workload(object).why_no_rollout.empty()) continue;
    expect_all(workload);
    const Status replaced = co_await replace_pod_spec(workload, *std::move(spec));
    if (!replaced.ok()) co_return replaced;
    supervised_[workload] = part_at(object, "/spec/template/spec");
    has_begun_ = true;
  }
  if (supervised_.empty()) co_return Status();
  const Status settled = co_await await_workloads();
  // What the old pods have lost must not pass for the baseline.
  if (settled.ok()) co_await api_.pause(ServiceRoutes::kRemovalDelay + seconds(1));
  co_return settled;
}

Async<Nothing> PlannedChange::begin_measuring() {
  constexpr Duration kBaseline = seconds(1);
  constexpr Duration kBaselineMax = seconds(4);
  const ServiceLoad& load = release_.service_load();
  wants_load_ = !deletes_ && load.problem().empty();
  const MonotonicTime from = os::monotonic_now();
  while (wants_load() && os::monotonic_now() < from + (log_.has_served() ? kBaseline : kBaselineMax))
    co_await api_.pause(milliseconds(50));
  if (wants_load_ && !log_.has_served()) {
    const std::vector<ServiceLoss>& losses = log_.facts().losses;
    why_unsent_ = fmt::format("none was served before the change ({})",
                              losses.empty() ? "timeout" : losses.front().error);
    wants_load_ = false;
  }
  log_.begin();
  for (const auto& [name, pod] : release_.current_pods()) {
    if (pod.ready) ready_.insert(pod.uid);
  }
  is_measuring_ = true;
  co_return Nothing();
}

Async<Nothing> PlannedChange::await_services() {
  const ServiceLoad& load = release_.service_load();
  const MonotonicTime since = os::monotonic_now();
  const auto is_asking = [&] { return has_ended() && wants_load() && load.problem().empty(); };
  if (!is_asking()) co_return Nothing();
  const Result<std::string> listed = co_await api_.ask("GET", "services");
  const json::value services = read_json(listed.ok() ? *listed : "");
  const auto is_withdrawn = [&](const auto& silent) {
    return listed.ok() && !load.is_offered(silent.first, services);
  };
  while (is_asking() && !std::ranges::all_of(log_.silent_since(since), is_withdrawn) &&
         os::monotonic_now() < since + load.recovery())
    co_await api_.pause(milliseconds(50));
  if (!is_asking()) co_return Nothing();
  for (const auto& silent : log_.silent_since(since))
    log_.add_silent({load.name_of(silent.first), silent.second, is_withdrawn(silent)});
  co_return Nothing();
}

Async<Nothing> PlannedChange::end_measuring() {
  const MonotonicTime end = os::monotonic_now();
  co_await await_services();
  const ServiceLoad& load = release_.service_load();
  // A request to a pod that has gone may hang until its timeout.
  for (bool waits = std::exchange(wants_load_, false); waits; waits = load.is_draining() && !is_abandoned_)
    co_await api_.pause(milliseconds(100));
  if (why_unsent_.empty()) why_unsent_ = load.problem();
  const Result<std::string> events = co_await api_.ask("GET", "events?fieldSelector=type%3DWarning");
  const json::value warnings = read_json(events.ok() ? *events : "");  // Ignored: they only explain.
  if (has_given_up_) log_.add_late_pods(own_pods(), warnings);
  for (const std::string& service : steps_.reselected)
    log_.add(ChangeFact::kSelector,
             fmt::format("the upgrade changed the selector of the Service {}", service),
             steps_.applied.value_or(end));
  log_.end(warnings);
  is_measuring_ = false;
  co_return Nothing();
}

Async<Status> PlannedChange::restore_copy() {
  if (supervised_.empty() && lowered_.empty()) co_return Status();
  restoring_ = os::monotonic_now();
  for (const auto& entry : supervised_) {
    const Result<std::string> object = co_await api_.ask("GET", resource_of(entry.first));
    if (!object.ok()) co_return object.error();
    // A rollout or an upgrade has brought the supervisor back already.
    const json::value live = read_json(*object);
    if (release_.without_supervisor(entry.first, live)) continue;
    const Status replaced = co_await replace_pod_spec(entry.first, entry.second);
    if (!replaced.ok()) co_return replaced;
  }
  for (const auto& entry : lowered_) {
    const std::string patch = fmt::format(R"({{"spec":{{"replicas":{}}}}})", entry.second);
    const Result<std::string> patched = co_await api_.ask("PATCH", resource_of(entry.first), patch);
    if (!patched.ok()) co_return patched.error();
  }
  if (has_given_up_) co_return Status();
  progressed_ = os::monotonic_now();
  co_return co_await await_workloads();
}

}  // namespace ordeal::env::k8s
