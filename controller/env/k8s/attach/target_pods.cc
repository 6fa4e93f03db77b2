#include "controller/env/k8s/attach/target_pods.h"

#include "common/byte_text.h"
#include "controller/env/addresses.h"
#include "controller/env/k8s/api/json.h"
#include "controller/env/k8s/api/workloads.h"
#include "os/percent.h"

#include <fmt/format.h>

#include <algorithm>
#include <tuple>

namespace ordeal::env::k8s {
namespace {

/// Empty for a kind whose state does not matter to a run.
std::string_view resource_of_kind(std::string_view kind) {
  if (kind == "StatefulSet") return "statefulsets";
  if (kind == "Deployment") return "deployments";
  return kind == "DaemonSet" ? "daemonsets" : "";
}

void forbid_replacement(Target& target, const std::string& why) {
  target.why_no_replacement = target.why_no_deletion = why;
}

/// What the state of a workload means for a run on its pods.
Status judge_workload(const WorkloadName& workload, const json::value& object, Target& target) {
  const auto differ = [&](const char* one, const char* other) {
    return number_at(object, one) != number_at(object, other);
  };
  const auto forbid_update = [&] {
    forbid_replacement(target, target.why_no_change = "they would come back with a pending update");
  };
  if (workload.kind != "Deployment") target.why_no_scale[workload] = "it is not a Deployment";
  if (resource_of(workload).empty()) {
    target.why_no_rollout[workload] = "it is neither a Deployment nor a StatefulSet";
  } else if (const std::string why = read_workload(object).why_no_rollout; !why.empty()) {
    target.why_no_rollout[workload] = why;
  }
  if (workload.kind == "Deployment") {
    if (differ("/status/updatedReplicas", "/status/replicas") ||
        differ("/status/observedGeneration", "/metadata/generation"))
      return invalid_argument(
          fmt::format("Deployment {0} is being rolled out. Wait for `kubectl rollout status deployment/{0}`",
                      workload.name));
  } else if (workload.kind == "StatefulSet") {
    if (text_at(object, "/spec/podManagementPolicy") != "Parallel" &&
        number_at(object, "/spec/replicas") != 1) {
      target.ordered = true;
      target.why_no_deletion = "with podManagementPolicy OrderedReady they might not come back";
    }
    if (differ("/status/updatedReplicas", "/status/replicas")) forbid_update();
  } else if (workload.kind == "DaemonSet") {
    if (differ("/status/updatedNumberScheduled", "/status/desiredNumberScheduled")) forbid_update();
  } else if (workload.kind != "ReplicaSet") {
    target.why_no_deletion = fmt::format("{} {} might not replace them", workload.kind, workload.name);
    // A plan that asks to delete an operator's pod knows that it comes back. A kill has not asked.
    if (!workload.is_custom()) target.why_no_replacement = target.why_no_deletion;
  }
  return {};
}

/// Gives the object, or null if it need not be read.
Result<json::value> add_workload(Api& api, WorkloadName workload, Target& target) {
  json::value object;
  if (const std::string_view resource = resource_of_kind(workload.kind); !resource.empty()) {
    const auto answer = api.get(fmt::format("{}/{}", resource, os::percent_encode(workload.name)));
    if (!answer.ok() && answer.error().code == ErrorCode::kNotFound)
      return Error{
          ErrorCode::kNotFound,
          fmt::format("namespace {} has no {} {}. Find it with `kubectl get {} -A`, and set --namespace",
                      api.access().name_space, workload.kind, workload.name, resource)};
    if (!answer.ok())
      return Error{answer.error().code, fmt::format("cannot read {} {}: {}", workload.kind, workload.name,
                                                    answer.error().message)};
    object = *answer;
  }
  if (Status fit = judge_workload(workload, object, target); !fit.ok()) return fit.error();
  target.workloads.push_back(std::move(workload));
  return object;
}

/// Puts db-2 before db-10.
std::tuple<std::string, std::size_t, std::string> rank_of_pod(const json::value& pod) {
  const std::string name = text_at(pod, "/metadata/name");
  return {name.substr(0, name.find_last_not_of("0123456789") + 1), name.size(), name};
}

/// In order, without those that have ended or are being deleted.
Result<std::vector<json::value>> list_live_pods(Api& api, const std::string& selector) {
  const auto list = api.get("pods?labelSelector=" + os::percent_encode(selector));
  if (!list.ok()) return list.error();
  std::vector<json::value> pods;
  for (const json::value& pod : list_at(*list, "/items")) {
    const std::string phase = text_at(pod, "/status/phase");
    if (phase != "Succeeded" && phase != "Failed" && text_at(pod, "/metadata/deletionTimestamp").empty())
      pods.push_back(pod);
  }
  std::ranges::sort(pods, {}, rank_of_pod);
  return pods;
}

Result<std::vector<std::string>> pods_of_workload(Api& api, const WorkloadName& workload, Target& target) {
  const auto object = add_workload(api, workload, target);
  if (!object.ok()) return object.error();
  const std::int64_t replicas = number_at(*object, "/spec/replicas");
  if (replicas < 1 || replicas > kNodesMax)
    return invalid_argument(fmt::format("{} {} has {} replicas, but a run needs 1 to {}", workload.kind,
                                        workload.name, replicas, kNodesMax));
  target.selector = selector_of_workload(*object);
  std::vector<std::string> pods;
  if (workload.kind == "StatefulSet") {
    const auto first = static_cast<std::uint32_t>(number_at(*object, "/spec/ordinals/start"));
    for (const std::string& pod : pod_names(workload.name, first, static_cast<std::uint32_t>(replicas))) {
      auto answer = api.ask({"GET", api.path("pods/" + pod)});
      if (!answer.ok()) return answer.error();
      pods.push_back(*std::move(answer));
    }
    return pods;
  }
  const auto listed = list_live_pods(api, target.selector);
  if (!listed.ok()) return listed.error();
  for (const json::value& pod : *listed) {
    if (controller_of(pod) == workload) pods.push_back(json::serialize(pod));
  }
  if (std::ssize(pods) == replicas) return pods;
  return invalid_argument(
      fmt::format("Deployment {} has {} of its {} pods. All must be up before a run starts", workload.name,
                  pods.size(), replicas));
}

Result<std::vector<std::string>> pods_of_selector(Api& api, const std::string& selector, Target& target) {
  // To kubectl, pod/app is one pod. As a selector, it means every pod that has the label `app`.
  if (check_name("pod", selector).ok() && api.ask({"GET", api.path("pods/" + selector)}).ok())
    return invalid_argument(
        fmt::format("{0} is the name of a pod, but Ordeal selects pods by label. Find its labels with "
                    "`kubectl -n {1} get pod {0} --show-labels`, and write them as in -l app=web",
                    selector, api.access().name_space));
  target.selector = selector;
  auto listed = list_live_pods(api, selector);
  if (!listed.ok()) return listed.error();
  // A selector such as app!=web also matches the controller's own Job.
  std::erase_if(*listed, [](const json::value& pod) {
    return text_at(pod, "/metadata/labels/app.kubernetes.io~1managed-by") == "ordeal";
  });
  if (listed->empty())
    return Error{ErrorCode::kNotFound,
                 fmt::format("no pod in namespace {} matches the label selector '{}'. Find the namespace and "
                             "the labels with `kubectl get pods -A --show-labels`, and write them as in "
                             "--namespace test -l app=web",
                             api.access().name_space, printable(selector))};
  if (listed->size() > kNodesMax)
    return invalid_argument(fmt::format("the label selector '{}' matches {} pods, but a run needs 1 to {}",
                                        printable(selector), listed->size(), kNodesMax));
  std::vector<std::string> pods;
  for (const json::value& pod : *listed) {
    pods.push_back(json::serialize(pod));
    const WorkloadName owner = controller_of(pod);
    if (owner.kind.empty()) {
      forbid_replacement(
          target, fmt::format("{} has no controller that would replace it", text_at(pod, "/metadata/name")));
    } else if (std::ranges::count(target.workloads, owner) == 0) {
      const auto added = add_workload(api, owner, target);
      if (!added.ok()) return added.error();
      const auto is_its = [&](const json::value& each) { return controller_of(each) == owner; };
      // A change would touch pods that nobody has confirmed, or make some that the run does not see.
      if (std::count_if(listed->begin(), listed->end(), is_its) < number_at(*added, "/spec/replicas") ||
          selector.find("-hash") != std::string::npos)
        target.why_no_rollout[owner] = target.why_no_scale[owner] =
            "the selector misses some of its present or future pods";
    }
  }
  return pods;
}

Status parse_target_containers(std::string_view list, std::vector<std::string>& containers) {
  for (std::size_t begin = 0; begin <= list.size();) {
    const std::size_t end = std::min(list.find(',', begin), list.size());
    const std::string name(list.substr(begin, end - begin));
    if (Status good = check_name("container", name); !good.ok()) return good;
    if (std::ranges::count(containers, name) > 0)
      return invalid_argument(fmt::format("--attach names the container {} twice", name));
    containers.push_back(name);
    begin = end + 1;
  }
  if (containers.size() <= kTargetContainersMax) return {};
  return invalid_argument(
      fmt::format("--attach names {} containers. Name at most {}", containers.size(), kTargetContainersMax));
}

}  // namespace

Result<TargetText> parse_target(std::string_view what) {
  TargetText text{"statefulset", "", {}};
  for (const std::string kind : {"statefulset", "deployment", "pods"}) {
    if (!what.starts_with(kind + "/")) continue;
    text.kind = kind;
    what.remove_prefix(kind.size() + 1);
    break;
  }
  const std::size_t colon = std::min(what.find(':'), what.size());
  text.name = what.substr(0, colon);
  if (text.kind == "pods") {
    // To the API server, an empty selector means every pod.
    if (text.name.find_first_not_of(" \t\r\n") == std::string::npos)
      return invalid_argument("the label selector is empty. Write it as in pods/app=web");
  } else {
    const bool is_set = text.kind == "statefulset";
    std::string label = text.name;
    if (!is_set) std::ranges::replace(label, '.', '-');  // A Deployment's name may have dots.
    if (Status good = check_name(is_set ? "StatefulSet" : "Deployment", label); !good.ok()) {
      if (text.name.find('=') == std::string::npos) return good.error();
      return invalid_argument(fmt::format("{}/ takes a name. To select by label, write --attach pods/{}",
                                          text.kind, printable(text.name)));
    }
  }
  if (colon + 1 >= what.size()) return text;
  if (Status good = parse_target_containers(what.substr(colon + 1), text.containers); !good.ok())
    return good.error();
  return text;
}

Replica replica_of_pod(const json::value& pod, const std::vector<Replica>& before) {
  const WorkloadName owner = controller_of(pod);
  const std::string name = text_at(pod, "/metadata/name");
  if (!is_component_name(owner.name)) return {name, name};
  const auto number = std::ranges::count(before, owner.name, &Replica::component) + 1;
  return {owner.name, owner.kind == "StatefulSet" ? name : replica_name(owner.name, number)};
}

std::string selector_of_workload(const json::value& workload) {
  std::string selector;
  for (const auto& label : os::object_at(workload, "/spec/selector/matchLabels"))
    selector += fmt::format("{}{}={}", selector.empty() ? "" : ",", std::string(label.key()),
                            text_at(label.value(), ""));
  return selector;
}

Result<std::vector<std::string>> choose_pods(Api& api, const TargetText& text, Target& target) {
  target.name = fmt::format("{}/{}", text.kind, text.name);
  if (text.kind == "pods") return pods_of_selector(api, text.name, target);
  return pods_of_workload(api, {text.kind == "deployment" ? "Deployment" : "StatefulSet", text.name}, target);
}

}  // namespace ordeal::env::k8s
