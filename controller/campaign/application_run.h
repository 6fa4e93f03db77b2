#pragma once
// What a real run does for a system with components, beside the run loop: it aims the random faults at them
// and at their connections, and afterwards asks the application's own health checks.

#include "controller/campaign/observer.h"
#include "controller/env/cluster.h"
#include "controller/plan/components.h"
#include "controller/report/report.h"

#include <vector>

namespace ordeal::campaign {

class ApplicationRun {
 public:
  /// Before the load, when the system has served. It may change the plan's random faults.
  void begin(env::Cluster& cluster, Plan& plan, Observer& observer);
  /// After the run loop, while the cluster is up.
  void end(env::Cluster& cluster, const Plan& plan, const RunSummary& summary);
  /// Adds the components, the finding of the health checks, and the parts that met no fault.
  void conclude(const Plan& plan, report::ReportInput& input) const;

 private:
  Roles running_;  ///< without the jobs that have finished
  Dependencies dependencies_;
  std::map<NodeId, std::int64_t> restarts_;  ///< since the load began
  std::set<NodeId> looping_before_;          ///< that kept exiting before the load
  std::set<NodeId> looping_;                 ///< the others that did so after the final heal
  env::Cluster::Health health_;
};

}  // namespace ordeal::campaign
