#include "controller/env/k8s/copy/installer.h"

#include "common/user_text.h"
#include "controller/env/k8s/api/pod_spec.h"
#include "controller/env/k8s/objects/obstacles.h"
#include "controller/env/namespaces.h"
#include "os/percent.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <cstdlib>
#include <tuple>

namespace ordeal::env::k8s {
namespace {

constexpr Duration kInstallLookAgain = milliseconds(300);
constexpr auto kInstallOrder = std::to_array<std::string_view>(
    {"PodDisruptionBudget", "ServiceAccount", "Secret", "ConfigMap", "PersistentVolumeClaim", "Role",
     "RoleBinding", "Service", "Deployment", "StatefulSet", "Job"});

std::string collection_of(const json::value& object) {
  return ascii_lower(text_at(object, "/kind")) + "s";
}

std::string resource_named(const json::value& object, const std::string& name) {
  return collection_of(object) + "/" + os::percent_encode(name);
}

std::string hook_setting(const json::value& object, std::string_view name) {
  return text_at(object, fmt::format("/metadata/annotations/helm.sh~1hook-{}", name));
}

bool differs_in_pods(const json::value& old, const json::value& object) {
  const auto differs = [&](const char* part) { return part_at(old, part) != part_at(object, part); };
  return differs("/spec/template") || differs("/spec/replicas");
}

bool has_failed_container(const json::value& pods) {
  return std::ranges::any_of(list_at(pods, "/items"), [](const json::value& object) {
    return std::ranges::any_of(parse_pod(json::serialize(object)).containers, [](const auto& container) {
      return !container.second.is_sidecar && !container.second.ended_id.empty() &&
             container.second.exit_code != 0;
    });
  });
}

/// A hook that runs before the Services exist gets no aliases.
void add_host_aliases(json::value& workload, const std::map<std::string, json::value>& services) {
  const json::object wanted = os::object_at(workload, fmt::format("/{}", kStandInServices));
  workload.as_object().erase(kStandInServices);
  for (const auto& host : wanted) {
    const auto service = services.find(text_at(host.value(), ""));
    if (service == services.end()) continue;
    json::value& aliases = workload.at_pointer("/spec/template/spec").as_object()["hostAliases"];
    if (!aliases.is_array()) aliases.emplace_array();
    aliases.as_array().push_back(json::object{{"ip", text_at(service->second, "/spec/clusterIP")},
                                              {"hostnames", json::array{host.key()}}});
  }
}

}  // namespace

std::vector<json::value> objects_at(std::vector<json::value> objects, std::string_view event) {
  std::erase_if(objects, [&](const json::value& object) {
    return event.empty() ? !helm_hooks(object).empty() : helm_hooks(object).find(event) == std::string::npos;
  });
  const auto rank = [&](const json::value& object) {
    const auto kind = std::ranges::find(kInstallOrder, text_at(object, "/kind")) - kInstallOrder.begin();
    return std::tuple(std::strtol(hook_setting(object, "weight").c_str(), nullptr, 10),
                      event.empty() ? "" : text_at(object, "/metadata/name"), kind);
  };
  std::ranges::stable_sort(objects, {}, rank);
  return objects;
}

Status check_job(const json::value& job) {
  const std::string name = text_at(job, "/metadata/name");
  for (const json::value& condition : list_at(job, "/status/conditions")) {
    if (text_at(condition, "/status") != "True") continue;
    if (text_at(condition, "/type") == "Complete") return {};
    if (text_at(condition, "/type") == "Failed")
      return invalid_argument(
          fmt::format("the Job {} failed: {}", name, terminal_text(text_at(condition, "/message"))));
  }
  return not_yet(fmt::format("the Job {} has not finished", name));
}

Async<Status> Installer::apply(ApiWaiter& api, std::vector<json::value> objects, std::string verb,
                               UpgradeSteps& steps) {
  is_upgrading_ = verb == "upgrade";
  const std::vector<json::value> before = objects_at(objects, "pre-" + verb);
  steps.ran_hooks = !before.empty();
  Status done = co_await run_hooks(api, before, steps);
  if (!done.ok()) co_return done;
  steps.applied = os::monotonic_now();
  jobs_.clear();
  done = co_await put_ordinary(api, objects_at(objects, ""), steps);
  if (done.ok()) done = co_await run_hooks(api, objects_at(objects, "post-" + verb), steps);
  for (const std::string& job : jobs_) {
    if (done.ok() && verb == "upgrade") done = co_await await_job(api, job, steps);
    steps.ran_jobs = true;
  }
  co_return done;
}

bool Installer::changes(const std::vector<json::value>& objects, const WorkloadName& workload) const {
  const auto old = installed_.find(resource_of(workload));
  return old != installed_.end() && std::ranges::any_of(objects, [&](const json::value& object) {
           return resource_named(object, text_at(object, "/metadata/name")) == old->first &&
                  differs_in_pods(old->second, object);
         });
}

Async<Status> Installer::put_ordinary(ApiWaiter& api, std::vector<json::value> objects, UpgradeSteps& steps) {
  std::map<std::string, json::value> before = std::exchange(installed_, {});
  for (const json::value& object : objects) {
    const WorkloadName called{text_at(object, "/kind"), text_at(object, "/metadata/name")};
    const std::string resource = resource_named(object, called.name);
    const auto found = before.extract(resource);
    json::value old = found ? found.mapped() : json::value();
    if (!old.is_null() && !text_at(old, fmt::format("/metadata/annotations/{}", kExpiresNote)).empty()) {
      const Status gone = co_await remove(api, resource);
      if (!gone.ok()) co_return gone;
      old = nullptr;
    }
    if (!called.name.empty()) installed_[resource] = object;
    if (old == object) continue;
    const bool rolls = differs_in_pods(old, object);
    if (rolls && !resource_of(called).empty()) steps.workloads.insert(called);
    // To replace it would remove the mark of an earlier rollout, and so restart its pods.
    if (!rolls && !resource_of(called).empty() && part_at(old, "/spec") == part_at(object, "/spec")) continue;
    const Result<std::string> name = co_await put(api, object, steps);
    if (!name.ok()) co_return name.error();
    if (called.kind == "Job" && old.is_null()) jobs_.push_back(*name);
    if (called.kind == "Service" && !old.is_null() &&
        part_at(old, "/spec/selector") != part_at(object, "/spec/selector"))
      steps.reselected.push_back(called.name);
  }
  for (const auto& entry : before) {
    if (text_at(entry.second, "/metadata/annotations/helm.sh~1resource-policy") == "keep") continue;
    const Result<std::string> gone =
        co_await api.ask("DELETE", entry.first, R"({"propagationPolicy":"Background"})");
    if (!gone.ok() && gone.error().code != ErrorCode::kNotFound) co_return gone.error();
    if (text_at(entry.second, "/kind") == "Service") services_.erase(text_at(entry.second, "/metadata/name"));
  }
  co_return Status();
}

Async<Result<std::string>> Installer::put(ApiWaiter& api, json::value object, UpgradeSteps& steps) {
  add_host_aliases(object, services_);
  json::object& metadata = object.at("metadata").as_object();
  for (const char* key : {"namespace", "ownerReferences", "resourceVersion", "uid", "finalizers"})
    metadata.erase(key);
  const std::string kind = text_at(object, "/kind");
  const std::string name = text_at(object, "/metadata/name");
  // A chart may still have the version that Kubernetes 1.25 removed.
  if (kind == "PodDisruptionBudget") object.as_object()["apiVersion"] = "policy/v1";
  Result<std::string> made = std::string();
  // Each object of a chart has an apiVersion. Those without one are Ordeal's own.
  const bool is_applied = applies_on_server_ && !name.empty() && !text_at(object, "/apiVersion").empty();
  if (is_applied) {
    // An apply would keep what Ordeal has put into the pods since. So an upgrade only tries it, and replaces.
    const std::string resource = fmt::format("{}{}{}", resource_named(object, name), kServerSideApply,
                                             is_upgrading_ ? "&dryRun=All" : "");
    made = co_await api.ask("PATCH", resource, json::serialize(object));
  }
  // Helm 3 must have installed such a release, and Helm 4 then goes on in the same way.
  if (!made.ok() && !is_upgrading_ &&
      (made.error().code == ErrorCode::kInvalidArgument || made.error().code == ErrorCode::kPermissionDenied))
    applies_on_server_ = false;
  if (!is_applied || !applies_on_server_ || (is_upgrading_ && made.ok()))
    made = co_await create_or_replace(api, object);
  if (!made.ok()) {
    steps.was_rejected = made.error().code == ErrorCode::kInvalidArgument;
    co_return invalid_argument(fmt::format("cannot apply the {} {}: {}", kind, terminal_text(name),
                                           with_advice(made.error().message)));
  }
  const json::value answer = read_json(*made);
  if (kind == "Service") services_[name] = answer;
  co_return text_at(answer, "/metadata/name");
}

Async<Result<std::string>> Installer::create_or_replace(ApiWaiter& api, json::value object) {
  const std::string kind = text_at(object, "/kind");
  const std::string resource = resource_named(object, text_at(object, "/metadata/name"));
  const std::string body = json::serialize(object);
  Result<std::string> made = co_await api.ask("POST", collection_of(object), body);
  if (made.ok() || made.error().code != ErrorCode::kUnavailable) co_return made;
  if (kind == "PodDisruptionBudget") {
    json::object change = {{"op", "replace"}, {"path", "/spec"}};
    change["value"] = part_at(object, "/spec");
    co_return co_await api.ask("PATCH", resource, "[" + json::serialize(change) + "]");
  }
  // The cluster fills in parts of these, which a replacement would have to repeat.
  const bool merges = kind == "PersistentVolumeClaim" || kind == "ServiceAccount" || kind == "Job";
  const char* method = merges ? "PATCH" : "PUT";
  co_return co_await api.ask(method, resource, body);
}

Async<Status> Installer::run_hooks(ApiWaiter& api, std::vector<json::value> hooks, UpgradeSteps& steps) {
  std::vector<std::string> spent;
  Status done;
  for (const json::value& hook : hooks) {
    const std::string policy = hook_setting(hook, "delete-policy");
    const std::string given = text_at(hook, "/metadata/name");
    if (!given.empty() && (policy.empty() || policy.find("before-hook-creation") != std::string::npos))
      done = co_await remove(api, resource_named(hook, given));
    if (!done.ok()) co_return done;
    const Result<std::string> name = co_await put(api, hook, steps);
    if (!name.ok()) co_return name.error();
    if (text_at(hook, "/kind") == "Job") done = co_await await_job(api, *name, steps);
    if (!done.ok()) co_return done;
    if (policy.find("hook-succeeded") != std::string::npos) spent.push_back(resource_named(hook, *name));
  }
  // Only now, because a later hook may use an earlier one.
  for (const std::string& resource : spent) {
    if (done.ok()) done = co_await remove(api, resource);
  }
  co_return done;
}

/// Until it is gone.
Async<Status> Installer::remove(ApiWaiter& api, std::string resource) {
  installed_.erase(resource);
  for (const MonotonicTime end = os::monotonic_now() + hook_limit_; os::monotonic_now() < end;) {
    const Result<std::string> answer =
        co_await api.ask("DELETE", resource, R"({"propagationPolicy":"Background"})");
    if (!answer.ok())
      co_return answer.error().code == ErrorCode::kNotFound ? Status() : Status(answer.error());
    co_await api.pause(kInstallLookAgain);
  }
  co_return not_yet(fmt::format("the hook {} does not go away", resource));
}

Async<Status> Installer::await_job(ApiWaiter& api, std::string name, UpgradeSteps& steps) {
  Status done = not_yet("");
  for (const MonotonicTime end = os::monotonic_now() + hook_limit_;
       !done.ok() && done.error().code == ErrorCode::kUnavailable && os::monotonic_now() < end &&
       interrupts() == 0;) {
    co_await api.pause(kInstallLookAgain);
    const Result<std::string> job = co_await api.ask("GET", "jobs/" + name);
    done = job.ok() ? check_job(read_json(*job)) : not_yet(job.error().message);
  }
  // By default, a Job fails only after it has tried for more than five minutes.
  if (!done.ok() && done.error().code == ErrorCode::kUnavailable && interrupts() == 0) {
    const Result<std::string> pods =
        co_await api.ask("GET", "pods?labelSelector=" + os::percent_encode("job-name=" + name));
    if (pods.ok() && has_failed_container(read_json(*pods)))
      done = invalid_argument(
          fmt::format("the Job {} failed, and has not succeeded within {}", name, to_text(hook_limit_)));
  }
  steps.hook_failed = !done.ok() && done.error().code != ErrorCode::kUnavailable;
  co_return done;
}

}  // namespace ordeal::env::k8s
