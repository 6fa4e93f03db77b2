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

class Tally {
 public:
  struct Count {
    std::uint64_t invoked = 0;
    std::uint64_t ok = 0;
    std::uint64_t fail = 0;
    std::uint64_t info = 0;
    std::uint64_t mismatch = 0;  ///< a part of `fail`
  };

  void invoked(const Op& op, bool final);
  void completed(const Op& op, bool final);
  /// The run as a whole went wrong: no leader, interrupted, an agent lost.
  void blame(std::string_view code, std::string text) { blames_.emplace_back(code, std::move(text)); }

  /// The run counts, but does not cover this.
  void leave_unchecked(std::string code, std::string text) {
    Unchecked entry{std::move(code), std::move(text)};
    if (std::ranges::count(unchecked_, entry) == 0) unchecked_.push_back(std::move(entry));
  }

  [[nodiscard]] const std::vector<Unchecked>& unchecked() const { return unchecked_; }
  [[nodiscard]] const std::vector<VacuousReason>& blames() const { return blames_; }
  [[nodiscard]] Count total() const;
  /// Empty: the run counts. Requires: the load began and the run is over.
  [[nodiscard]] std::vector<VacuousReason> vacuous(const Plan& plan, const FaultRunner& faults,
                                                   bool healed) const;
  [[nodiscard]] const Count& final_reads() const { return final_; }
  /// The workload has none, and the cluster serves.
  void waive_final_reads() { owes_final_reads_ = false; }
  /// A final read was answered.
  [[nodiscard]] bool recovered() const { return final_.ok > 0; }

 private:
  [[nodiscard]] Count& count_of(const Op& op, bool final);
  void judge_operations(const Plan& plan, std::vector<VacuousReason>& reasons) const;

  std::map<std::string, Count> load_;  ///< by f
  Count final_;
  bool owes_final_reads_ = true;
  Count examiner_;  ///< without its final reads
  std::vector<VacuousReason> blames_;
  std::vector<Unchecked> unchecked_;
  std::uint64_t client_failures_ = 0;  ///< operations whose client program ended instead of answering
  std::string first_client_failure_;
  std::uint64_t disk_full_ = 0;  ///< so often a node refused for want of space
};

}  // namespace ordeal
