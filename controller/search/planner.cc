#include "controller/search/planner.h"

#include <algorithm>
#include <array>
#include <set>

namespace ordeal::search {
namespace {

constexpr Duration kRunLength = seconds(26);
constexpr int kDrawsMax = 200;

/// Beyond its quarter of the time, because even a short search must give each problem a plan.
Duration advance_for(const Shrunk& shrunk) {
  if (shrunk.is_long_shot) return seconds(20);
  constexpr std::array<std::int64_t, 5> kSeconds = {360, 100, 0, 0, 0};
  return seconds(kSeconds.at(static_cast<std::size_t>(shrunk.stage)));
}

enum Method : std::uint8_t { kScenes, kAiming, kFailovers, kSwarms };
/// Of the time after the scenes. File calls say nothing about elections, partitions or clocks.
constexpr std::array<double, 4> kShares = {0, 0.6, 0.25, 0.15};

/// Requires: it explores.
Method method_of(const Job& job) {
  const Round& first = job.rounds.front();
  if (first.find_aim()) return kAiming;
  if (first.scene == kFailoverScene) return kFailovers;
  return first.scene == kSwarmScene ? kSwarms : kScenes;
}

}  // namespace

void Planner::add(std::vector<Record> records) {
  for (Record& record : records) {
    catalogue_.add(record);
    last_number_ = std::max(last_number_, record.job.number);
    Duration& spent = record.job.explores ? exploring_ : shrinking_;
    spent = spent + record.took;
    if (record.job.explores) efforts_.at(method_of(record.job)).add(record.took);
    std::erase_if(replays_, [&](const Job& replay) { return replay.key() == record.job.key(); });
    records_.push_back(std::move(record));
  }
  problems_ = find_problems(records_, catalogue_, scope_.known);
  catalogue_.avoid([&](const Round& round) { return repeats_problem(round, problems_); });
}

bool Planner::is_in_shard(const FilePoint& point) const {
  return stable_hash(point.name()) % scope_.shards == scope_.shard;
}

Job Planner::next(const std::vector<Job>& running) {
  std::optional<Job> job = next_trial(running);
  if (!job && !replays_.empty()) {
    job = std::move(replays_.back());
    job->explores = true;
    replays_.pop_back();
  }
  ++last_number_;
  if (!job) job = next_exploration(running);
  job->number = last_number_;
  return *std::move(job);
}

Job Planner::next_exploration(const std::vector<Job>& running) const {
  Rng rng = Rng(scope_.seed).split("job", last_number_);
  std::array efforts = efforts_;
  for (const Job& other : running) {
    if (other.explores) efforts.at(method_of(other)).add(kRunLength);
  }
  std::array methods = {kScenes, kAiming, kFailovers, kSwarms};
  std::stable_sort(methods.begin() + 1, methods.end(), [&](Method one, Method other) {
    return (efforts.at(one).time + kRunLength).seconds() * kShares.at(other) <
           (efforts.at(other).time + kRunLength).seconds() * kShares.at(one);
  });
  Job job;
  for (const Method method : methods) {
    // Each method takes the workloads in turn, because some bugs show in only one.
    for (std::size_t turn = 0; turn < scope_.bases.size() && job.rounds.empty(); ++turn) {
      job.base = scope_.bases[(efforts.at(method).runs + turn) % scope_.bases.size()];
      if (method == kScenes) job.rounds = unplayed_scenes(running, rng);
      if (method == kAiming) job.rounds = aimed_rounds(job, running, rng);
      if (method == kFailovers) job.rounds = failover_rounds(rng);
      if (method == kSwarms) job.rounds = random_rounds(rng);
    }
  }
  job.base.expect_recovery = std::max(job.base.expect_recovery, catalogue_.patience());
  // Each fault fits, but some may not fit together.
  while (job.rounds.size() > 1 && !check_plan(lay_out(job.base, job.rounds)).ok()) job.rounds.pop_back();
  if (!check_plan(lay_out(job.base, job.rounds)).ok()) job.rounds = {{kSteadyScene, {}, seconds(6)}};
  return job;
}

Repertoire Planner::repertoire() const {
  return catalogue_.has_leader() ? scope_.repertoire : scope_.repertoire.without_roles();
}

std::optional<Job> Planner::next_trial(const std::vector<Job>& running) const {
  const Problem* first = nullptr;
  for (const Problem& problem : problems_) {
    const std::optional<Job>& next = problem.shrunk.next;
    if (!next || std::ranges::find(running, next->key(), &Job::key) != running.end()) continue;
    if (shrinking_ > advance_for(problem.shrunk) + exploring_ / 3) continue;
    if (first == nullptr || std::pair(advance_for(problem.shrunk), first->shrunk.stage) >
                                std::pair(advance_for(first->shrunk), problem.shrunk.stage))
      first = &problem;
  }
  return first == nullptr ? std::nullopt : first->shrunk.next;
}

std::vector<Round> Planner::unplayed_scenes(const std::vector<Job>& running, Rng& rng) const {
  std::vector<Round> rounds;
  for (Round& round : scenes(repertoire(), catalogue_.pace(), rng)) {
    const auto plays_it = [&](const Job& job) {
      return job.explores && std::ranges::find(job.rounds, round.scene, &Round::scene) != job.rounds.end();
    };
    if (!catalogue_.knows(round.scene) && !repeats_problem(round, problems_) &&
        std::ranges::none_of(running, plays_it) && length_of(rounds) < kRunLength)
      rounds.push_back(std::move(round));
  }
  return rounds;
}

std::vector<Round> Planner::aimed_rounds(const Job& job, const std::vector<Job>& running, Rng& rng) const {
  // Points that follow the same change are too much alike for one run.
  std::set<std::pair<std::string, Crash>> taken;
  const auto likeness = [](const Aim& aim) {
    return std::pair(aim.point.follows == kFollowsItself ? aim.point.name() : "after " + aim.point.follows,
                     aim.crash);
  };
  const auto take = [&](const Round& round) {
    const std::optional<std::size_t> place = round.find_aim();
    if (const std::optional<Aim> aim = place ? aim_of(round.events[*place]) : std::nullopt)
      taken.insert(likeness(*aim));
  };
  for (const Job& other : running) std::ranges::for_each(other.rounds, take);
  const std::string settings = job.settings();
  const auto allowed = [&](const Aim& aim, const Catalogue::Entry& entry) {
    return is_in_shard(aim.point) && entry.settings.contains(settings) && !taken.contains(likeness(aim)) &&
           !is_known_to_fail(aim, problems_) && scope_.repertoire.has(request_of(aim.crash).fault);
  };
  std::vector<Round> rounds;
  while (likely_length_of(rounds) < kRunLength) {
    const std::optional<Aim> aim = catalogue_.choose(allowed, rng);
    if (!aim) break;
    Round round = catalogue_.round_for(*aim, rng);
    take(round);
    if (!repeats_problem(round, problems_)) rounds.push_back(std::move(round));
  }
  return rounds;
}

std::vector<Round> Planner::failover_rounds(Rng& rng) const {
  std::vector<Round> rounds;
  for (int draws = 0; draws < kDrawsMax && length_of(rounds) < kRunLength; ++draws) {
    for (Round& round : failovers(repertoire(), catalogue_.pace(), rng)) {
      if (length_of(rounds) < kRunLength && !repeats_problem(round, problems_))
        rounds.push_back(std::move(round));
    }
  }
  return rounds;
}

std::vector<Round> Planner::random_rounds(Rng& rng) const {
  std::vector<FaultRequest> swarm = draw_swarm(repertoire(), rng);
  std::vector<Round> rounds;
  for (int draws = 1; length_of(rounds) < kRunLength; ++draws) {
    if (draws % 20 == 0) swarm = draw_swarm(repertoire(), rng);
    Round round = random_round(swarm, catalogue_.pace(), rng);
    if (draws > kDrawsMax || !repeats_problem(round, problems_)) rounds.push_back(std::move(round));
  }
  return rounds;
}

}  // namespace ordeal::search
