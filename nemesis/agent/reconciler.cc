#include "nemesis/agent/reconciler.h"

#include <algorithm>

namespace ordeal::agent {

Reconciler::Change Reconciler::put(const std::string& fault, const FaultBody& body, MonotonicTime deadline) {
  const auto found = faults_.find(fault);
  const Change change = found == faults_.end()       ? Change::kNew
                        : found->second.body == body ? Change::kRenewed
                                                     : Change::kReplaced;
  faults_.insert_or_assign(fault, Entry{body, deadline});
  return change;
}

bool Reconciler::remove(const std::string& fault) {
  return faults_.erase(fault) > 0;
}

void Reconciler::renew(MonotonicTime deadline) {
  for (auto& [name, entry] : faults_) entry.deadline = deadline;
}

std::vector<std::string> Reconciler::expire(MonotonicTime now) {
  std::vector<std::string> expired;
  for (const auto& [name, entry] : faults_) {
    if (entry.deadline <= now) expired.push_back(name);
  }
  for (const std::string& name : expired) faults_.erase(name);
  return expired;
}

std::optional<MonotonicTime> Reconciler::next_deadline() const {
  std::optional<MonotonicTime> next;
  for (const auto& [name, entry] : faults_) next = std::min(next.value_or(entry.deadline), entry.deadline);
  return next;
}

std::vector<WantedFault> Reconciler::wanted(const std::vector<FaultKind>& kinds) const {
  std::vector<WantedFault> wanted;
  for (const auto& [name, entry] : faults_) {
    if (std::ranges::count(kinds, entry.body.kind, &FaultKind::name) > 0)
      wanted.push_back({name, entry.body, entry.deadline});
  }
  return wanted;
}

}  // namespace ordeal::agent
