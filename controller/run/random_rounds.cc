#include "controller/run/random_rounds.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

namespace ordeal {
namespace {

constexpr Duration kBaselineLoadMax = seconds(5);

std::string card_words(const FaultRequest& card) {
  const std::string name = card.reject ? "reject" : card.shape.empty() ? card.fault : card.shape;
  return fmt::format("{} {}{}{}", name, card.role.empty() ? card.target : card.role,
                     card.to.empty() ? "" : "→", card.to);
}

}  // namespace

RandomRounds::RandomRounds(const Plan& plan, FaultRunner& faults, Examiner& examiner, Tally& tally,
                           const Rng& rng)
    : plan_(plan),
      random_(plan.random_faults.value()),
      faults_(faults),
      examiner_(examiner),
      tally_(tally),
      rng_(rng.split("deck")),
      draws_(
          [&] {
            RandomFaults drawn = random_;
            // Then only the times are drawn here, and a kind need not fit the cluster as a whole.
            if (drawn.follows_dependencies) drawn.deck.emplace_back();
            return drawn;
          }(),
          {}, random_.gap_max + random_.duration_max, plan.nodes, rng.split("schedule")) {}

std::vector<FaultRequest> RandomRounds::untried() const {
  const Checkup& seen = examiner_.health().learned();
  std::vector<FaultRequest> deck = deck_of(plan_, seen.running, seen.connections);
  std::erase_if(deck, [&](const FaultRequest& card) { return std::ranges::count(tried_, card) > 0; });
  return deck;
}

bool RandomRounds::begin_next(MonotonicTime now) {
  const std::vector<FaultRequest> cards =
      random_.follows_dependencies ? untried() : std::vector<FaultRequest>();
  std::vector<DueFault> drawn = draws_.take(random_.gap_max);
  if (drawn.empty() || (random_.follows_dependencies && cards.empty())) return false;
  draws_.random_ended(Duration());
  DueFault& due = drawn.front();
  // A fault that the end of the load would cut short proves less than its record says.
  stage_ = round_ > 0 && now + due.length > load_limit_ ? Stage::kOutOfTime : Stage::kFault;
  if (stage_ == Stage::kOutOfTime) return true;
  if (!cards.empty()) due.request = tried_.emplace_back(rng_.pick(cards));
  fault_.clear();
  ++round_;
  faults_.enqueue(std::move(due), now);
  return true;
}

bool RandomRounds::run_due(Now now, MonotonicTime load_start, RunOutput& output) {
  load_limit_ = load_start + plan_.time_limit;
  // A system's own fault may come back after its heal, and a node may have to be started again.
  if (stage_ == Stage::kRecovery && !faults_.quiet()) stage_ = Stage::kFault;
  switch (stage_) {
    case Stage::kBaseline: {
      const Duration wait =
          examiner_.baseline().is_complete() ? Duration() : std::min(kBaselineLoadMax, plan_.time_limit / 5);
      if (now.monotonic < load_start + std::max(wait, draws_.next().value_or(Duration()))) return true;
      return examiner_.baseline().conclude(now.monotonic, output) && begin_next(now.monotonic);
    }
    case Stage::kFault:
      if (fault_.empty()) fault_ = fmt::format("{}", fmt::join(faults_.in_force(), ", "));
      if (!faults_.quiet()) return true;
      stage_ = Stage::kRecovery;
      healed_ = now.monotonic;
      examiner_.begin_round_recovery(now.monotonic);
      return true;
    case Stage::kRecovery:
      return run_recovery(now, output);
    case Stage::kOutOfTime:
      return true;
  }
  return false;
}

bool RandomRounds::run_recovery(Now now, RunOutput& output) {
  using Result = Examiner::RoundRecovery;
  const Result result =
      examiner_.run_round_recovery(now, healed_ + draws_.next().value_or(Duration()), output);
  if (result == Result::kOpen) return true;
  const bool was_restarted = std::exchange(is_restarting_, false);
  const std::string round =
      was_restarted ? "restart"
                    : fmt::format("round {} ({})", round_, fault_.empty() ? "no fault took effect" : fault_);
  if (result == Result::kRecovered) {
    output.notes.push_back(round + ": recovered");
    return begin_next(now.monotonic);
  }
  is_restarting_ =
      result == Result::kFailed && !was_restarted && !plan_.system.is_attached && !plan_.stop_at_violation;
  output.notes.push_back(fmt::format("{}: did not recover, so {}", round,
                                     is_restarting_ ? "all nodes are restarted" : "the load ends"));
  // A finding outranks this. If the verdict excuses that finding, the restart must not make the run valid.
  if (result == Result::kFailed && !was_restarted)
    tally_.blame("probes-failed", "the system did not recover from " + round);
  if (!is_restarting_) {
    tally_.leave_unchecked(
        "rounds-unplayed",
        fmt::format("further faults, because the system did not recover in time after round {}", round_));
    return false;
  }
  std::vector<NodeId> nodes;
  for (const auto& [node, shown] : examiner_.nodes().all()) {
    if (!examiner_.nodes().is_excused(node) && !examiner_.health().has_finished(node)) nodes.push_back(node);
  }
  if (!nodes.empty())
    faults_.restart(std::move(nodes), FaultRunner::Restart::kAfterFailedRound, now.monotonic, output);
  return true;
}

void RandomRounds::load_ended() {
  std::vector<std::string> names;
  for (const FaultRequest& card : random_.follows_dependencies ? untried() : std::vector<FaultRequest>())
    names.push_back(card_words(card));
  if (!names.empty())
    tally_.leave_unchecked("rounds-unplayed",
                           fmt::format("{}, because the load ended first", fmt::join(names, ", ")));
}

}  // namespace ordeal
