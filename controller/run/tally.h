#pragma once
// Counts what a run did, and says why it proves nothing when it does not.

#include "controller/run/fault_runner.h"
#include "controller/run/run_loop.h"

#include <algorithm>
#include <cstdint>
#include <map>
#include <string>
#include <vector>

namespace ordeal {

/// What the verdict compares with the expectations of the plan.
struct LoadCounts {
  struct Count {
    std::uint64_t invoked = 0;
    std::uint64_t ok = 0;
    std::uint64_t fail = 0;
    std::uint64_t info = 0;
    std::uint64_t mismatch = 0;  ///< a part of `fail`
  };

  std::map<std::string, Count> load;  ///< by f
  Count final;
  bool owes_final_reads = true;
  std::uint64_t client_failures = 0;  ///< operations whose client program ended instead of answering
  std::string first_client_failure;
  std::uint64_t disk_full = 0;  ///< so often a node refused for want of space
  // As FaultRunner has them at the end of the run.
  FaultRunner::Counts faults;
  std::vector<std::string> missed;
  std::string heal_problem;
};

class Tally {
 public:
  using Count = LoadCounts::Count;

  void invoked(const Op& op, bool final);
  void completed(const Op& op, bool final);
  /// The run as a whole went wrong: no leader, interrupted, an agent lost.
  void blame(std::string_view code, std::string text) { blames_.emplace_back(code, std::move(text)); }
  /// The same, but the run still makes all of its final checks.
  void blame_in_the_end(std::string_view code, std::string text) {
    final_blames_.emplace_back(code, std::move(text));
  }

  /// The run counts, but does not cover this.
  void leave_unchecked(std::string code, std::string text) {
    Unchecked entry{std::move(code), std::move(text)};
    if (std::ranges::count(unchecked_, entry) == 0) unchecked_.push_back(std::move(entry));
  }

  [[nodiscard]] const std::vector<Unchecked>& unchecked() const { return unchecked_; }
  [[nodiscard]] const std::vector<VacuousReason>& blames() const { return blames_; }
  /// With those for the end.
  [[nodiscard]] std::vector<VacuousReason> all_blames() const;
  [[nodiscard]] Count total() const;
  [[nodiscard]] const LoadCounts& counts() const { return counts_; }
  [[nodiscard]] const Count& final_reads() const { return counts_.final; }
  /// The workload has none, and the cluster serves.
  void waive_final_reads() { counts_.owes_final_reads = false; }
  /// A final read was answered.
  [[nodiscard]] bool recovered() const { return counts_.final.ok > 0; }

 private:
  [[nodiscard]] Count& count_of(const Op& op, bool final);

  LoadCounts counts_;
  Count examiner_;  ///< without its final reads
  std::vector<VacuousReason> blames_;
  std::vector<VacuousReason> final_blames_;
  std::vector<Unchecked> unchecked_;
};

}  // namespace ordeal
