#include "controller/store/run_info.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <ctime>

namespace ordeal::report {
namespace {

constexpr std::array<std::string_view, 4> kVerdictWords = {"valid", "vacuous", "unknown", "invalid"};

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
  if (verdict == RunVerdict::kValid) return 0;
  return verdict == RunVerdict::kInvalid ? 1 : 2;
}

std::vector<RoundResult> all_rounds(const VerdictRecord& record) {
  std::vector<RoundResult> rounds = record.rounds;
  for (const CopyResult& copy : record.copies) rounds.append_range(copy.rounds);
  std::ranges::stable_sort(rounds, {}, &RoundResult::copy);
  return rounds;
}

std::string round_label(const RoundResult& round) {
  return (round.copy == 0 ? "" : std::to_string(round.copy) + ".") + std::to_string(round.number);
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
  std::array<std::uint64_t, 4>
      by_type{};  // A branch for each type would be mispredicted at every other event.
  const auto count_of = [&by_type](OpType type) -> std::uint64_t& {
    return by_type[static_cast<std::size_t>(type)];
  };
  for (std::size_t i = 0; i < history.size(); ++i) {
    if (history.process(i) == kNemesisProcess) continue;
    ++count_of(history.type(i));
    if (history.type(i) == OpType::kFail && history.pool().as_string(history.error(i)) == "mismatch")
      ++counts.mismatch;
  }
  counts.invoked = count_of(OpType::kInvoke);
  counts.ok = count_of(OpType::kOk);
  counts.fail = count_of(OpType::kFail);
  counts.info = count_of(OpType::kInfo);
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
  std::tm utc{};
  if (::strptime(std::string(text).c_str(), "%Y-%m-%dT%H:%M:%SZ", &utc) == nullptr) return std::nullopt;
  const WallTime time(static_cast<std::int64_t>(::timegm(&utc)) * 1'000'000'000);
  // strptime and timegm also accept blanks and the 31st of February: such a text was not written by us.
  if (to_iso_text(time) != text) return std::nullopt;
  return time;
}

}  // namespace ordeal::report
