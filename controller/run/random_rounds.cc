#include "controller/run/random_rounds.h"

#include "checkers/simple/round_terms.h"
#include "controller/plan/limit_rules.h"
#include "controller/plan/round_choice.h"
#include "controller/plan/round_claims.h"
#include "controller/plan/round_rules.h"
#include "controller/plan/stand_ins.h"

#include <fmt/format.h>
#include <fmt/ranges.h>
#include <numeric>
#include <ranges>

namespace ordeal {
namespace {

constexpr Duration kBaselineLoadMax = seconds(5);
/// No whole number of seconds, or a client's idle timer and its retry timer would expire together.
constexpr Duration kRestBeforeOutage = milliseconds(3500);

/// A restart clears what a component has leaked in the faults of its dependencies. So the restarts of callers
/// come first, and leaks add up over the other rounds.
std::vector<FaultRequest> earliest_cards(const std::vector<FaultRequest>& cards, const Checkup& seen) {
  std::vector<FaultRequest> restarts = cards;
  std::erase_if(restarts, [&](const FaultRequest& card) {
    const auto is_caller = [&](const auto& connection) { return connection.first == card.role; };
    const FaultTraits& traits = fault_traits(card.fault);
    const bool restarts_it = traits.is_change() || traits.shape(card.shape).effect == FaultEffect::kStops;
    return !restarts_it || std::ranges::none_of(seen.connections, is_caller);
  });
  return restarts.empty() ? cards : restarts;
}

/// The cards that have had the fewest tries, so that each gets its first before any gets its second.
std::vector<FaultRequest> next_in_turn(std::vector<FaultRequest> cards,
                                       const std::vector<FaultRequest>& tried, std::int64_t tries_max) {
  const auto tries_of = [&](const FaultRequest& card) { return std::ranges::count(tried, card); };
  std::int64_t fewest = tries_max - 1;
  for (const FaultRequest& card : cards) fewest = std::min(fewest, tries_of(card));
  std::erase_if(cards, [&](const FaultRequest& card) { return tries_of(card) > fewest; });
  return cards;
}

}  // namespace

RandomRounds::RandomRounds(const Plan& plan, FaultRunner& faults, Examiner& examiner, Tally& tally,
                           Recorder& recorder, const Rng& rng)
    : plan_(plan),
      random_(plan.random_faults.value()),
      faults_(faults),
      examiner_(examiner),
      tally_(tally),
      recorder_(recorder),
      rng_(rng.split("deck")),
      draws_(
          [&] {
            RandomFaults drawn = random_;
            // Then only the times are drawn here, and a kind need not fit the cluster as a whole.
            if (drawn.follows_dependencies) drawn.deck.emplace_back();
            if (!drawn.follows_dependencies) drawn.deck = chosen_deck(plan, {}, {});
            return drawn;
          }(),
          {}, random_.gap_max + random_.duration_max, plan.nodes, rng.split("schedule")) {}

std::vector<FaultRequest> RandomRounds::untried() const {
  const Checkup& seen = examiner_.health().learned();
  return next_in_turn(own_cards(chosen_deck(plan_, seen.running, seen.connections), false), tried_,
                      plan_.rounds_repeat);
}

std::vector<FaultRequest> RandomRounds::untried_outages() const {
  const Checkup& seen = examiner_.health().learned();
  return next_in_turn(own_cards(chosen_outages(plan_, seen.running, seen.connections), true), tried_outages_,
                      plan_.rounds_repeat);
}

std::vector<FaultRequest> RandomRounds::own_cards(std::vector<FaultRequest> cards, bool is_long) const {
  if (plan_.claims == nullptr) return cards;
  const RoundShares& shares = plan_.claims->shares();
  std::erase_if(cards,
                [&](const FaultRequest& card) { return !shares.is_own(group_of_round(card, is_long)); });
  return cards;
}

/// The largest groups come first, so that the copies end at about the same time. The long outages come last,
/// because their longer limit for the recovery would also cover the next round.
void RandomRounds::claim_next_group(MonotonicTime now) {
  const bool has_time = round_ == 0 || now + usual_round_length() <= load_limit_;
  if (plan_.claims == nullptr || (has_time && !untried().empty()) || !untried_outages().empty()) return;
  const Checkup& seen = examiner_.health().learned();
  std::map<std::string, int> sizes;
  for (const FaultRequest& card : chosen_deck(plan_, seen.running, seen.connections))
    ++sizes[group_of_round(card, false)];
  for (const FaultRequest& card : chosen_outages(plan_, seen.running, seen.connections))
    sizes[group_of_round(card, true)] = 0;
  // A copy that began later may still have the time for them.
  if (!has_time)
    std::erase_if(sizes, [&](const auto& group) { return group.second > 0 || !random_.overtime; });
  auto groups = sizes | std::views::keys | std::ranges::to<std::vector>();
  std::ranges::stable_sort(groups, std::greater(), [&](const std::string& group) { return sizes.at(group); });
  plan_.claims->claim(groups, seen.connections);
}

bool RandomRounds::may_restart() const {
  return !plan_.system.is_attached && !plan_.stop_at_violation && !ends_at_failed_round(plan_);
}

std::string RandomRounds::name_of(const FaultRequest& card, bool is_long) const {
  return is_long ? name_of_outage(card) : name_of_fault(card, "", node_names_of(plan_));
}

Duration RandomRounds::usual_round_length() const {
  // A guess until a round has ended. A recovery is watched for at least a second, and again after the gap.
  if (lengths_.empty()) return random_.duration_max + random_.gap_max + seconds(2);
  return std::accumulate(lengths_.begin(), lengths_.end(), Duration()) / std::ssize(lengths_);
}

/// Whether a further short round would take the time of a long outage, which often finds the worst bug. The
/// short rounds keep a third of the time limit.
bool RandomRounds::is_outage_due(MonotonicTime now) const {
  if (random_.overtime || round_ == 0) return false;
  const Duration long_round = kRestBeforeOutage + random_.outage + usual_round_length();
  const std::int64_t fitting = (plan_.time_limit * 2 / 3).ns() / long_round.ns() - std::ssize(tried_outages_);
  const std::int64_t owed = std::min<std::int64_t>(fitting, std::ssize(untried_outages()));
  return owed > 0 && now + usual_round_length() + long_round * owed > load_limit_;
}

bool RandomRounds::begin_outage(MonotonicTime now) {
  const std::vector<FaultRequest> outages = untried_outages();
  if (outages.empty() || (!random_.overtime && now + kRestBeforeOutage + random_.outage > load_limit_))
    return false;
  due_ = {outages.front(), random_.outage, /*random=*/true};
  due_.prefers_leader = true;
  tried_outages_.push_back(due_.request);
  is_long_ = true;
  begin_round(now);
  return true;
}

void RandomRounds::begin_round(MonotonicTime now) {
  ++round_;
  fault_.clear();
  upgrades_before_ = faults_.upgrades();
  began_ = now;
  overdue_since_.reset();
  restarted_.reset();
  stage_ = is_long_ ? Stage::kRest : Stage::kFault;
  if (!is_long_) faults_.enqueue(due_, now);
}

bool RandomRounds::holds_load() const {
  return stage_ == Stage::kRest || (is_long_ && stage_ == Stage::kFault && fault_.empty());
}

bool RandomRounds::begin_next(MonotonicTime now) {
  claim_next_group(now);
  std::vector<FaultRequest> cards = random_.follows_dependencies ? untried() : std::vector<FaultRequest>();
  std::vector<DueFault> drawn = draws_.take(random_.gap_max);
  if (drawn.empty()) return false;
  // The nodes may have turned out not to support the chosen faults.
  if (!random_.follows_dependencies && has_choice(plan_) && chosen_deck(plan_, {}, {}).empty()) return false;
  draws_.random_ended(Duration());
  if (random_.follows_dependencies && cards.empty()) return begin_outage(now);
  // The longer limit of a long outage would also cover a short round after it.
  if (has_dropped_rounds_) return begin_outage(now);
  has_dropped_rounds_ = random_.follows_dependencies && is_outage_due(now) && begin_outage(now);
  if (has_dropped_rounds_) return true;
  // A fault that the end of the load would cut short proves less than its record says.
  if (round_ > 0 && now + drawn.front().length + rest_for_limits(plan_) > load_limit_) {
    stage_ = Stage::kOutOfTime;
    return !random_.overtime || begin_outage(now);
  }
  due_ = std::move(drawn.front());
  // A plan that ends at its time limit would play little else.
  if (random_.overtime) cards = earliest_cards(cards, examiner_.health().learned());
  if (!cards.empty()) due_.request = tried_.emplace_back(rng_.pick(cards));
  is_long_ = false;
  begin_round(now);
  return true;
}

bool RandomRounds::run_due(Now now, MonotonicTime load_start, RunOutput& output) {
  load_limit_ = load_start + plan_.time_limit;
  // A system's own fault may come back after its heal, and a node may have to be started again.
  if (stage_ == Stage::kRecovery && !faults_.quiet()) stage_ = Stage::kFault;
  switch (stage_) {
    case Stage::kBaseline: {
      // The first copy shows in this time how much of the machine a copy needs.
      const bool is_measured = plan_.claims != nullptr && plan_.claims->shares().copy == 1;
      const Duration wait = is_measured ? kBaselineLoadMax
                            : examiner_.baseline().is_complete()
                                ? Duration()
                                : std::min(kBaselineLoadMax, plan_.time_limit / 5);
      if (now.monotonic <
          load_start + std::max({wait, draws_.next().value_or(Duration()), metrics_delay(plan_)}))
        return true;
      return examiner_.baseline().conclude(now.monotonic, output) && begin_next(now.monotonic);
    }
    case Stage::kRest:
      if (now.monotonic < began_ + kRestBeforeOutage) return true;
      output.steps.push_back(
          fmt::format("a long outage: {} {} for {}", due_.request.role,
                      due_.request.is(FaultKind::kKill) ? "stays down" : "has a replica cut off",
                      print_duration(due_.length)));
      faults_.enqueue(due_, now.monotonic);
      stage_ = Stage::kFault;
      return true;
    case Stage::kFault:
      if (fault_.empty()) fault_ = fmt::format("{}", fmt::join(faults_.in_force(), ", "));
      // An upgrade whose new program never answers cannot be verified.
      if (fault_.empty() && faults_.upgrades() > upgrades_before_) fault_ = faults_.last_upgrade();
      if (faults_.quiet()) begin_recovery(now.monotonic, output);
      return true;
    case Stage::kRecovery:
      return run_recovery(now, output);
    case Stage::kOutOfTime:
      return true;
  }
  return false;
}

void RandomRounds::begin_recovery(MonotonicTime now, RunOutput& output) {
  if (is_long_ && healed_ <= began_) {
    // A back-off that doubles can be twice as long as the outage was.
    const Duration extra = due_.length * 2;
    examiner_.postpone_limits(began_, now + extra);
    recorder_.append(make_op(kNemesisProcess, kLongOutage, {}, Value::Map{{"extra_ns", extra.ns()}}), now,
                     output);
  }
  stage_ = Stage::kRecovery;
  healed_ = now;
  examiner_.begin_round_recovery(now);
}

void RandomRounds::stalled(Duration length, MonotonicTime now) {
  stalls_.add(recorder_.since_start(now) - length, recorder_.since_start(now));
}

bool RandomRounds::was_busy(MonotonicTime from, MonotonicTime to) const {
  return stalls_.disturb(recorder_.since_start(from), recorder_.since_start(to));
}

Value::Map RandomRounds::span_of_round(MonotonicTime end) const {
  return {{"from", recorder_.since_start(began_).ns()}, {"to", recorder_.since_start(end).ns()}};
}

std::string RandomRounds::round_words() const {
  if (restarted_) return "restart";
  return fmt::format("round {} ({})", round_, fault_.empty() ? "no fault took effect" : fault_);
}

std::string RandomRounds::advice_on_start() const {
  if (!due_.request.is(FaultKind::kKill) && !due_.request.is(FaultKind::kShutdown)) return "";
  const Duration limit =
      plan_.expect_recovery + (plan_.system.declares_start_timeout ? plan_.system.start_timeout : Duration());
  return fmt::format(". If it only needs more than {} to start, raise start_timeout in system.yaml",
                     print_duration(limit));
}

bool RandomRounds::waits_longer(MonotonicTime now, RunOutput& output) {
  if (restarted_ || examiner_.has_crash()) return false;
  if (!overdue_since_) {
    if (!was_busy(now - plan_.expect_recovery, now)) return false;
    overdue_since_ = now;
    output.notes.push_back(fmt::format("{}: the machine is busy, so the recovery gets {} more", round_words(),
                                       print_duration(plan_.expect_recovery * 2)));
  }
  return now < *overdue_since_ + plan_.expect_recovery * 2;
}

bool RandomRounds::run_recovery(Now now, RunOutput& output) {
  using Result = Examiner::RoundRecovery;
  const Result result = examiner_.run_round_recovery(
      now, healed_ + std::max(draws_.next().value_or(Duration()), rest_for_limits(plan_)), output);
  if (result == Result::kOpen) return true;
  if (result == Result::kRecovered) return recovered(now.monotonic, output);
  if (result != Result::kFailed || !waits_longer(now.monotonic, output))
    return restart_or_end(result == Result::kFailed, now.monotonic, output);
  examiner_.look_again(now.monotonic);
  return true;
}

bool RandomRounds::recovered(MonotonicTime now, RunOutput& output) {
  std::optional<Value::Map> repeated = std::exchange(late_round_, std::nullopt);
  const bool has_time = random_.overtime || now + due_.length <= load_limit_;
  if (overdue_since_ && !restarted_ && !repeated && has_time) {
    output.notes.push_back(round_words() + ": recovered late, so it is repeated once");
    late_round_ = span_of_round(now);
    begin_round(now);
    return true;
  }
  if (repeated && !overdue_since_ && !restarted_ && !fault_.empty())
    recorder_.append(make_op(kNemesisProcess, kRoundRepeated, {}, *std::move(repeated)), now, output);
  // A cure proves nothing if the machine became idle just then.
  if (overdue_since_ && restarted_ &&
      (was_busy(*restarted_, now) || !was_busy(*restarted_ - plan_.expect_recovery, *restarted_)))
    recorder_.append(make_op(kNemesisProcess, kCuredByRestart, {}, span_of_round(*restarted_)), now, output);
  output.steps.push_back(round_words() + ": recovered");
  if (!restarted_ && !fault_.empty()) ++passes_[name_of(due_.request, is_long_)];
  if (!is_long_ && !restarted_) lengths_.push_back(now - began_);
  return begin_next(now);
}

bool RandomRounds::restart_or_end(bool has_failed, MonotonicTime now, RunOutput& output) {
  has_failed_ = true;
  const bool restarts = has_failed && !restarted_ && may_restart();
  output.notes.push_back(fmt::format("{}: {}, so {}", round_words(),
                                     ends_at_failed_round(plan_) && has_failed ? "failed" : "did not recover",
                                     restarts ? "all nodes are restarted" : "the load ends"));
  // A finding outranks this. If the verdict excuses that finding, the restart must not make the run valid.
  if (has_failed && !restarted_) {
    const std::string why = "the system did not recover from " + round_words() + advice_on_start();
    // If this failure is a known one, the run can still pass.
    restarts && !plan_.system.known.empty() ? tally_.blame_in_the_end(kRoundFailed, why)
                                            : tally_.blame(kRoundFailed, why);
  }
  if (!restarts) {
    tally_.leave_unchecked(
        "rounds-unplayed",
        ends_at_failed_round(plan_)
            ? fmt::format("further faults, because {} ended the load after round {}",
                          plan_.is_inspected ? "--inspect" : "a failure", round_)
            : fmt::format("further faults, because the system did not recover in time after round {}",
                          round_));
    return false;
  }
  restarted_ = now;
  std::vector<NodeId> nodes;
  for (const auto& [node, shown] : examiner_.nodes().all()) {
    if (is_stand_in(plan_, node)) continue;
    if (!examiner_.nodes().is_excused(node) && !examiner_.health().has_finished(node)) nodes.push_back(node);
  }
  if (!nodes.empty()) faults_.restart(std::move(nodes), FaultRunner::Restart::kAfterFailedRound, now, output);
  return true;
}

std::optional<Duration> RandomRounds::time_left(MonotonicTime now) const {
  if (!random_.follows_dependencies) return std::nullopt;
  const Duration each = usual_round_length();
  const Duration long_round = kRestBeforeOutage + random_.outage + each;
  const Duration present = round_ == 0 ? Duration() : began_ + (is_long_ ? long_round : each) - now;
  const Checkup& seen = examiner_.health().learned();
  const RoundShares shares = plan_.claims != nullptr ? plan_.claims->shares() : RoundShares{.is_alone = true};
  const std::vector<std::string> unclaimed = shares.unclaimed();
  const auto left = [&](const std::vector<FaultRequest>& cards, bool is_long) {
    const Duration length = is_long ? long_round : each;
    Duration sum = Duration() - length * std::ssize(is_long ? tried_outages_ : tried_);
    for (const FaultRequest& card : cards) {
      const std::string group = group_of_round(card, is_long);
      if (shares.is_own(group)) {
        sum = sum + length * plan_.rounds_repeat;
      } else if (!shares.players.contains(group) || std::ranges::contains(unclaimed, group)) {
        sum = sum + length / std::max(shares.copies, 1U);
      }
    }
    return std::max(sum, Duration());
  };
  return std::max(present, Duration()) + left(chosen_deck(plan_, seen.running, seen.connections), false) +
         left(chosen_outages(plan_, seen.running, seen.connections), true);
}

/// Who chooses a round wants to know whether its failure is gone, and most failures depend on timing.
void RandomRounds::note_tries() {
  if (passes_.empty()) return;
  const auto& [name, tries] =
      *std::ranges::min_element(passes_, {}, [](const auto& each) { return each.second; });
  // The least rate of failure that this many tries would have missed less than once in 20 runs.
  int percent = 1;
  for (;; ++percent) {
    double missed = 1;
    for (std::uint32_t i = 0; i < tries; ++i) missed *= (100 - percent) / 100.0;
    if (missed <= 0.05) break;
  }
  tally_.leave_unchecked(
      "few-tries",
      tries == 1
          ? fmt::format("whether a failure is gone, because {} was tried only once. Add --tries 20", name)
          : fmt::format("a failure that shows in fewer than {}% of tries. {} was tried {} times", percent,
                        name, tries));
}

void RandomRounds::load_ended() {
  const Checkup& seen = examiner_.health().learned();
  if (const Status named = check_only(plan_, seen.running, seen.connections); !named.ok())
    tally_.blame("round-not-found", "among the connections that the run saw, " + named.error().message);
  if (random_.follows_dependencies && !has_failed_ && (!random_.only.empty() || plan_.rounds_repeat > 1))
    note_tries();
  std::vector<std::string> names;
  for (const FaultRequest& card : random_.follows_dependencies ? untried() : std::vector<FaultRequest>()) {
    if (!std::ranges::contains(tried_, card)) names.push_back(name_of(card, false));
  }
  for (const FaultRequest& outage : untried_outages()) {
    if (!std::ranges::contains(tried_outages_, outage)) names.push_back(name_of(outage, true));
  }
  // The failed round has said why no more were played.
  if (!names.empty() && !(has_failed_ && ends_at_failed_round(plan_)))
    tally_.leave_unchecked("rounds-unplayed",
                           fmt::format("{}, because the load ended first", fmt::join(names, ", ")));
}

}  // namespace ordeal
