#include "controller/run/rounds.h"

#include "controller/plan/limit_rules.h"
#include "controller/plan/round_rules.h"

#include <fmt/format.h>

namespace ordeal {
namespace {

/// Before the first fault, the load shows which nodes serve what, and leaves something to lose.
constexpr Duration kLeadInMin = seconds(1);
constexpr Duration kLeadInMax = seconds(5);
constexpr std::uint64_t kLeadInOperationsPerNode = 20;
constexpr Duration kRoundGap = milliseconds(200);

}  // namespace

Rounds::Rounds(const Plan& plan, FaultRunner& faults, Examiner& examiner, Tally& tally,
               const Recorder& recorder)
    : plan_(plan),
      count_(count_rounds(plan)),
      faults_(faults),
      examiner_(examiner),
      tally_(tally),
      recorder_(recorder) {}

void Rounds::enter(Stage next, MonotonicTime now) {
  ORDEAL_CHECK(next == Stage::kFaults ? stage_ != Stage::kFaults : next > stage_);
  stage_ = next;
  stage_began_ = now;
  ok_before_ = tally_.total().ok;
}

bool Rounds::begin_next(MonotonicTime now) {
  if (spans_.size() == std::size_t{count_} * plan_.rounds_repeat) return false;
  const auto round = static_cast<std::uint32_t>(spans_.size() % count_ + 1);
  faults_.begin({std::nullopt, plan_.fault_events, plan_.time_limit, plan_.nodes, Rng(0), round}, now);
  spans_.push_back({recorder_.since_start(now)});
  enter(Stage::kFaults, now);
  return true;
}

bool Rounds::awaits_limits(MonotonicTime now) const {
  const RoundSpan& round = spans_.back();
  return recorder_.since_start(now) < std::max(round.healed.value_or(Duration()) + rest_for_limits(plan_),
                                               round.recovered.value_or(Duration()) + metrics_delay(plan_));
}

bool Rounds::run_due(MonotonicTime now, MonotonicTime load_start, RunOutput& output) {
  // A system's own fault may come back after its heal. Its round then goes on.
  if (stage_ > Stage::kFaults && !faults_.quiet()) {
    spans_.back().recovered.reset();
    enter(Stage::kFaults, now);
  }
  switch (stage_) {
    case Stage::kLeadIn: {
      const bool is_loaded = tally_.total().ok >= kLeadInOperationsPerNode * plan_.nodes;
      return now < load_start + std::max(is_loaded ? kLeadInMin : kLeadInMax, metrics_delay(plan_)) ||
             begin_next(now);
    }
    case Stage::kFaults:
      if (!faults_.end_round(now, output)) return true;
      spans_.back().healed = recorder_.since_start(now);
      enter(Stage::kRecovery, now);
      return true;
    case Stage::kRecovery:
      if (tally_.total().ok > ok_before_ && examiner_.serves_as_before()) {
        spans_.back().recovered = recorder_.since_start(now);
        examiner_.round_reads().begin(now);
        enter(Stage::kGap, now);
        return true;
      }
      // The examiner then gives the cluster the whole of that time, and decides.
      if (now < stage_began_ + plan_.expect_recovery / 3) return true;
      output.notes.push_back(fmt::format("the nodes do not serve as before round {}, so the load ends",
                                         (spans_.size() - 1) % count_ + 1));
      return false;
    case Stage::kGap:
      if (now < stage_began_ + kRoundGap) return true;
      if (examiner_.judge_round() == CommandWatch::Progress::kOpen) {
        spans_.back().recovered = recorder_.since_start(now);  // Work in the background is part of it.
        return true;
      }
      if (examiner_.judge_round() == CommandWatch::Progress::kSettled)
        return awaits_limits(now) || begin_next(now);
      output.notes.push_back(
          fmt::format("round {} has failed, so the load ends", (spans_.size() - 1) % count_ + 1));
      return false;
  }
  return false;
}

std::optional<Duration> Rounds::time_left(MonotonicTime now) const {
  if (spans_.size() < 2) return std::nullopt;
  const Duration each = (spans_.back().began - spans_.front().began) / (std::ssize(spans_) - 1);
  const std::int64_t unplayed = std::int64_t{count_} * plan_.rounds_repeat - std::ssize(spans_);
  return each * unplayed + std::max(spans_.back().began + each - recorder_.since_start(now), Duration());
}

void Rounds::load_ended() {
  const std::size_t all = std::size_t{count_} * plan_.rounds_repeat;
  if (spans_.size() == all) return;
  const std::string text =
      fmt::format("{} of {} rounds, because the load ended first", all - spans_.size(), all);
  faults_.miss(text);
  tally_.leave_unchecked("rounds-unplayed", text);
}

}  // namespace ordeal
