#pragma once
// The examiner's operations at nodes that no client of the load keeps to, so that those also meet requests
// during the faults. Each such node gets one operation at a time, at the pace of one client of the load.

#include "controller/run/examiner/examiner_part.h"

#include <map>
#include <vector>

namespace ordeal {

class Visits : private ExaminerPart {
 public:
  Visits(const ExaminerPart& part, Rng rng);

  void send_due(Now now, RunOutput& output);
  /// The load is over. Tells the tally which nodes had neither load nor visits.
  void stop();

 private:
  Rng rng_;
  std::map<NodeId, MonotonicTime> due_;
  std::vector<NodeId> left_out_;
};

}  // namespace ordeal
