#pragma once
// The examiner's operations at nodes that no client of the load keeps to, so that those also meet requests
// during the faults. Each such node gets one operation at a time, at the pace of one client of the load.

#include "controller/run/examiner_clients.h"
#include "controller/run/roll_call.h"
#include "controller/run/tally.h"

#include <map>
#include <optional>
#include <vector>

namespace ordeal {

class Visits {
 public:
  /// All references must outlive this.
  Visits(const Plan& plan, Workload& workload, ExaminerClients& clients, const RollCall& roll, Rng rng);

  void send_due(Now now, RunOutput& output);
  /// The load is over. Tells the tally which nodes had neither load nor visits.
  void stop(Tally& tally);

  [[nodiscard]] std::optional<MonotonicTime> next_due(MonotonicTime now) const;

 private:
  const Plan& plan_;
  Workload& workload_;
  ExaminerClients& clients_;
  const RollCall& roll_;
  Rng rng_;
  std::map<NodeId, MonotonicTime> due_;
  std::vector<NodeId> left_out_;
};

}  // namespace ordeal
