#pragma once
// The parts of a report that are plain HTML: they need no script, and say in words and tables what the
// pictures show.

#include "controller/report/digest.h"
#include "controller/report/page.h"
#include "controller/report/report.h"
#include "controller/timeline/faults.h"

#include <string>
#include <vector>

namespace ordeal::report {

/// Everything the sections are made of, worked out once.
struct ReportFacts {
  const ReportInput& input;
  const VerdictRecord& verdict;
  const Digest& digest;
  const std::vector<FaultRecord>& faults;
  std::size_t shown = 0;  ///< operations that the pictures show one by one
};

[[nodiscard]] Html verdict_section(const ReportFacts& facts);
/// Empty without rounds. The nodes have their own names in it already.
[[nodiscard]] SectionContent rounds_section(const ReportFacts& facts);
/// The same for a run that goes on, in order of time.
[[nodiscard]] SectionContent rounds_so_far_section(const ReportFacts& facts);
/// The rows of wrong writes beside those of a right one, or the output of `test`. Empty without either.
[[nodiscard]] SectionContent commands_section(const ReportFacts& facts);
[[nodiscard]] SectionContent races_section(const ReportFacts& facts);
/// The counts, the seed, and how to repeat the run.
[[nodiscard]] SectionContent summary_section(const ReportFacts& facts);
/// Draws the witness that the headline describes, and folds the others.
[[nodiscard]] SectionContent violation_section(const ReportFacts& facts);
/// Empty when there is no diagram.
[[nodiscard]] SectionContent messages_section(const ReportFacts& facts);
[[nodiscard]] SectionContent timeline_section(const ReportFacts& facts);
/// Empty when the history has no times.
[[nodiscard]] SectionContent latency_section(const ReportFacts& facts);
/// Empty unless the plan has `expect.latency` or `expect.metrics`.
[[nodiscard]] SectionContent limits_section(const ReportFacts& facts);
[[nodiscard]] SectionContent leaders_section(const ReportFacts& facts);
[[nodiscard]] SectionContent faults_section(const ReportFacts& facts, bool is_over);
[[nodiscard]] SectionContent checks_section(const ReportFacts& facts);
[[nodiscard]] SectionContent machine_section(const ReportFacts& facts);
[[nodiscard]] SectionContent plan_section(const ReportFacts& facts);

}  // namespace ordeal::report
