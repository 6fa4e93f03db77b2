#include "controller/env/k8s/succession.h"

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
                                                      const std::map<std::string, Pod>& pods) {
  const auto lineage = lineages_.find(name);
  if (lineage == lineages_.end() || lineage->second.empty()) return std::nullopt;
  if (const auto old = pods.find(name); old != pods.end() && !has_left(old->second)) return std::nullopt;
  for (const auto& [called, pod] : pods) {
    if (pod.lineage == lineage->second && !pod.deleted && !pod.failed &&
        lineages_.emplace(called, pod.lineage).second)
      return called;
  }
  return std::nullopt;
}

}  // namespace ordeal::env::k8s
