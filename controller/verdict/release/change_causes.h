#pragma once
// Explains what went wrong in a planned change by what the platform reported at that time. A wrong hint costs
// its reader more than none, so each needs a fact that supports it.

#include "controller/timeline/change_facts.h"
#include "controller/timeline/faults.h"

#include <string>
#include <vector>

namespace ordeal::verdict {

/// Requests that failed in the same way. Times count from when the change was asked for.
struct ChangeLoss {
  enum class Way : std::uint8_t { kLateEndpoints, kNewConnection, kKeptConnection };

  Way way = Way::kLateEndpoints;
  Duration sent;
  Duration ended;
  std::size_t count = 1;
  std::string error;
  bool was_cut = false;                  ///< the server took the request, and closed the connection
  std::optional<OperationRow> row = {};  ///< of kLateEndpoints, whose requests the history has
};

struct LossCause {
  std::string hint;  ///< completes "the usual cause is". Empty: the facts support none.
  /// It would lose requests on the fastest machine too.
  bool is_certain = false;
};

class ChangeCauses {
 public:
  /// `change` must outlive this. Requires: change.change.
  explicit ChangeCauses(const report::FaultRecord& change);

  [[nodiscard]] const ChangeFacts& measured() const { return measured_; }
  /// `outlasts`: such requests still failed after the change.
  [[nodiscard]] LossCause of_loss(const ChangeLoss& loss, bool outlasts) const;
  /// Of a change that is blocked or stuck. Empty: the facts support none.
  [[nodiscard]] std::string of_end() const;
  /// The facts that held while one of these was lost, as sentences with their times. No losses: those that
  /// explain why the change did not end.
  [[nodiscard]] std::vector<std::string> facts_beside(const std::vector<ChangeLoss>& losses) const;

 private:
  [[nodiscard]] const ChangeFact* find(std::string_view kind) const;
  [[nodiscard]] const ChangeFact* find_during(std::string_view kind, const ChangeLoss& loss) const;
  [[nodiscard]] LossCause of_service(const ChangeLoss& loss) const;
  [[nodiscard]] LossCause of_stop(const ChangeFact& stop, const ChangeLoss& loss, bool outlasts) const;

  const report::FaultRecord& change_;
  ChangeFacts measured_;
};

struct RoundFacts;
/// For the round of a change whose requests need not be served: a sentence on those that it lost. Empty: it
/// lost none, or they count, or the fault is not a change.
[[nodiscard]] std::string uncounted_losses(const RoundFacts& facts, const report::FaultRecord& change);

}  // namespace ordeal::verdict
