#pragma once
// Finds the requests that a planned change has lost, in the plan's load and in the load through the Services.
// A failed request is not the change's loss if it met another fault, if its error also occurs without the
// change, or if Ordeal itself was stalled.

#include "checkers/simple/stall_times.h"
#include "controller/verdict/release/change_causes.h"
#include "controller/verdict/rounds.h"

#include <map>

namespace ordeal::verdict {

/// The requests of both loads during one change.
struct ChangeRequests {
  std::map<ChangeLoss::Way, std::size_t> sent;  ///< It has an entry for every way.
  std::vector<ChangeLoss> lost;                 ///< They are in the order of their ends.
  std::size_t as_usual = 0;  ///< These failed with an error that also occurs without the change.
  std::size_t in_stall = 0;  ///< These failed while Ordeal itself was stalled.
};

class ChangeLosses {
 public:
  /// The references must outlive this.
  ChangeLosses(const RoundFacts& facts, const StallTimes& stalls);

  /// Returns the requests from the beginning of the change to `until`.
  [[nodiscard]] ChangeRequests during(const FaultRecord& change, const ChangeCauses& causes,
                                      Duration until) const;
  /// Whether the plan's load still failed after `end`, when the change was over.
  [[nodiscard]] bool outlasts(const FaultRecord& change, Duration end) const;
  /// Whether a fault that may lose requests was active in that time, apart from `change` itself.
  [[nodiscard]] bool meets_other_fault(const FaultRecord& change, Duration from, Duration to) const;

 private:
  /// A request of the plan's load.
  struct Request {
    OperationRow row;
    Duration sent;
    Duration ended;
    std::optional<std::string> error;  ///< A request that was served has none.
  };

  /// How the requests of some period ended.
  struct ErrorCounts {
    std::size_t requests = 0;
    std::map<std::string, std::size_t> by_pattern;

    /// Whether this period has the error too, and not far more seldom than the `later` one.
    [[nodiscard]] bool explains(const std::string& pattern, const ErrorCounts& later) const;
  };

  [[nodiscard]] static std::vector<Request> requests_of(const RoundFacts& facts);
  [[nodiscard]] bool disturbs_load(const FaultRecord& fault) const;
  [[nodiscard]] bool is_fault_free(const Request& request) const;
  template <class Fits>
  [[nodiscard]] ErrorCounts count_errors(const Fits& fits) const;
  void add_own_requests(const FaultRecord& change, Duration from, Duration until, ChangeRequests& all) const;
  void add_service_requests(const FaultRecord& change, const ChangeFacts& measured, Duration until,
                            ChangeRequests& all) const;
  [[nodiscard]] bool is_due_to_stall(const FaultRecord& change, const ChangeCauses& causes,
                                     const ChangeLoss& loss) const;

  const RoundFacts& facts_;
  const StallTimes& stalls_;
  const Duration end_;  ///< The history ends then.
  const std::vector<Request> requests_;
  const ErrorCounts fault_free_;
};

}  // namespace ordeal::verdict
