// What was seen while the load went on, beside what the checkers, who saw the whole history, say in the end.

#include "controller/verdict/rules.h"

#include <fmt/format.h>

#include <algorithm>

namespace ordeal::verdict {
namespace {

/// What was seen during the load is an answer; that the cluster did not serve neither confirms nor denies it.
bool judges_answers(const Finding& finding) {
  return finding.checker != "availability";
}

}  // namespace

std::optional<Finding> live_finding(const RunSummary& summary, const std::vector<Finding>& findings) {
  const std::optional<LiveViolation>& violation = summary.progress.violation;
  if (!violation) return std::nullopt;
  Finding finding;
  finding.checker = "live";
  finding.details = Value::Map{{"invoke", violation->invoke}, {"complete", violation->answer.index}};
  if (const Status agreed = check_agreement(summary, findings); !agreed.ok()) {
    finding.why = agreed.error().message;
    return finding;
  }
  finding.verdict = Verdict::kInvalid;
  finding.anomaly = "non-linearizable";
  if (summary.stopped_at_violation) {
    finding.why = fmt::format("the load was stopped after a violation at {}", to_text(*violation));
    return finding;
  }
  const auto invalid = [](const Finding& each) {
    return judges_answers(each) && each.verdict == Verdict::kInvalid;
  };
  if (std::any_of(findings.begin(), findings.end(), invalid)) return std::nullopt;
  finding.why = fmt::format("the live checker found a violation at {}", to_text(*violation));
  return finding;
}

Status check_agreement(const RunSummary& summary, const std::vector<Finding>& findings) {
  const std::optional<LiveViolation>& violation = summary.progress.violation;
  const auto valid = [](const Finding& finding) {
    return !judges_answers(finding) || finding.verdict == Verdict::kValid;
  };
  if (!violation || findings.empty() || !std::all_of(findings.begin(), findings.end(), valid)) return {};
  return Error{
      ErrorCode::kInternal,
      fmt::format("the checkers disagree. The live checker found a violation at {} ({}), but {} finds the "
                  "whole history valid. This is a bug in Ordeal. Please report it with history.jsonl",
                  to_text(*violation), to_text(violation->answer), findings.front().checker)};
}

}  // namespace ordeal::verdict
