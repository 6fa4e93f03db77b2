#pragma once
// The section `maelstrom` of a plan, which makes its nodes programs that speak Maelstrom's protocol
// (docs/guides/maelstrom.md). `Plan::workload.name` then is one of Maelstrom's workloads.

#include "common/time.h"
#include "workloads/maelstrom.h"

#include <cstdint>
#include <string>
#include <vector>

namespace ordeal {

struct MaelstromPlan {
  std::string bin;
  std::vector<std::string> args;
  /// In the order of `node_ids` in `init`. Empty: n0, n1 and so on.
  std::vector<std::string> node_names;
  std::string topology = "grid";
  Duration latency;  ///< the mean, between nodes and services
  std::string latency_dist = "constant";
  Duration init_timeout = seconds(10);
  Duration final_wait = seconds(10);  ///< between the heal and the final reads
  MaelstromWorkloadOptions workload;

  // Pass marks. The measured figure must be below each that is not zero.
  std::uint32_t max_msgs_per_op = 0;
  Duration max_median_latency;
  Duration max_latency;

  bool log_stderr = false;
  bool log_net_send = false;
  bool log_net_recv = false;

  friend bool operator==(const MaelstromPlan&, const MaelstromPlan&) = default;
};

}  // namespace ordeal
