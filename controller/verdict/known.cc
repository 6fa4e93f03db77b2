// The symptoms that a team has accepted. They stay in the verdict, but only the rest sets the exit code. That
// rest needs the same evidence as any valid run, so a known symptom must not hide another one.

#include "common/user_text.h"
#include "controller/run/commands/command_terms.h"
#include "controller/run/random_rounds.h"
#include "controller/timeline/anomaly_kinds.h"
#include "controller/verdict/rounds.h"
#include "nemesis/faults/file_point.h"

#include <fmt/format.h>

#include <algorithm>
#include <span>
#include <utility>

namespace ordeal::verdict {
namespace {

using report::RoundAnomaly;
using report::RoundResult;

class KnownSymptoms {
 public:
  KnownSymptoms(const RoundFacts& facts, Decision& decision)
      : facts_(facts), decision_(decision), rounds_(decision.rounds) {
    for (const Finding& finding : decision.findings) {
      if (finding.verdict == Verdict::kInvalid && !facts.info.known.empty() &&
          (finding.checker == kFootprintsChecker || finding.checker == kRaces ||
           finding.checker == "availability"))
        placed_.append_range(time_anomalies(facts, finding));
    }
  }

  /// False: the run has no known symptom.
  bool mark() {
    bool has_known = false;
    for (RoundResult& round : rounds_) {
      for (RoundAnomaly& anomaly : round.anomalies) {
        const KnownSymptom* entry = anomaly.code == kDiffers ? nullptr : find_entry(round, anomaly);
        anomaly.known = entry != nullptr ? entry->reason : "";
        has_known = has_known || entry != nullptr;
      }
    }
    return has_known;
  }

  /// One that is certain not to be known. None: there is none.
  [[nodiscard]] std::optional<NewSymptom> find_new() const {
    std::optional<NewSymptom> without_witness;
    for (const Finding& finding : decision_.findings) {
      if (finding.verdict != Verdict::kInvalid || finding.checker == "live") continue;
      const std::vector<TimedAnomaly> timed = time_anomalies(facts_, finding);
      // What went wrong before the first fault belongs to no round.
      if (std::ranges::any_of(timed,
                              [&](const TimedAnomaly& each) { return each.to < rounds_.front().began; }))
        return NewSymptom{finding, std::nullopt};
      for (const RoundResult& round : rounds_) {
        for (const RoundAnomaly& anomaly : round.anomalies) {
          if (anomaly.code == kDiffers || count_accepting(anomaly) > 0 ||
              std::ranges::count(timed, anomaly.code, &TimedAnomaly::code) == 0)
            continue;
          NewSymptom found = tell(finding, round, anomaly);
          if (found.witness) return found;
          if (!without_witness) without_witness = std::move(found);
        }
      }
    }
    return without_witness;
  }

  /// Each failed round has given a reason, in case its outage is excused. A known outage explains that one.
  void drop_explained(std::vector<VacuousReason>& reasons) const {
    const auto is_known_failure = [](const RoundAnomaly& each) {
      return !each.of_data && !each.known.empty();
    };
    std::ptrdiff_t explained = 0;
    for (const report::TimeBounds& restart : restart_times(facts_)) {
      const auto round = std::ranges::find(rounds_, restart.earliest, &RoundResult::ended);
      explained += round != rounds_.end() && std::ranges::any_of(round->anomalies, is_known_failure) ? 1 : 0;
    }
    if (std::ranges::count(reasons, kRoundFailed, &VacuousReason::code) <= explained)
      std::erase_if(reasons, [](const VacuousReason& reason) { return reason.code == kRoundFailed; });
  }

  /// Why the run does not show that the known symptoms were the only ones. None: it does.
  [[nodiscard]] std::optional<std::string> doubt() const {
    if (facts_.plan.stop_at_violation)
      return "the load ends at the first violation, also at a known one. Leave that round out with --skip, "
             "or "
             "run without --stop-at-violation and --inspect";
    if (decision_.restart_hides_answers)
      return "an answer was wrong after Ordeal's own restart, and its checker looked no further. Leave out "
             "the round with the known outage by --skip";
    for (const RoundResult& round : rounds_) {
      for (const RoundAnomaly& anomaly : round.anomalies) {
        const std::string symptom = terminal_text(report::symptom_of(anomaly.code));
        // It is only shown, or it would be a new one.
        if (anomaly.code == kDiffers || count_accepting(anomaly) == 0) continue;
        if (count_accepting(anomaly) <= std::ptrdiff_t{anomaly.last_round - anomaly.first_round})
          return fmt::format(
              "the symptom `{}` may come from any of the rounds {} to {}, and only some of them have it as "
              "known. Run the others with --only",
              symptom, anomaly.first_round, anomaly.last_round);
        const auto accepts = [&](const RoundResult& later) { return find_entry(later, anomaly) != nullptr; };
        if (anomaly.of_data && !anomaly.exact &&
            !std::ranges::all_of(std::span(rounds_).subspan(round.number), accepts))
          return fmt::format(
              "the checker names only the first anomalies, so the known `{}` of round {} may hide one in a "
              "later round. Leave that round out with --skip",
              symptom, round.number);
      }
    }
    return std::nullopt;
  }

