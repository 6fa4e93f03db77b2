#pragma once
// What users who arrive at a steady pace would have met. The load's clients are not such users: one that
// hangs sends nothing more, and the others take over its part of the rate. So each request stands for the
// time until the next one of its kind at its node, and all entry nodes weigh the same.

#include "controller/verdict/rounds.h"

#include <map>
#include <optional>
#include <span>
#include <string>
#include <vector>

namespace ordeal::verdict {

class SteadyUsers {
 public:
  explicit SteadyUsers(const RoundFacts& facts);

  /// From 0 to 1, while the fault was active. None: no request shows it.
  [[nodiscard]] std::optional<double> share_served(const FaultRecord& fault) const;
  /// When the share was back at that of the baseline. That is the heal if it was never lower afterwards.
  [[nodiscard]] Duration back_at(const report::RoundResult& round) const;

 private:
  struct Request {
    Duration began;
    Duration ended;
    OpName kind;
    bool is_served = false;
    bool is_redirected = false;
    bool is_of_load = true;
  };
  /// The share at each of evenly spaced moments of a fault.
  using Curve = std::vector<double>;

  [[nodiscard]] Curve curve_of_node(const std::vector<Request>& requests, const FaultRecord& fault) const;
  [[nodiscard]] static Curve curve_of_kind(std::span<const Request> requests, Duration from, Duration to);
  [[nodiscard]] Duration node_back_at(const std::vector<Request>& requests,
                                      const report::RoundResult& round) const;

  Duration end_;
  std::map<NodeId, std::vector<Request>> nodes_;  ///< in the order of their beginnings
  std::map<OpName, double> kinds_;                ///< how many requests the load has of each
  // Before the first fault.
  bool has_standbys_ = false;  ///< users then go to whichever node serves
  double usual_refusals_ = 0;  ///< as a share
};

}  // namespace ordeal::verdict
