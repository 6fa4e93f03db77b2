#pragma once
// Finds the pods that the text of --attach names, and the workloads that control them. target.h then says
// what can be done to these pods.

#include "controller/env/k8s/api/rights.h"
#include "controller/env/k8s/attach/target.h"

#include <boost/json/value.hpp>
#include <string>
#include <string_view>
#include <vector>

namespace ordeal::env::k8s {

/// Each container needs an agent with a port of its own.
inline constexpr std::size_t kTargetContainersMax = 8;

/// "deployment/web:app,proxy", taken apart.
struct TargetText {
  std::string kind;  ///< "statefulset", "deployment" or "pods"
  std::string name;  ///< for "pods", a label selector
  std::vector<std::string> containers;
};
/// `what`: as for find_target. kInvalidArgument says how to write it.
[[nodiscard]] Result<TargetText> parse_target(std::string_view what);

/// Without matchExpressions it may select more. Pods are then picked by their names or their owners.
[[nodiscard]] std::string selector_of_workload(const boost::json::value& workload);

/// The pods in the API's JSON, n1 first. Sets the target's name, selector and workloads, and what the
/// workloads say about deleting pods. Errors as of find_target.
[[nodiscard]] Result<std::vector<std::string>> choose_pods(Api& api, const TargetText& text, Target& target);

/// A pod of a StatefulSet keeps its name. Others are numbered after those `before` them, as web-2.
[[nodiscard]] Replica replica_of_pod(const boost::json::value& pod, const std::vector<Replica>& before);

}  // namespace ordeal::env::k8s
