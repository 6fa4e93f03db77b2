#include "controller/env/k8s/attach/target.h"

#include "controller/env/container/run_owner.h"
#include "controller/env/k8s/api/json.h"
#include "controller/env/k8s/api/pod_spec.h"
#include "controller/env/k8s/api/pods.h"
#include "controller/env/k8s/api/rights.h"
#include "controller/env/k8s/api/workloads.h"
#include "controller/env/k8s/attach/target_pods.h"
#include "controller/env/k8s/job/job.h"
#include "controller/plan/listed_faults.h"
#include "nemesis/faults/traits.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>

namespace ordeal::env::k8s {
namespace {

bool can_hold_data(const json::value& pod, const json::value& mount) {
  const json::array& volumes = list_at(pod, "/spec/volumes");
  const auto* volume = std::ranges::find(volumes, text_at(mount, "/name"),
                                         [](const json::value& each) { return text_at(each, "/name"); });
  if (volume == volumes.end()) return false;
  for (const char* kind : {"/configMap", "/secret", "/projected", "/downwardAPI"}) {
    if (part_at(*volume, kind).is_object()) return false;
  }
  return !flag_at(mount, "/readOnly");
}

/// `container` is of the pod's spec.
void add_limits(Target& target, const json::value& pod, const json::value& container) {
  const std::string name = text_at(pod, "/metadata/name");
  for (const std::string field : {"shareProcessNamespace", "hostPID"}) {
    if (flag_at(pod, "/spec/" + field))
      target.why_no_process = fmt::format("{} has {}, so process 1 is not the node", name, field);
  }
  if (text_at(pod, "/spec/restartPolicy") == "Never")
    target.why_no_process =
        fmt::format("{} has restartPolicy Never, so a container that ends stays down", name);
  for (const json::value& volume : list_at(pod, "/spec/volumes")) {
    for (const std::string kind : {"emptyDir", "ephemeral", "hostPath"}) {
      if (!part_at(volume, "/" + kind).is_object()) continue;
      target.holds_data = true;
      target.why_no_deletion = fmt::format(
          "{} keeps data in the pod or on its host ({} {}), and deleting the pod would lose that data", name,
          kind, text_at(volume, "/name"));
    }
  }
  const json::array& mounts = list_at(container, "/volumeMounts");
  if (std::none_of(mounts.begin(), mounts.end(),
                   [&](const json::value& mount) { return can_hold_data(pod, mount); }))
    target.forgets = true;
  const json::value& probe = part_at(container, "/livenessProbe");
  if (!probe.is_object()) return;
  // At worst the first probe that fails begins with the pause.
  const Duration silence =
      seconds(number_at(probe, "/periodSeconds") * (number_at(probe, "/failureThreshold") - 1) +
              number_at(probe, "/timeoutSeconds"));
  target.silence_max = std::min(silence, target.silence_max.value_or(silence));
}

Status add_container(Target& target, const json::value& pod, const Pod& state, const std::string& called) {
  const json::value& container = find_container(pod, called);
  if (container.is_null()) {
    std::vector<std::string> names;
    for (const json::value& other : list_at(pod, "/spec/containers"))
      names.push_back(text_at(other, "/name"));
    return invalid_argument(fmt::format(
        "{} has no container '{}'. Its containers are {}{}", state.name, called, fmt::join(names, ", "),
        target.pods.empty() ? "" : ". Leave out the container, so that each pod uses its default one"));
  }
  if (!state.runs(called))
    return invalid_argument(state.hindrance(called) + ". All nodes must be up before a run starts");
  add_limits(target, pod, container);
  return {};
}

FaultSupport::Kind support_of_deletion(const Target& target) {
  if (!target.why_no_replacement.empty())
    return {false, "Ordeal does not delete these pods, because " + target.why_no_replacement, {}};
  std::string detail = "the pod is DELETED, and the node continues in its replacement";
  if (target.holds_data || target.forgets) detail += ". Data outside persistent volumes is ERASED";
  if (target.ordered)
    detail += ". With podManagementPolicy OrderedReady, a pod returns only when those before it are ready";
  return {true, detail, {}};
}

void add_changes(const Target& target, FaultSupport& support) {
  const auto add = [&](const char* kind, const std::map<WorkloadName, std::string>& spared,
                       std::string detail) {
    const bool spares_all = !spared.empty() && spared.size() == target.workloads.size();
    if (spares_all) detail.clear();
    for (const auto& [workload, why] : spared)
      detail += (detail.empty() ? "" : ". ") + left_alone(workload, why);
    support.kinds[kind] = {!spares_all && target.why_no_change.empty(),
                           target.why_no_change.empty() ? detail : target.why_no_change,
                           {}};
  };
  const std::string loss =
      target.holds_data || target.forgets ? ". Data outside persistent volumes is ERASED" : "";
  add("rollout", target.why_no_rollout,
      "all pods of the workload are REPLACED, and that is not undone" + loss);
  add("evict", {}, "the pod is DELETED as soon as its PodDisruptionBudget allows" + loss);
  add("scale", target.why_no_scale, "the replicas are restored at the heal, but pods may be REPLACED" + loss);
  support.kinds["upgrade"].detail = "it works only in a copy, because it could not be undone";
  support.places = Status();
}

void add_traced_faults(const Target& target, FaultSupport& support) {
  const auto add = [&](const char* kind, const char* detail, std::vector<std::string> shapes) {
    support.kinds[kind] = {true, detail, std::move(shapes), /*is_only_by_name=*/true};
  };
  add("cpu", "", {});
  add("clock",
      "an attached pod has only the shapes jump-forward, jump-back and strobe, which leave WRONG TIMESTAMPS "
      "in its data",
      {"jump-forward", "jump-back", "strobe"});
  add("disk", "an attached pod has only the shape slow, because the others could damage its data", {"slow"});
  if (!target.may_open_memory)
    support.kinds["clock"] =
        support.kinds["disk"] = {false, "a policy of the cluster refuses an agent with DAC_OVERRIDE", {}};
}

/// Whether the plan has a fault that this target lacks, although one without limits would have it.
bool needs_more_than(const Target& limited, Plan plan) {
  const FaultSupport all = support_of(Target());
  const FaultSupport fewer = support_of(limited);
  all.leave_out_impossible(plan);
  return std::ranges::any_of(possible_faults(plan), [&](const FaultRequest& request) {
    return all.check(request.fault, request.shape).ok() && !fewer.check(request.fault, request.shape).ok();
  });
}

}  // namespace

Result<StatefulSet> find_idle_stateful_set(Api& api, const std::string& name) {
  if (Status good = check_name("StatefulSet", name); !good.ok()) return good.error();
  const auto set = api.get("statefulsets/" + name);
  if (!set.ok() && set.error().code == ErrorCode::kNotFound)
    return Error{ErrorCode::kNotFound, fmt::format("namespace {} has no StatefulSet {}. Find it with "
                                                   "`kubectl get statefulsets -A`, and set --namespace",
                                                   api.access().name_space, name)};
  if (!set.ok()) return set.error();
  if (text_at(*set, "/metadata/labels/app.kubernetes.io~1name") != "ordeal")
    return invalid_argument(
        fmt::format("--statefulset {0} was not created from Ordeal's manifests. To test the system that runs "
                    "in it, use --attach statefulset/{0}",
                    name));
  if (number_at(*set, "/spec/replicas") == 0)
    return StatefulSet{selector_of_workload(*set), text_at(*set, "/spec/serviceName"),
                       static_cast<std::uint32_t>(number_at(*set, "/spec/ordinals/start")),
                       !list_at(*set, "/spec/volumeClaimTemplates").empty()};
  return invalid_argument(
      fmt::format("another run is using StatefulSet {0}. If that run was killed, run `kubectl -n {1} scale "
                  "--replicas=0 statefulset {0}`",
                  name, api.access().name_space));
}

std::vector<std::string> pod_names(const std::string& set, std::uint32_t first, std::uint32_t count) {
  std::vector<std::string> names;
  for (std::uint32_t i = 0; i < count; ++i) names.push_back(fmt::format("{}-{}", set, first + i));
  return names;
}

Status add_pod(Target& target, std::string_view pod_json) {
  const json::value pod = read_json(pod_json);
  const std::string name = text_at(pod, "/metadata/name");
  if (flag_at(pod, "/spec/hostNetwork"))
    return invalid_argument(
        fmt::format("{} uses the host's network (hostNetwork), so a partition would affect the whole "
                    "machine. Give it its own network",
                    name));
  const std::string container =
      target.container.empty() ? text_at(default_container(pod), "/name") : target.container;
  const Pod state = parse_pod(pod_json);
  if (Status added = add_container(target, pod, state, container); !added.ok()) return added;
  for (const std::string& more : target.more_containers) {
    if (Status added = add_container(target, pod, state, more); !added.ok()) return added;
  }
  for (const json::value& added : list_at(pod, "/spec/ephemeralContainers")) {
    const std::string agent = text_at(added, "/name");
    if (agent.starts_with("ordeal-") && (state.container(agent).running || state.container(agent).starting()))
      return invalid_argument(fmt::format(
          "{} has the agent of another run, {}. If that run was killed, the agent exits within 2 minutes",
          name, agent));
  }
  target.pods.push_back(name);
  target.containers.push_back(container);
  target.replicas.push_back(replica_of_pod(pod, target.replicas));
  target.addresses.push_back(state.ipv4);
  return {};
}

Result<Target> find_target(Api& api, const std::string& what) {
  const auto text = parse_target(what);
  if (!text.ok()) return text.error();
  Target target;
  if (!text->containers.empty()) {
    target.container = text->containers.front();
    target.more_containers.assign(text->containers.begin() + 1, text->containers.end());
  }
  const auto missing = missing_rights(api, {{"pods", {"delete"}}});
  if (!missing.ok()) return missing.error();
  if (!missing->empty())
    target.why_no_replacement = target.why_no_deletion =
        name_of_this_job().empty() ? "you lack the RBAC permission to delete pods"
                                   : "the Job was not given the permission to delete pods";
  const auto pods = choose_pods(api, *text, target);
  if (!pods.ok()) return pods.error();
  for (const std::string& pod : *pods) {
    if (Status added = add_pod(target, pod); !added.ok()) return added.error();
  }
  return target;
}

std::string why_not_readmitted(Api& api, const Target& target) {
  for (const std::string& name : target.pods) {
    const auto pod = api.get("pods/" + name);
    if (!pod.ok()) continue;
    json::object copy = {{"spec", os::object_at(*pod, "/spec")}};
    copy["spec"].as_object().erase("ephemeralContainers");
    copy["metadata"] =
        json::object{{"generateName", "ordeal-"}, {"labels", os::object_at(*pod, "/metadata/labels")}};
    const auto tried = api.ask({"POST", api.path("pods?dryRun=All"), json::serialize(copy)});
    // A quota that is only full has room again when the old pod has gone.
    const std::size_t at = tried.ok() ? std::string::npos : tried.error().message.find("failed quota");
    if (at != std::string::npos)
      return fmt::format("a quota would refuse their replacements ({})", tried.error().message.substr(at));
  }
  return {};
}

void heed_quota(Api& api, Target& target) {
  if (!target.why_no_replacement.empty()) return;
  if (std::string why = why_not_readmitted(api, target); !why.empty())
    target.why_no_change = target.why_no_deletion = target.why_no_replacement = std::move(why);
}

Rights rights_for_changes() {
  return {{"services", {"list"}},
          {"endpointslices", {"list", "watch"}},
          {"poddisruptionbudgets", {"list"}},
          {"pods/eviction", {"create"}},
          {"deployments", {"patch"}},
          {"statefulsets", {"patch"}},
          {"horizontalpodautoscalers", {"list"}}};
}

void heed_changes(Api& api, Target& target) {
  const auto missing = missing_rights(api, rights_for_changes());
  if (!missing.ok() || !missing->empty()) {
    target.why_no_change =
        !missing.ok() ? missing.error().message
                      : fmt::format("you may not {}, which the role admin allows", fmt::join(*missing, ", "));
    return;
  }
  const auto answer = api.ask({"GET", api.path("horizontalpodautoscalers")});
  for (const WorkloadName& workload : target.workloads) {
    if (!answer.ok()) target.why_no_scale[workload] = answer.error().message;
  }
  const json::value scalers = read_json(answer.ok() ? *answer : "");
  for (const json::value& scaler : list_at(scalers, "/items")) {
    const WorkloadName scaled{text_at(scaler, "/spec/scaleTargetRef/kind"),
                              text_at(scaler, "/spec/scaleTargetRef/name")};
    if (std::ranges::count(target.workloads, scaled) > 0)
      target.why_no_scale[scaled] =
          fmt::format("the autoscaler {} sets its replicas", text_at(scaler, "/metadata/name"));
  }
}

Status heed_policy(Api& api, Target& target, const std::string& image) {
  const std::string name = docker::draw_run_name();
  for (std::size_t i = 0; i < target.pods.size(); ++i) {
    const std::string& pod = target.pods[i];
    const auto try_agent = [&](bool traces, bool duplicates, bool opens_memory = false) {
      const std::string patch = ephemeral_patch({name,
                                                 name,
                                                 image,
                                                 {"ordeal-agent"},
                                                 traces ? target.containers.at(i) : "",
                                                 "",
                                                 duplicates,
                                                 opens_memory});
      return api.ask({"PATCH", api.path("pods/" + pod + "/ephemeralcontainers?dryRun=All"), patch});
    };
    const bool traces = target.why_no_process.empty();
    if (try_agent(traces, target.may_duplicate, target.may_open_memory).ok()) continue;
    if (const auto least = try_agent(false, false); !least.ok())
      return explain_policy(least.error(), api.access().name_space);
    if (traces && !try_agent(true, false).ok())
      target.why_no_process =
          "a policy of the cluster refuses an agent with SYS_PTRACE. Choose other faults, as in --nemesis "
          "partition,packets";
    target.may_duplicate = target.may_duplicate && try_agent(false, true).ok();
    target.may_open_memory = target.may_open_memory && try_agent(false, false, true).ok();
  }
  return {};
}

FaultSupport support_of(const Target& target) {
  FaultSupport support;
  for (const char* kind : {"partition", "packets"}) support.kinds[kind].available = true;
  if (!target.may_duplicate) {
    FaultSupport::Kind& packets = support.kinds["packets"];
    packets.detail = "a policy of the cluster refuses NET_RAW, which the shape duplicate needs";
    for (const ShapeTraits& shape : fault_traits("packets").shapes) {
      if (shape.name != "duplicate") packets.shapes.emplace_back(shape.name);
    }
  }
  for (const char* kind : {"dependency", "reject"}) support.kinds[kind].available = true;
  for (const char* kind : {"request", "dns"})
    support.kinds[kind] = {
        target.may_duplicate, target.may_duplicate ? "" : "a policy of the cluster refuses NET_RAW", {}};
  for (const char* kind : {"flip", "damage", "power"})
    support.kinds[kind].detail = "it only works on nodes that Ordeal started (--env k8s)";
  const std::string back_off =
      target.why_no_deletion.empty()
          ? "If the container has restarted before, Kubernetes would delay it, so its pod is DELETED and "
            "recreated with the same volumes. A shutdown always DELETES the pod"
          : "The second restart takes 10 s, the third 20 s, and later ones take too long for a verdict, so "
            "random faults spare a container that has restarted in the last 10 minutes. "
            "Ordeal does not replace the pods instead, because " +
                target.why_no_deletion;
  support.kinds["kill"] = {true, "Kubernetes restarts the container immediately. " + back_off, {}};
  if (target.forgets)
    support.kinds["kill"].detail +=
        ". The container has no volume to write to, so a kill ERASES THE NODE'S DATA";
  support.kinds["delete-pod"] = support_of_deletion(target);
  add_changes(target, support);
  support.kinds["pause"] = {
      true,
      target.silence_max
          ? fmt::format("must be shorter than {} because of the liveness probe", to_text(*target.silence_max))
          : "",
      {}};
  add_traced_faults(target, support);
  if (target.why_no_process.empty()) return support;
  for (const char* kind : {"kill", "pause", "clock", "disk", "cpu"})
    support.kinds[kind] = {false, target.why_no_process, {}};
  return support;
}

Status check_pauses(const Target& target, const Plan& plan) {
  const auto pauses = [](const std::string& name) {
    return fault_traits(name).shape("").effect == FaultEffect::kPauses;
  };
  Duration longest;
  if (const auto& random = plan.random_faults; random && std::ranges::any_of(random->kinds, pauses))
    longest = random->duration_max;
  for (const FaultEvent& event : plan.fault_events) {
    if (pauses(event.request.fault)) longest = std::max(longest, event.length);
  }
  for (const FaultRequest& standing : plan.standing_faults) {
    if (pauses(standing.fault)) longest = std::max(longest, plan.time_limit);
  }
  if (!target.silence_max || longest < *target.silence_max) return {};
  return invalid_argument(
      fmt::format("Kubernetes restarts {} when it does not respond for about {} (livenessProbe), but the "
                  "plan pauses it for {}. Use shorter pauses, or leave them out (--nemesis partition,kill)",
                  target.pods.front(), to_text(*target.silence_max), to_text(longest)));
}

bool needs_agents(const Plan& plan) {
  std::vector<std::string> kinds =
      plan.random_faults ? plan.random_faults->kinds : std::vector<std::string>();
  for (const ListedFault& listed : listed_faults(plan)) kinds.push_back(listed.request.fault);
  return kinds.empty() || !std::ranges::all_of(kinds, [](const std::string& kind) {
           return fault_traits(kind).is_only_for_pods();
         });
}

bool lists_kills(const Plan& plan) {
  return std::ranges::any_of(listed_faults(plan), [](const ListedFault& listed) {
    return fault_traits(listed.request.fault).kind == FaultKind::kKill;
  });
}

bool strikes_processes(const Plan& plan) {
  Target out_of_reach;
  out_of_reach.why_no_process = "not traced";
  return support_of(out_of_reach).find_problem(plan).has_value() || needs_more_than(out_of_reach, plan);
}

bool opens_memory(const Plan& plan) {
  Target closed;
  closed.may_open_memory = false;
  return needs_more_than(closed, plan);
}

bool duplicates_packets(const Plan& plan) {
  const auto forges = [](const std::string& name, bool duplicates) {
    const FaultKind kind = fault_traits(name).kind;
    return (kind == FaultKind::kPackets && duplicates) || kind == FaultKind::kRequest ||
           kind == FaultKind::kDns;
  };
  if (plan.random_faults && std::ranges::any_of(plan.random_faults->kinds,
                                                [&](const std::string& kind) { return forges(kind, true); }))
    return true;
  return std::ranges::any_of(listed_faults(plan), [&](const ListedFault& listed) {
    return forges(listed.request.fault, listed.request.is(FaultShape::kPacketsDuplicate));
  });
}

}  // namespace ordeal::env::k8s
