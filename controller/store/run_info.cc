#include "controller/store/run_info.h"

#include "common/text_parts.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <ctime>

namespace ordeal::report {
namespace {

constexpr std::array<std::string_view, 4> kVerdictWords = {"valid", "vacuous", "unknown", "invalid"};

/// The digits text[at, at + size) as a number, or none.
std::optional<int> digits(std::string_view text, std::size_t at, std::size_t size) {
  const auto number = to_number<int>(text.substr(at, size));
  return number && *number >= 0 ? number : std::nullopt;
}

}  // namespace

const PhaseSpan* load_phase(const RunInfo& info) {
  for (const PhaseSpan& phase : info.phases) {
    if (phase.name.starts_with("load")) return &phase;
  }
  return nullptr;
}

bool is_final_read(const RunInfo& info, Duration invoked) {
  for (const PhaseSpan& phase : info.phases) {
    if (phase.name == "final reads") return invoked >= phase.from;
  }
  return false;
}

std::string_view to_text(RunVerdict verdict) {
  return kVerdictWords.at(static_cast<std::size_t>(verdict));
}

std::string_view round_outcome_name(RoundOutcome outcome) {
  return std::array{"passed", "inconclusive", "failed"}.at(static_cast<std::size_t>(outcome));
}

int exit_code(RunVerdict verdict) {
  switch (verdict) {
    case RunVerdict::kValid:
      return 0;
    case RunVerdict::kInvalid:
      return 1;
    case RunVerdict::kVacuous:
    case RunVerdict::kUnknown:
      return 2;
  }
  return 2;
}

Subject subject_of(const VerdictRecord& record) {
  const Headline& headline = record.headline;
  for (const Finding& finding : record.findings) {
    if (finding.verdict != Verdict::kInvalid || finding.checker != headline.checker) continue;
    const bool has_witness = headline.witness && *headline.witness < finding.witnesses.size();
    return {&finding, has_witness ? &finding.witnesses[*headline.witness] : nullptr};
  }
  return {};
}

std::vector<Unchecked> gather_unchecked(const std::vector<Unchecked>& of_run,
                                        const std::vector<Finding>& findings) {
  std::vector<Unchecked> all;
  const auto add = [&](const std::vector<Unchecked>& entries) {
    for (const Unchecked& entry : entries) {
      if (std::ranges::find(all, entry) == all.end()) all.push_back(entry);
    }
  };
  add(of_run);
  for (const Finding& finding : findings) add(finding.unchecked);
  return all;
}

OutcomeCounts count_outcomes(const HistoryTable& history) {
  OutcomeCounts counts;
  for (std::size_t i = 0; i < history.size(); ++i) {
    if (history.process(i) == kNemesisProcess) continue;
    if (history.type(i) == OpType::kInvoke) ++counts.invoked;
    if (history.type(i) == OpType::kOk) ++counts.ok;
    if (history.type(i) == OpType::kFail) ++counts.fail;
    if (history.type(i) == OpType::kFail && history.pool().as_string(history.error(i)) == "mismatch")
      ++counts.mismatch;
    if (history.type(i) == OpType::kInfo) ++counts.info;
  }
  counts.open = counts.invoked - std::min(counts.invoked, counts.ok + counts.fail + counts.info);
  return counts;
}

std::string to_iso_text(WallTime time) {
  const std::time_t seconds = time.ns() / 1'000'000'000;
  std::tm utc{};
  ::gmtime_r(&seconds, &utc);
  return fmt::format("{:04}-{:02}-{:02}T{:02}:{:02}:{:02}Z", utc.tm_year + 1900, utc.tm_mon + 1, utc.tm_mday,
                     utc.tm_hour, utc.tm_min, utc.tm_sec);
}

std::optional<WallTime> parse_iso_text(std::string_view text) {
  constexpr std::string_view kShape = "dddd-dd-ddTdd:dd:ddZ";
  if (text.size() != kShape.size()) return std::nullopt;
  for (std::size_t i = 0; i < text.size(); ++i) {
    if (kShape[i] != 'd' && text[i] != kShape[i]) return std::nullopt;
  }
  const auto year = digits(text, 0, 4);
  const auto month = digits(text, 5, 2);
  const auto day = digits(text, 8, 2);
  const auto hour = digits(text, 11, 2);
  const auto minute = digits(text, 14, 2);
  const auto second = digits(text, 17, 2);
  if (!year || !month || !day || !hour || !minute || !second) return std::nullopt;
  std::tm utc{};
  utc.tm_year = *year - 1900;
  utc.tm_mon = *month - 1;
  utc.tm_mday = *day;
  utc.tm_hour = *hour;
  utc.tm_min = *minute;
  utc.tm_sec = *second;
  const WallTime time(static_cast<std::int64_t>(::timegm(&utc)) * 1'000'000'000);
  // timegm accepts the 31st of February and moves it: such a text was not written by us.
  if (to_iso_text(time) != text) return std::nullopt;
  return time;
}

}  // namespace ordeal::report
