#pragma once
// The sentences of the verdict on planned changes. `planned_changes.cc` decides which of them apply.

#include "controller/verdict/release/change_losses.h"

namespace ordeal::verdict {

inline constexpr const char* kNoWorkloadChanged =
    "the upgrade changed no workload. Check the names of its values";
inline constexpr const char* kSingleReplicaAdvice =
    "to accept that a single replica loses requests, add `lossless_replicas: 2` to system.yaml, or "
    "`expect: {lossless: false}` to the plan";

/// Words one change. It must outlive this. Requires: change.change.
class ChangeWords {
 public:
  explicit ChangeWords(const FaultRecord& change);

  /// Says how it failed, as in "the eviction of web is blocked for good: ...".
  [[nodiscard]] std::string failure(bool is_rejected) const;
  /// Says for how long it left no pod ready.
  [[nodiscard]] std::string absence() const;
  [[nodiscard]] std::string silence(const SilentService& service, Duration limit) const;
  /// Says when it began, and when it lost its first request if `first_loss` is given.
  [[nodiscard]] std::string beginning(const ChangeLoss* first_loss = nullptr) const;
  /// Says which loads lost how many requests. Requires: some were lost.
  [[nodiscard]] std::string losses(const ChangeRequests& requests) const;
  /// Says the same for a change that may lose requests.
  [[nodiscard]] static std::string uncounted_losses(const ChangeRequests& requests);
  /// Completes "Ordeal itself was stalled, which may be why".
  [[nodiscard]] std::string failures_in_stall() const;

  // Each of these says what was not checked, and why.
  [[nodiscard]] static Unchecked no_replacement();
  [[nodiscard]] Unchecked end_by_operator() const;
  [[nodiscard]] Unchecked without_service() const;
  [[nodiscard]] Unchecked mixed_workloads() const;
  [[nodiscard]] Unchecked all_in_other_faults() const;
  [[nodiscard]] Unchecked usual_failures(std::size_t count) const;
  [[nodiscard]] Unchecked stalled_failures(std::size_t count) const;
  [[nodiscard]] Unchecked no_service_load(const std::string& why) const;
  [[nodiscard]] static Unchecked only_connections();
  [[nodiscard]] Unchecked not_process_one() const;

 private:
  [[nodiscard]] Unchecked all_requests(std::string_view why) const;
  [[nodiscard]] Unchecked failed_requests(std::size_t count, std::string_view why) const;

  const FaultRecord& change_;
  std::string name_;  ///< An example is "the rollout of web".
};

/// What the changes of a run add up to, if none has a violation.
struct ChangeTotals {
  std::size_t changes = 0;
  std::size_t unended = 0;
  std::size_t lossless = 0;  ///< These had to lose no request, and lost none.
  std::vector<std::string> absences;
};
[[nodiscard]] std::string totals_words(const ChangeTotals& totals);

/// What the reader of a violation is told beside its summary.
struct Explanation {
  std::vector<std::string> events;  ///< The platform has reported these.
  std::vector<std::string> causes;  ///< Each completes "the usual cause is". An empty one is left out.
  std::string advice = {};          ///< It says how to relax the rule, or is empty.
};
/// Adds the violation to the finding.
void add_explained(Witness witness, const Explanation& explanation, Finding& finding);

}  // namespace ordeal::verdict
