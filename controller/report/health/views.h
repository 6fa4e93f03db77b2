#pragma once
// Three views of a run on one clock: the health check's, the peers' and the clients'. Pure.

#include "controller/report/digest.h"
#include "controller/timeline/faults.h"

#include <optional>
#include <vector>

namespace ordeal::report {

/// A node stayed as `state` says from `state.at` until `to`.
struct HealthSpan {
  HealthChange state;
  Duration to;
};
[[nodiscard]] std::vector<HealthSpan> health_spans(const std::vector<HealthChange>& changes, Duration end);

/// What clients met during some time.
struct ClientExperience {
  std::size_t requests = 0;
  std::size_t failed = 0;
  Duration p99;
  bool slow = false;     ///< p99 is ten times that of calm times, and not by one or two requests alone
  bool failing = false;  ///< a fifth of the requests failed, and more than one or two
};

class ClientView {
 public:
  ClientView(const HistoryTable& history, const Digest& digest, const std::vector<FaultRecord>& faults);

  /// Of the requests that were open at some moment between the two. kNoNode: whichever node they went to.
  [[nodiscard]] ClientExperience during(Duration from, Duration to, NodeId node) const;
  /// With no fault in force or just healed. None: too few such requests to tell.
  [[nodiscard]] const std::optional<Duration>& calm_p99() const { return calm_p99_; }

 private:
  struct Request {
    Duration from;
    Duration to;
    Duration latency;  ///< in an open loop from its planned start
    NodeId node;
    bool failed = false;
  };

  std::vector<Request> requests_;  ///< by `from`
  Duration longest_;
  std::optional<Duration> calm_p99_;
};

}  // namespace ordeal::report
