#include "controller/run/standing_faults.h"

#include <fmt/format.h>

namespace ordeal {
namespace {

constexpr Duration kHandOverTimeout = seconds(5);

}  // namespace

bool StandingFaults::run_due(MonotonicTime now, const ClusterView& cluster, RunOutput& output) {
  for (;;) {
    if (began()) runner_.run_due(now, cluster, output);
    if (!runner_.missed().empty()) failure_ = runner_.missed().front();
    if (failure_) return true;
    if (!runner_.settled()) return false;
    if (awaits_leader(now, cluster.leader)) return failure_.has_value();
    if (next_ == requests_.size()) return true;
    runner_.stand(requests_[next_++], now);
  }
}

/// A transfer may be verified when the old leader has agreed to it, which is before the new one leads.
bool StandingFaults::awaits_leader(MonotonicTime now, NodeId leader) {
  const bool transfers = began() && fault_traits(requests_[next_ - 1].fault).kind == FaultKind::kTransfer;
  const NodeId wanted = runner_.last_transfer();
  if (!transfers || leader == wanted) {
    leader_deadline_.reset();
    return false;
  }
  if (!leader_deadline_) leader_deadline_ = now + kHandOverTimeout;
  if (now >= *leader_deadline_)
    failure_ =
        fmt::format("{} did not become leader within {}", node_name(wanted), to_text(kHandOverTimeout));
  return true;
}

}  // namespace ordeal
