#include "controller/verdict/copies.h"

#include "common/check.h"
#include "controller/plan/plan.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <array>
#include <ranges>
#include <tuple>

namespace ordeal::verdict {
namespace {

using report::RunVerdict;
using report::VerdictRecord;

constexpr std::string_view kOtherCopies = "other-copies";

/// These say that something never happened. One copy in which it did is enough for the run.
bool needs_all_copies(std::string_view code) {
  constexpr std::array<std::string_view, 6> kCodes = {"no-round-passed",      "too-few-faults",
                                                      "fault-without-effect", "no-faults",
                                                      "longer-faults",        "no-failover"};
  return std::ranges::contains(kCodes, code);
}

RunVerdict deciding_verdict(const VerdictRecord& record) {
  return record.without_known.value_or(record.verdict);
}

/// A new symptom outranks a known one. Among equals, the copy with more to show leads.
auto rank_of(const VerdictRecord& record) {
  const auto failed =
      std::ranges::count(record.rounds, report::RoundOutcome::kFailed, &report::RoundResult::outcome);
  const auto unusual =
      std::ranges::count_if(record.rounds, [](const auto& round) { return !round.anomalies.empty(); });
  return std::tuple(deciding_verdict(record) == RunVerdict::kInvalid, record.verdict, failed, unusual);
}

std::vector<report::RoundResult> rounds_of_copy(std::vector<report::RoundResult> rounds, std::uint32_t copy) {
  for (report::RoundResult& round : rounds) round.copy = copy;
  return rounds;
}

class Join {
 public:
  Join(std::uint32_t leader, const CopyRecords& records)
      : leader_(leader), records_(records), run_(*records.at(leader)) {}

  VerdictRecord join() && {
    run_.copy = leader_;
    run_.copies.clear();
    run_.rounds = rounds_of_copy(std::move(run_.rounds), leader_);
    std::erase_if(run_.vacuous, [&](const VacuousReason& reason) { return !holds_for_run(reason); });
    std::erase_if(run_.unchecked, [&](const Unchecked& entry) { return !holds_for_run(entry); });
    for (const auto& [number, record] : records_) {
      if (!record.ok()) {
        run_.vacuous.emplace_back(
            "copy-lost",
            fmt::format("copy {} had rounds to run, and has no verdict: {}", number, record.error().message));
      } else if (number != leader_) {
        add(number, *record);
      }
    }
    conclude();
    return std::move(run_);
  }

 private:
  template <class Predicate>
  [[nodiscard]] bool all_judged(Predicate holds) const {
    return std::ranges::all_of(records_ | std::views::values,
                               [&](const auto& record) { return !record.ok() || holds(*record); });
  }

  /// A plan that expects more operations than the default has only one copy.
  [[nodiscard]] bool has_enough_operations() const {
    std::uint64_t ok = 0;
    for (const Result<VerdictRecord>& record : records_ | std::views::values)
      ok += record.ok() ? record->operations.ok : 0;
    return ok >= Plan().expect_operations;
  }

  [[nodiscard]] bool holds_for_run(const VacuousReason& reason) const {
    if (reason.code == VacuousReason::kTooFewOperations) return !has_enough_operations();
    return !needs_all_copies(reason.code) || all_judged([&](const VerdictRecord& record) {
      return std::ranges::contains(record.vacuous, reason.code, &VacuousReason::code);
    });
  }

  [[nodiscard]] bool holds_for_run(const Unchecked& entry) const {
    // A fault without an effect is named, so the entry is true of the run too.
    if (entry.code == "fault-without-effect" || !needs_all_copies(entry.code))
      return entry.code != kOtherCopies;
    return all_judged([&](const VerdictRecord& record) {
      return std::ranges::contains(record.unchecked, entry.code, &Unchecked::code);
    });
  }

  void add(std::uint32_t number, const VerdictRecord& other) {
    run_.copies.push_back({number, other.verdict, other.headline.text, other.headline.kind, other.operations,
                           other.faults, rounds_of_copy(other.rounds, number)});
    run_.healed = run_.healed && other.healed;
    for (const VacuousReason& reason : other.vacuous) {
      const VacuousReason named(reason.code, fmt::format("in copy {}, {}", number, reason.text));
      if (!needs_all_copies(reason.code) && holds_for_run(reason) &&
          !std::ranges::contains(run_.vacuous, reason) && !std::ranges::contains(run_.vacuous, named))
        run_.vacuous.push_back(named);
    }
    for (const Unchecked& entry : other.unchecked) {
      const bool is_told = needs_all_copies(entry.code) && entry.code != "fault-without-effect";
      if (!is_told && holds_for_run(entry) && !std::ranges::contains(run_.unchecked, entry))
        run_.unchecked.push_back(entry);
    }
    for (const report::Excused& entry : other.excused) {
      if (!std::ranges::contains(run_.excused, entry)) run_.excused.push_back(entry);
    }
    for (const std::string& gray : other.gray_failures) {
      if (!std::ranges::contains(run_.gray_failures, gray)) run_.gray_failures.push_back(gray);
    }
  }

  void conclude() {
    RunVerdict deciding = run_.vacuous.empty() ? RunVerdict::kValid : RunVerdict::kVacuous;
    bool has_known = false;
    for (const Result<VerdictRecord>& record : records_ | std::views::values) {
      if (!record.ok()) continue;
      // The reasons that are left decide whether the run is vacuous.
      if (deciding_verdict(*record) > RunVerdict::kVacuous)
        deciding = std::max(deciding, deciding_verdict(*record));
      has_known = has_known || record->without_known;
    }
    run_.verdict = has_known ? RunVerdict::kInvalid : deciding;
    run_.without_known = has_known ? std::optional(deciding) : std::nullopt;
    run_.exit_code = report::exit_code(deciding);
    if (deciding != RunVerdict::kInvalid) return;
    // A violation outranks them, but the rounds of such a copy have shown nothing.
    for (const VacuousReason& reason : std::exchange(run_.vacuous, {})) {
      const Unchecked entry{"copy-vacuous", "some rounds, because " + reason.text};
      if (!std::ranges::contains(run_.unchecked, entry)) run_.unchecked.push_back(entry);
    }
  }

  const std::uint32_t leader_;
  const CopyRecords& records_;
  VerdictRecord run_;
};

}  // namespace

std::uint32_t leading_copy(const CopyRecords& records) {
  std::uint32_t leader = 0;
  for (const auto& [number, record] : records) {
    if (record.ok() && (leader == 0 || rank_of(*record) > rank_of(*records.at(leader)))) leader = number;
  }
  ORDEAL_CHECK(leader != 0);
  return leader;
}

VerdictRecord join_copies(std::uint32_t leader, const CopyRecords& records) {
  return Join(leader, records).join();
}

VerdictRecord verdict_of_copy(std::uint32_t copy, const CopyRecords& records,
                              const std::vector<std::string>& unclaimed) {
  const bool leads = copy == leading_copy(records);
  VerdictRecord record = leads && records.size() > 1 ? join_copies(copy, records) : *records.at(copy);
  if (!leads) {
    record.unchecked.push_back(
        {std::string(kOtherCopies),
         fmt::format("the rounds of the other copies. This is only copy {}, and the run's own folder has the "
                     "verdict for all",
                     copy)});
  } else if (!unclaimed.empty()) {
    record.unchecked.push_back(
        {"rounds-unplayed",
         fmt::format("the rounds of {}, because the load ended first", fmt::join(unclaimed, ", "))});
  }
  return record;
}

}  // namespace ordeal::verdict
