#pragma once
// The pods that --attach names, and what can safely be done to them.

#include "controller/env/fault_support.h"
#include "controller/env/k8s/api/pods.h"
#include "controller/env/k8s/api/rights.h"
#include "controller/plan/components.h"

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <vector>

namespace ordeal::env::k8s {

struct StatefulSet {
  std::string selector;
  std::string service;
  std::uint32_t first = 0;  ///< ordinal
  bool has_claims = false;
};
/// One from k8s/ that no run uses. kNotFound, kInvalidArgument with what to do.
[[nodiscard]] Result<StatefulSet> find_idle_stateful_set(Api& api, const std::string& name);
[[nodiscard]] std::vector<std::string> pod_names(const std::string& set, std::uint32_t first,
                                                 std::uint32_t count);

struct Target {
  std::string name;  ///< as in --attach, without containers: "deployment/web", "pods/app=web"
  /// The one that is named, or those of all pods that a selector matches. A bare pod has none.
  std::vector<WorkloadName> workloads;
  std::string selector;           ///< matches at least the pods and their replacements
  std::vector<std::string> pods;  ///< n1 first
  std::vector<std::string> addresses;
  std::string container;                               ///< the node's, if --attach names it
  std::vector<std::string> containers;                 ///< the node's in each pod
  std::vector<Replica> replicas;                       ///< each workload is a component
  std::vector<std::string> more_containers;            ///< that kills and pauses hit too
  std::string why_no_replacement;                      ///< empty: the fault delete-pod is possible
  std::string why_no_change;                           ///< empty: the fault evict is possible
  std::map<WorkloadName, std::string> why_no_rollout;  ///< beyond that, for those that have a reason
  std::map<WorkloadName, std::string> why_no_scale;    ///< likewise
  std::string why_no_process;                          ///< empty: the node is process 1 of its container
  std::string why_no_deletion;          ///< empty: a pod may be replaced to spare it the kubelet's back-off
  bool ordered = false;                 ///< a deleted pod returns only when those before it are ready
  bool holds_data = false;              ///< a pod has a volume that does not follow it to its replacement
  bool forgets = false;                 ///< what the node writes goes with its container
  bool may_duplicate = true;            ///< no policy refuses NET_RAW
  bool may_open_memory = true;          ///< no policy refuses DAC_OVERRIDE
  Status admits_agents;                 ///< an error: only a plan that needs none can run
  std::optional<Duration> silence_max;  ///< that its liveness probe bears
};
/// `what`: "statefulset/NAME", "deployment/NAME" or "pods/SELECTOR", and optionally ":CONTAINER,...". A bare
/// NAME is a StatefulSet. kNotFound, kInvalidArgument: it cannot be tested as it is, and why.
[[nodiscard]] Result<Target> find_target(Api& api, const std::string& what);
/// A quota applies only to new pods, so it may refuse the replacement of a pod that runs. Empty: it does not,
/// or we may not ask, which takes `pods`: create.
[[nodiscard]] std::string why_not_readmitted(Api& api, const Target& target);
/// Forbids to delete the target's pods for that reason, if there is one.
void heed_quota(Api& api, Target& target);
/// Asks the API server which capabilities it would grant an agent in these pods, and forbids the faults that
/// need another. It changes nothing. An error: it admits no agent at all.
[[nodiscard]] Status heed_policy(Api& api, Target& target, const std::string& image);
/// What planned changes need, beyond attaching.
[[nodiscard]] Rights rights_for_changes();
/// Forbids the planned changes that permissions or an autoscaler are in the way of. It changes nothing.
void heed_changes(Api& api, Target& target);
/// Adds what one pod, in the API's JSON, says; errors as above.
[[nodiscard]] Status add_pod(Target& target, std::string_view pod_json);

[[nodiscard]] FaultSupport support_of(const Target& target);
/// kInvalidArgument: Kubernetes would end a pause of the plan by restarting the container.
[[nodiscard]] Status check_pauses(const Target& target, const Plan& plan);
/// False: it has faults, and Kubernetes carries out all of them.
[[nodiscard]] bool needs_agents(const Plan& plan);
/// Whether it spells out a fault that ends a node. Such a fault is never left out.
[[nodiscard]] bool lists_kills(const Plan& plan);
/// Whether the plan needs agents that may trace the node.
[[nodiscard]] bool strikes_processes(const Plan& plan);
/// Whether the plan needs agents that may open the memory of the node's processes.
[[nodiscard]] bool opens_memory(const Plan& plan);
/// Whether the plan needs agents that may open raw sockets.
[[nodiscard]] bool duplicates_packets(const Plan& plan);

}  // namespace ordeal::env::k8s
