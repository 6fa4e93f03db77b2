#include "controller/player/cause.h"

#include "controller/report/headline/headline.h"
#include "controller/report/headline/situation.h"
#include "controller/timeline/faults.h"

#include <fmt/format.h>

#include <algorithm>
#include <optional>

namespace ordeal::player {
namespace {

/// The other runs together may have this many events, which take about a second.
constexpr double kEventsMax = 300'000;
/// Where whole runs would have more, they end this long after the violation.
constexpr Duration kTimeAfterViolation = seconds(2);

/// A fault of the plan, and the plan without it.
struct Suspect {
  std::string name;
  Plan without;
};

/// The times of a plan count from here.
Duration start_of_load(const sim::SimResult& run) {
  const auto load = std::ranges::find(run.summary.phases, RunPhase::kLoad, &PhaseTime::phase);
  return load == run.summary.phases.end() ? Duration() : load->from;
}

std::string fault_name(const FaultRequest& request) {
  return fmt::format("{} fault{}", request.fault, request.shape.empty() ? "" : " (" + request.shape + ")");
}

std::vector<Suspect> suspects_of(const Plan& plan, Duration load_start) {
  std::vector<Suspect> suspects;
  for (std::ptrdiff_t i = 0; const FaultEvent& event : plan.fault_events) {
    const bool is_timed = !event.trigger && event.round == 0;
    const std::string when = is_timed ? " at " + report::short_moment(load_start + event.at) : "";
    suspects.push_back({"the " + fault_name(event.request) + when, plan});
    std::vector<FaultEvent>& events = suspects.back().without.fault_events;
    events.erase(events.begin() + i++);
  }
  for (std::ptrdiff_t i = 0; const FaultRequest& request : plan.standing_faults) {
    suspects.push_back({"the standing " + fault_name(request), plan});
    std::vector<FaultRequest>& standing = suspects.back().without.standing_faults;
    standing.erase(standing.begin() + i++);
  }
  if (plan.random_faults) {
    suspects.push_back({"the random faults", plan});
    suspects.back().without.random_faults.reset();
  }
  return suspects;
}

class Trials {
 public:
  Trials(const sim::SimOptions& how, const sim::SimResult& known) : how_(how), known_(known) {}

  /// None: the simulator refuses the plan.
  [[nodiscard]] std::optional<bool> fails(const Plan& plan) const {
    const Result<sim::SimResult> result = sim::simulate(plan, known_.seed, how_);
    if (!result.ok()) return std::nullopt;
    return result->bad() && result->kind == known_.kind;
  }

  /// The plan without what comes after the violation, whose time counts from the start of the load. None:
  /// trying it takes too long.
  [[nodiscard]] std::optional<Plan> up_to(Plan plan, Duration violation) const {
    plan.expect_faults = 0;
    Plan cut = plan;
    std::erase_if(cut.fault_events, [&](const FaultEvent& event) { return event.at > violation; });
    if (!is_affordable(cut)) cut.time_limit = std::min(cut.time_limit, violation + kTimeAfterViolation);
    if (!is_affordable(cut)) return std::nullopt;
    for (FaultEvent& event : cut.fault_events)
      event.length = std::min(event.length, cut.time_limit - event.at);
    if (cut == plan || fails(cut).value_or(false)) return cut;
    return is_affordable(plan) ? std::optional(plan) : std::nullopt;
  }

 private:
  [[nodiscard]] bool is_affordable(const Plan& plan) const {
    const std::size_t runs = plan.fault_events.size() + plan.standing_faults.size() + 2;
    const double pace =
        static_cast<double>(known_.events) / std::max(known_.length, milliseconds(1)).seconds();
    return static_cast<double>(runs) * pace * plan.time_limit.seconds() <= kEventsMax;
  }

  const sim::SimOptions& how_;
  const sim::SimResult& known_;
};

}  // namespace

std::string tell_cause(const Plan& plan, const sim::SimOptions& how, const sim::SimResult& known,
                       const HistoryTable& history, const report::VerdictRecord& verdict,
                       const std::vector<report::LeaderInterval>& leaders) {
  const std::string& headline = verdict.headline.text;
  if (!known.bad() || headline.empty() || report::faults_of(history).empty()) return headline;
  std::string untested = headline + " Whether it needs these faults was not tested.";
  const Trials trials(how, known);
  const Duration load_start = start_of_load(known);
  const std::optional<Plan> tried =
      trials.up_to(plan, verdict.headline.time.value_or(known.length) - load_start);
  if (!tried) return untested;
  const std::vector<Suspect> suspects = suspects_of(*tried, load_start);
  std::vector<std::string> needed;
  for (const Suspect& suspect : suspects) {
    const std::optional<bool> fails = trials.fails(suspect.without);
    if (!fails) return untested;
    if (!*fails) needed.push_back(suspect.name);
  }
  const std::string plain = report::headline_without_faults(history, verdict.findings, leaders, plan.nodes);
  if (!needed.empty()) {
    // The headline would name some of the random faults, which were tried only as a whole.
    const bool needs_all = needed.size() == suspects.size() && !tried->random_faults;
    return fmt::format("{} With this seed, it needs {}.", needs_all ? headline : plain,
                       report::join_words(needed));
  }
  Plan calm = *tried;
  calm.fault_events.clear();
  calm.standing_faults.clear();
  calm.random_faults.reset();
  if (suspects.size() <= 1 || trials.fails(calm).value_or(false))
    return plain + " With this seed, it also happens without any fault.";
  return plain + " With this seed, it needs faults, but no particular one.";
}

}  // namespace ordeal::player
