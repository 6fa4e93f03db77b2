#include "controller/env/k8s/copy/copy_objects.h"

#include "controller/env/addresses.h"
#include "controller/env/k8s/api/pod_spec.h"
#include "controller/env/k8s/copy/installer.h"
#include "controller/env/k8s/objects/manifests.h"
#include "controller/plan/listed_faults.h"
#include "nemesis/faults/remote_fault.h"
#include "nemesis/faults/traits.h"
#include "os/clocks.h"

#include <fmt/format.h>

#include <algorithm>
#include <set>

namespace ordeal::env::k8s {
namespace {

bool is_job(const json::value& workload) {
  return text_at(workload, "/kind") == "Job";
}

std::string program_of(const json::value& workload) {
  const json::value& container = default_container(part_at(workload, "/spec/template"));
  std::string key;
  for (const char* part : {"/image", "/command", "/args"}) key += json::serialize(part_at(container, part));
  return key;
}

}  // namespace

bool keeps_process_one(const ClusterOptions& options) {
  const Plan* plan = options.plan;
  // After a random round that has failed, the examiner kills and starts all nodes.
  if (plan == nullptr || !has_changes(*plan) || options.lists_file_calls ||
      (plan->random_faults && plan->random_faults->in_rounds))
    return false;
  std::vector<std::string> kinds = plan->random_faults.value_or(RandomFaults()).kinds;
  for (const ListedFault& listed : listed_faults(*plan)) kinds.push_back(listed.request.fault);
  return std::ranges::all_of(kinds, [&](const std::string& name) {
    const FaultKind kind = fault_traits(name).kind;
    return std::ranges::count(plan->system.own_faults, name) == 0 &&
           (fault_traits(name).is_only_for_pods() || kind == FaultKind::kPartition ||
            kind == FaultKind::kPackets || kind == FaultKind::kRequest || kind == FaultKind::kDns);
  });
}

CopyObjects::CopyObjects(const Settings& settings, const ClusterOptions& options,
                         const std::vector<Application>& releases)
    : settings_(settings),
      options_(options),
      supervises_(!keeps_process_one(options)),
      allowed_(releases.front().allowed) {
  for (std::string& host : allowed_) {
    if (host.substr(0, host.find(':')) == kApiServer) host.replace(0, kApiServer.size(), kApiServerHost);
  }
  // The first release comes last, so that its objects replace those of the same name.
  for (auto release = releases.rbegin(); release != releases.rend(); ++release) {
    for (const Component& component : release->components) workloads_.push_back(read_json(component.spec));
    const json::value shared = read_json(release->shared);
    for (const json::value& object : list_at(shared, "")) shared_.push_back(object);
  }
}

std::vector<json::value> CopyObjects::prerequisites() const {
  std::vector<json::value> objects = shared_;
  std::erase_if(objects, [](const json::value& object) {
    const bool is_account =
        text_at(object, "/kind") == "ServiceAccount" && text_at(object, "/metadata/name") == "default";
    return !is_account && !text_at(object, "/type").starts_with("kubernetes.io/docker");
  });
  // The cluster makes it too, but a pod that comes sooner is refused.
  objects.push_back(
      json::parse(R"({"kind": "ServiceAccount", "apiVersion": "v1", "metadata": {"name": "default"}})"));
  return objects;
}

Status CopyObjects::read_entrypoints(Api& api, PodWatch& watch, ObstacleWatch& obstacles, Duration limit) {
  std::map<std::string, const json::value*> unread;
  std::set<std::string> programs;
  for (const json::value& workload : workloads_) {
    if (!supervises_ || is_job(workload) || !programs.insert(program_of(workload)).second) continue;
    const std::string name = fmt::format("ordeal-reader-{}", unread.size() + 1);
    const std::string pod = json::serialize(reader_pod(name, part_at(workload, "/spec/template"), settings_));
    if (const auto made = api.ask({"POST", api.path("pods"), pod}); !made.ok())
      return invalid_argument(
          fmt::format("cannot create the Pod {}: {}", name, with_advice(made.error().message)));
    unread[name] = &workload;
  }
  const auto take = [&](const auto& entry) {
    const auto& [reader, workload] = entry;
    if (!watch.pod(reader).runs(kEntrypointReader)) return false;
    const auto log =
        api.ask({"GET", api.path(fmt::format("pods/{}/log?container={}", reader, kEntrypointReader))});
    const auto entrypoint = parse_entrypoint(part_at(*workload, "/spec/template"), log.ok() ? *log : "");
    if (!entrypoint) return false;
    entrypoints_[program_of(*workload)] = *entrypoint;
    static_cast<void>(api.remove("pods/" + reader).ok());  // Ignored: it goes with the namespace.
    return true;
  };
  MonotonicTime next_look;
  return watch.wait_until(limit, [&]() -> Status {
    if (Status clear = obstacles.look(watch); !clear.ok()) return clear;
    if (os::monotonic_now() >= next_look) {
      std::erase_if(unread, take);
      next_look = os::monotonic_now() + milliseconds(300);
    }
    if (unread.empty()) return {};
    const Pod pod = watch.pod(unread.begin()->first);
    return not_yet(
        fmt::format("cannot read the entrypoint of {}, for which Ordeal traces a pod of its image: {}",
                    text_at(*unread.begin()->second, "/metadata/name"),
                    pod.hindrance(pod.runs(kEntrypointReader) ? "held" : kEntrypointReader)));
  });
}

Result<json::value> CopyObjects::bundle(
    const std::string& token,
    const std::function<std::vector<std::string>(const NodeSite&, bool)>& agent_command) const {
  Bundle bundle;
  bundle.add(kTokenKey, token);
  const std::string ready = fmt::format("{}/ready", kSharedFolder);
  for (const json::value& workload : workloads_) {
    NodeSite site = site_in_workload(workload);
    // A name that no node has. The gate tells the agent the right one.
    site.self = plan_endpoints(options_.nodes + 1, false).back();
    if (!supervises_ || is_job(workload)) site.pid_file.clear();
    Orders agent{agent_command(site, options_.preloads && !is_job(workload)), {}, {site.data}};
    std::ranges::copy(confinement_flags(allowed_), std::back_inserter(agent.command));
    agent.command.insert(agent.command.end(), {"--limit-lookups", "--unnamed", "--ready-file", ready});
    bundle.add_orders(orders_of_workload(workload), agent);
  }
  bundle.add_orders(kCopyInstaller,
                    {.command = {"ordeal", "image", "--copy-to", kCopiedPrograms}, .wait_for = ready});
  bundle.add_orders(kAssertionRelay, {.command = {"ordeal"}, .wait_for = ready + "/never"});
  const auto data = bundle.data();
  if (!data.ok()) return data.error();
  return json::value(json::object{
      {"kind", "Secret"}, {"metadata", json::object{{"name", kCopyBundle}}}, {"data", read_json(*data)}});
}

Result<std::vector<json::value>> CopyObjects::objects_of(const Application& release) const {
  const json::value shared = read_json(release.shared);
  std::vector<json::value> objects(list_at(shared, "").begin(), list_at(shared, "").end());
  for (const Component& component : release.components) {
    json::value& workload = objects.emplace_back(read_json(component.spec));
    const auto entrypoint = entrypoints_.find(program_of(workload));
    const bool is_supervised = supervises_ && !component.is_job;
    if (is_supervised && entrypoint == entrypoints_.end())
      return invalid_argument(fmt::format(
          "the command of {} is another each time that the chart is rendered. Set it in the values",
          component.name));
    json::object pod =
        copy_template(workload, settings_, is_supervised ? &entrypoint->second : nullptr, &options_);
    workload.at("spec").as_object()["template"] = std::move(pod);
    // Ordeal has to see how the Job ends. An upgrade then treats it as one that has gone.
    if (workload.at("spec").as_object().erase("ttlSecondsAfterFinished") == 0) continue;
    json::value& notes = workload.at("metadata").as_object()["annotations"];
    (notes.is_object() ? notes.as_object() : notes.emplace_object())[kExpiresNote] = "true";
  }
  return objects;
}

}  // namespace ordeal::env::k8s