 private:
  /// Returns the places of the anomalies of this kind that showed in the same round.
  [[nodiscard]] std::set<std::string> places_of(const RoundAnomaly& anomaly) const {
    std::set<std::string> places;
    for (const TimedAnomaly& each : placed_) {
      const auto after = std::ranges::upper_bound(rounds_, each.to, {}, &RoundResult::began);
      if (each.code == anomaly.code && after - rounds_.begin() == anomaly.last_round)
        places.insert_range(each.places);
    }
    return places;
  }

  /// Whether it is such as "lost write at rename snap/#", and a fault of the plan waits for that call.
  [[nodiscard]] bool names_point(const KnownSymptom& entry, const std::string& symptom) const {
    return std::ranges::any_of(facts_.plan.fault_events, [&](const FaultEvent& event) {
      return event.trigger && entry.symptom == fmt::format("{} at {}", symptom, event.trigger->point.name());
    });
  }

  /// Entries such as "lost write in TABLE" accept the anomaly only if together they name all of its tables.
  [[nodiscard]] const KnownSymptom* find_entry(const RoundResult& round, const RoundAnomaly& anomaly) const {
    constexpr std::string_view kBeforeTable = " in ";
    std::set<std::string> unnamed = places_of(anomaly);
    for (const KnownSymptom& entry : facts_.info.known) {
      if (!fits_pattern(entry.round, round.name)) continue;
      for (const std::string& name : {std::string(report::symptom_of(anomaly.code)), anomaly.code}) {
        if (entry.symptom == name || names_point(entry, name)) return &entry;
        if (!entry.symptom.starts_with(std::string(name).append(kBeforeTable))) continue;
        const std::string table = entry.symptom.substr(name.size() + kBeforeTable.size());
        const auto is_named = [&](const std::string& place) { return fits_pattern(table, place); };
        if (std::erase_if(unnamed, is_named) > 0 && unnamed.empty()) return &entry;
      }
    }
    return nullptr;
  }

  /// Of the rounds that the anomaly may come from.
  [[nodiscard]] std::ptrdiff_t count_accepting(const RoundAnomaly& anomaly) const {
    return std::count_if(rounds_.begin() + anomaly.first_round - 1, rounds_.begin() + anomaly.last_round,
                         [&](const RoundResult& round) { return find_entry(round, anomaly) != nullptr; });
  }

  [[nodiscard]] NewSymptom tell(Finding finding, const RoundResult& round,
                                const RoundAnomaly& anomaly) const {
    const auto is_within = [&](const WitnessStep& step) {
      if (step.invoke >= facts_.history.size()) return false;
      const Duration time = facts_.history.time(step.invoke);
      return time >= rounds_.at(anomaly.first_round - 1).began &&
             time <= rounds_.at(anomaly.last_round - 1).ended;
    };
    const std::vector<Witness> witnesses = std::exchange(finding.witnesses, {});
    for (std::size_t i = 0; i < witnesses.size(); ++i) {
      if (witnesses[i].anomaly != anomaly.code || std::ranges::none_of(witnesses[i].stuck, is_within))
        continue;
      finding.witnesses = {witnesses[i]};
      return {std::move(finding), i};
    }
    Finding bare{finding.checker, Verdict::kInvalid, "", {}, {}};
    bare.anomaly = anomaly.code;
    bare.why = fmt::format("round {} ({}) has the symptom `{}`, and `known` does not list it there",
                           round.number, round.name, report::symptom_of(anomaly.code));
    return {std::move(bare), std::nullopt};
  }

  const RoundFacts& facts_;
  Decision& decision_;
  std::vector<RoundResult>& rounds_;
  std::vector<TimedAnomaly> placed_;  ///< Only these anomalies have places.
};

}  // namespace

void accept_known(const RoundFacts& facts, std::vector<VacuousReason> outranked, Decision& decision) {
  ORDEAL_CHECK(decision.verdict == RunVerdict::kInvalid);
  KnownSymptoms known(facts, decision);
  if (!known.mark()) return;
  decision.new_symptom = known.find_new();
  decision.without_known = RunVerdict::kInvalid;
  if (decision.new_symptom) return;
  known.drop_explained(outranked);
  // A stored run has its doubt already.
  const std::optional<std::string> doubt = known.doubt();
  if (doubt && std::ranges::count(outranked, "known-hides", &VacuousReason::code) == 0)
    outranked.emplace_back("known-hides", *doubt);
  std::vector<Finding> rest = decision.findings;
  for (Finding& finding : rest) {
    if (finding.verdict == Verdict::kInvalid) finding.verdict = Verdict::kValid;
  }
  decision.without_known = judge(rest, outranked);
  decision.vacuous = std::move(outranked);
}

}  // namespace ordeal::verdict
