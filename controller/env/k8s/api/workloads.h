#pragma once
// What a planned change needs to know of a Deployment or a StatefulSet, and the requests that change one.

#include "controller/env/k8s/api/pods.h"

#include <optional>
#include <string>
#include <vector>

namespace ordeal::env::k8s {

/// "deployments/web". Empty: it is neither a Deployment nor a StatefulSet.
[[nodiscard]] std::string resource_of(const WorkloadName& workload);
/// The sentence for a workload that a planned change spares.
[[nodiscard]] std::string left_alone(const WorkloadName& workload, const std::string& why);

struct WorkloadState {
  std::int64_t replicas = 0;
  bool is_updated = false;    ///< no pod waits for a newer template
  bool is_settled = false;    ///< besides, it has its replicas, and all are available
  bool is_rolling = false;    ///< a Deployment with a rolling update
  bool has_pre_stop = false;  ///< its default container
  bool has_readiness = false;
  bool is_scaled = false;      ///< by a run, which has not undone that
  std::string why_no_rollout;  ///< empty: a new template replaces its pods
};
[[nodiscard]] WorkloadState read_workload(const boost::json::value& object);

/// What `kubectl rollout restart` sends.
[[nodiscard]] std::string restart_patch(WallTime now);

/// Scales the workload, and notes on it how to undo that, so that it can be done after a `kill -9` too.
[[nodiscard]] std::string scale_patch(std::int64_t from, std::int64_t to);
/// Removes that note, and restores the replicas unless somebody has changed them since. None: it has no note.
[[nodiscard]] std::optional<std::string> unscale_patch(const boost::json::value& object);

/// Undoes the scaling of a Deployment, and waits for the API server. False: that run has left none.
/// `controller`: of the run that scaled it; empty: any that is not known to be alive.
[[nodiscard]] Result<bool> restore_replicas(Api& api, const WorkloadName& workload,
                                            const std::string& controller);
/// The same for all of them. Says which may still be scaled.
[[nodiscard]] std::vector<std::string> restore_own_replicas(Api& api,
                                                            const std::vector<WorkloadName>& workloads,
                                                            const std::string& controller);

/// Of a list of PodDisruptionBudgets: those that select the pod.
[[nodiscard]] std::vector<boost::json::value> budgets_of(const boost::json::value& budgets, const Pod& pod);
/// Of such a list: why those of this pod will never allow its eviction. Empty: they may.
[[nodiscard]] std::string why_blocked_for_good(const boost::json::value& budgets, const Pod& pod);

}  // namespace ordeal::env::k8s
