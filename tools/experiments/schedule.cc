#include "tools/experiments/schedule.h"

#include <algorithm>
#include <set>

namespace ordeal::experiments {

Draw draw_runs(const Trial& trial, std::uint32_t round, const RunRecords& records) {
  std::vector<std::size_t> plans = {trial.plan};
  if (trial.baseline) plans.push_back(*trial.baseline);
  Draw draw;
  for (std::uint64_t spare = 0; spare <= kSpareSeeds; ++spare) {
    draw.seed = round + spare * kSpareSeedStep;
    bool missing = false;
    bool vacuous = false;
    for (const std::size_t plan : plans) {
      draw.runs.push_back({plan, draw.seed});
      const auto record = records.find(draw.runs.back());
      missing = missing || record == records.end();
      vacuous = vacuous || (record != records.end() && !record->second.vacuous.empty());
    }
    // A pair is completed even if one half is vacuous, so that the set of runs does not depend on their
    // order.
    if (missing) draw.state = Draw::State::kMissing;
    if (missing || !vacuous) return draw;
  }
  draw.state = Draw::State::kExhausted;
  return draw;
}

std::uint32_t rounds_of_trial(const Experiment& experiment, const Trial& trial, std::uint32_t rounds) {
  return experiment.rules[trial.rule].is_brief ? std::min(rounds, kControlRounds) : rounds;
}

std::vector<RunKey> missing_runs(const Experiment& experiment, std::uint32_t rounds, Shard shard,
                                 const RunRecords& records) {
  std::vector<RunKey> missing;
  for (std::uint32_t round = 1; round <= rounds; ++round) {
    if (round % shard.count != shard.index % shard.count) continue;
    std::set<RunKey> of_round;
    for (const Trial& trial : experiment.trials) {
      if (round > rounds_of_trial(experiment, trial, rounds)) continue;
      const Draw draw = draw_runs(trial, round, records);
      if (draw.state == Draw::State::kExhausted) return {};
      for (const RunKey& run : draw.runs) {
        if (!records.contains(run)) of_round.insert(run);
      }
    }
    // Every second round goes backwards, so that a drift of the machine favours no plan.
    if (round % 2 == 1) {
      missing.insert(missing.end(), of_round.begin(), of_round.end());
    } else {
      missing.insert(missing.end(), of_round.rbegin(), of_round.rend());
    }
  }
  return missing;
}

std::uint64_t planned_runs(const Experiment& experiment, std::uint32_t rounds) {
  std::vector<std::uint32_t> by_plan(experiment.plans.size());
  for (const Trial& trial : experiment.trials) {
    for (const std::size_t plan : {trial.plan, trial.baseline.value_or(trial.plan)})
      by_plan[plan] = std::max(by_plan[plan], rounds_of_trial(experiment, trial, rounds));
  }
  std::uint64_t runs = 0;
  for (const std::uint32_t count : by_plan) runs += count;
  return runs;
}

}  // namespace ordeal::experiments
