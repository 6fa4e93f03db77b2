#include "controller/run/races/race_rounds.h"

#include "controller/run/commands/command_terms.h"

namespace ordeal {

RaceRounds::RaceRounds(const ExaminerPart& part, Parts parts)
    : CommandWatch(part, parts.pool, parts.recorder),
      health_(parts.health),
      invariant_(parts.invariant),
      schedule_(plan_, tally_),
      player_(plan_, parts.pool, parts.faults, schedule_, std::move(parts.record)) {}

void RaceRounds::ended(ClientPool::Ended ended) {
  if (player_.owns(ended.slot)) {
    player_.ended(std::move(ended));
  } else {
    CommandWatch::ended(std::move(ended));
  }
}

void RaceRounds::stop(RunOutput& output) {
  player_.stop(output);
  CommandWatch::stop(output);
}

RacePlayer::Cast RaceRounds::cast_of(const RacePlay& play) {
  const auto next_mark = [&] {
    Rng unused(0);
    return *workload_.next(unused, {}).value().value.as_string();
  };
  RacePlayer::Cast cast;
  cast.marks[0] = next_mark();
  cast.marks[1] = play.senders == Senders::kTwoMarks ? next_mark() : cast.marks[0];
  // The requests go to two replicas if there are two, because a lock in memory would hide the race within
  // one.
  std::vector<NodeId> serving;
  for (const auto& [node, shown] : nodes_.all()) {
    if (shown.is_entry && shown.served && !nodes_.is_passive(node)) {
      serving.push_back(node);
    } else if (!health_.has_finished(node)) {
      cast.stores.push_back(node);
    }
  }
  if (serving.empty()) serving = nodes_.entries();
  cast.entries = {serving.front(), serving[1 % serving.size()]};
  if (asked_ == kNoNode) asked_ = serving.front();
  cast.reader = asked_;
  return cast;
}

void RaceRounds::run_due(Now now, RunOutput& output) {
  began_ = began_.value_or(now.monotonic);
  if (is_over_) return;
  if (std::optional<RacePlay> play = player_.run_due(now, output)) {
    recorder_.append(make_op(kNemesisProcess, kRacePlay, {}, JsonFields::write(*play)), now.monotonic,
                     output);
    schedule_.played(*std::move(play));
  }
  while (!player_.is_playing()) {
    if (is_round_over_) {
      invariant_.watch(now, /*no_fault=*/true, /*is_idle=*/true, output);
      if (!invariant_.run_after_heal(now.monotonic)) return;
      is_over_ = !schedule_.next_round(now.monotonic < *began_ + plan_.time_limit, output);
      if (is_over_) break;
    }
    const Duration time = recorder_.since_start(now.monotonic);
    std::optional<PlayOrder> order = schedule_.next_play(time);
    is_round_over_ = !order;
    if (!order) {
      // A round counts as a fault for the invariant, so that `check` runs after each.
      invariant_.watch(now, /*no_fault=*/false, /*is_idle=*/true, output);
      continue;
    }
    order->play.began = time;
    RacePlayer::Cast cast = cast_of(order->play);
    player_.begin(*std::move(order), std::move(cast), now, output);
  }
  if (is_over_ && !player_.why_no_holds().empty())
    tally_.leave_unchecked("calls-unheld", "races that need a held call, because " + player_.why_no_holds());
}

}  // namespace ordeal
