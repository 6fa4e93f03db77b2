#pragma once
// Rule 4 of the verdict, for a server with a fixed number of workers or connections. Such a server serves
// some clients of the load and never the others. After the load, the idle connections of the former would
// keep the examiner out, which would look like an outage. The run then ends its idle client programs.

#include "common/op.h"
#include "controller/run/client_pool.h"

#include <map>

namespace ordeal {

class CrowdedNodes {
 public:
  /// `had_faults`: a fault may be the cause of this outcome.
  void load_completed(ClientPool::Slot client, const Op& completion, bool had_faults);
  /// For an answer to the examiner after the load. True: the idle client programs may be in its way. That is
  /// not true again until another operation of the load has ended.
  /// `nears_accusation`: any node may be such a server.
  [[nodiscard]] bool keeps_out(const ClientOutcome& outcome, bool nears_accusation);

 private:
  /// Whether the node has served the client, of all that asked it before the first fault.
  std::map<NodeId, std::map<ClientPool::Slot, bool>> served_;
  bool has_idle_clients_ = false;
};

}  // namespace ordeal
