#include "controller/env/k8s/cluster/succession.h"

#include <algorithm>

namespace ordeal::env::k8s {
namespace {

/// A pod that is being deleted may serve until its grace period ends.
bool has_left(const Pod& pod) {
  const auto runs = [](const auto& container) { return container.second.running; };
  return pod.failed || (pod.deleted && std::ranges::none_of(pod.containers, runs));
}

}  // namespace

Succession::Succession(const std::map<std::string, Pod>& pods) {
  for (const auto& [name, pod] : pods) lineages_[name] = pod.lineage;
}

std::optional<std::string> Succession::take_successor(const std::string& name,
                                                      const std::map<std::string, Pod>& pods,
                                                      const WorkloadName& rolled) {
  const auto known = lineages_.find(name);
  const std::string lineage = known == lineages_.end() ? "" : known->second;
  if (const auto old = pods.find(name); old != pods.end() && !has_left(old->second)) return std::nullopt;
  const Pod* next = nullptr;
  for (const auto& [called, pod] : pods) {
    if (pod.lineage.empty() || (pod.lineage != lineage && pod.owner != rolled) || pod.deleted || pod.failed ||
        lineages_.contains(called))
      continue;
    if (next == nullptr || (pod.ready && !next->ready)) next = &pod;
  }
  if (next == nullptr) return std::nullopt;
  lineages_.emplace(next->name, next->lineage);
  return next->name;
}

}  // namespace ordeal::env::k8s
