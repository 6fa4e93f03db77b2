#pragma once
// The counts of a run over all copies that have shared its rounds.

#include "controller/store/run_info.h"

namespace ordeal::report {

[[nodiscard]] inline OutcomeCounts all_operations(const VerdictRecord& record) {
  using Counts = OutcomeCounts;
  Counts sum = record.operations;
  for (const CopyResult& copy : record.copies) {
    for (const auto count :
         {&Counts::invoked, &Counts::ok, &Counts::fail, &Counts::info, &Counts::open, &Counts::mismatch})
      sum.*count += copy.operations.*count;
  }
  return sum;
}

[[nodiscard]] inline FaultCounts all_faults(const VerdictRecord& record) {
  using Counts = FaultCounts;
  Counts sum = record.faults;
  for (const CopyResult& copy : record.copies) {
    for (const auto count :
         {&Counts::asked, &Counts::verified, &Counts::healed, &Counts::declined, &Counts::idle})
      sum.*count += copy.faults.*count;
  }
  return sum;
}

}  // namespace ordeal::report
