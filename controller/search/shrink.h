#pragma once
// Shrinks and confirms a failure on real processes. The state is nothing but the runs that have taken place:
// each call goes through the same steps again, and stops at the first run that is missing. Pure.

#include "controller/search/record.h"

#include <cstdint>
#include <deque>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

namespace ordeal::search {

/// What the runs so far say about failures.
class Trials {
 public:
  /// In the order in which the runs ended. They must outlive this.
  explicit Trials(const std::deque<Record>& records);

  /// The runs of this job that did not explore.
  [[nodiscard]] std::vector<const Record*> of(const Job& job) const;
  /// One bug shows as several anomalies. Only crashes, outages, and what needs no fault are told apart.
  [[nodiscard]] bool fail_alike(const Record& one, const Record& other) const;

 private:
  std::map<std::uint64_t, std::vector<const Record*>> by_key_;
  std::set<std::string> without_faults_;  ///< symptoms
};

struct Repeats {
  std::uint32_t failed = 0;
  std::uint32_t runs = 0;
};

struct Shrunk {
  enum class Stage : std::uint8_t { kIsolating, kShrinking, kConfirming, kControlling, kDone };

  Stage stage = Stage::kIsolating;
  Job job;                          ///< the smallest that has failed
  std::size_t times = 1;            ///< how often the job plays the same rounds, because once is not reliable
  const Record* example = nullptr;  ///< a failure of that job
  Repeats repeats;                  ///< of runs after the one that made it the smallest
  Repeats control;                  ///< without its last fault
  std::optional<Job> next;          ///< set unless the stage is kDone
  bool is_long_shot = false;        ///< the likeliest plans have not repeated it
  bool has_repeated = false;        ///< another run has failed in the same way
};

/// The records must outlive the result. Requires: failure.failed().
[[nodiscard]] Shrunk shrink(const Record& failure, const Trials& trials);

}  // namespace ordeal::search
