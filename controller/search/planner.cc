#include "controller/search/planner.h"

#include <algorithm>
#include <set>

namespace ordeal::search {
namespace {

constexpr Duration kRunLength = seconds(26);
/// A short search must still be able to confirm its first problem.
constexpr Duration kShrinkingAtFirst = seconds(180);
constexpr int kDrawsMax = 200;

}  // namespace

void Planner::add(std::vector<Record> records) {
  for (Record& record : records) {
    catalogue_.add(record);
    last_number_ = std::max(last_number_, record.job.number);
    Duration& spent = record.job.explores ? exploring_ : shrinking_;
    spent = spent + record.took;
    std::erase_if(replays_, [&](const Job& replay) { return replay.key() == record.job.key(); });
    records_.push_back(std::move(record));
  }
  const auto explores = [](const Record& record) { return record.job.explores; };
  explorations_ =
      std::max(explorations_, static_cast<std::uint64_t>(std::ranges::count_if(records_, explores)));
  problems_ = find_problems(records_, catalogue_, scope_.known);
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
  if (!job) {
    Rng rng = Rng(scope_.seed).split("job", last_number_);
    // The count of workloads may divide that of the turns.
    job = Job{0, true, scope_.bases[(explorations_ + explorations_ / 3) % scope_.bases.size()],
              unplayed_scenes(running, rng)};
    // File calls say nothing about partitions or clocks, so every third run has random faults.
    if (job->rounds.empty() && ++explorations_ % 3 != 0) job->rounds = aimed_rounds(*job, running, rng);
    if (job->rounds.empty()) job->rounds = random_rounds(rng);
  }
  job->number = last_number_;
  return *std::move(job);
}

std::optional<Job> Planner::next_trial(const std::vector<Job>& running) const {
  if (shrinking_ > kShrinkingAtFirst + exploring_ / 3) return std::nullopt;
  const Problem* first = nullptr;
  for (const Problem& problem : problems_) {
    const std::optional<Job>& next = problem.shrunk.next;
    if (!next || std::ranges::find(running, next->key(), &Job::key) != running.end()) continue;
    if (first == nullptr || problem.shrunk.stage < first->shrunk.stage) first = &problem;
  }
  return first == nullptr ? std::nullopt : first->shrunk.next;
}

std::vector<Round> Planner::unplayed_scenes(const std::vector<Job>& running, Rng& rng) const {
  std::vector<Round> rounds;
  for (Round& round : scenes(scope_.repertoire, catalogue_.pace(), rng)) {
    const auto plays_it = [&](const Job& job) {
      return job.explores && std::ranges::find(job.rounds, round.scene, &Round::scene) != job.rounds.end();
    };
    if (catalogue_.plays(round.scene) == 0 && std::ranges::none_of(running, plays_it) &&
        length_of(rounds) < kRunLength)
      rounds.push_back(std::move(round));
  }
  return rounds;
}

std::vector<Round> Planner::aimed_rounds(const Job& job, const std::vector<Job>& running, Rng& rng) const {
  std::set<std::pair<std::string, Crash>> taken;
  const auto take = [&](const Round& round) {
    if (const std::optional<Aim> aim = round.events.empty() ? std::nullopt : aim_of(round.events.back()))
      taken.emplace(aim->point.name(), aim->crash);
  };
  for (const Job& other : running) std::ranges::for_each(other.rounds, take);
  const std::string settings = job.settings();
  const auto allowed = [&](const Aim& aim, const Catalogue::Entry& entry) {
    return is_in_shard(aim.point) && entry.settings.contains(settings) &&
           !taken.contains({aim.point.name(), aim.crash}) &&
           scope_.repertoire.has(request_of(aim.crash).fault);
  };
  std::vector<Round> rounds;
  while (length_of(rounds) < kRunLength) {
    const std::optional<Aim> aim = catalogue_.choose(allowed, rng);
    if (!aim) break;
    Round round = catalogue_.round_for(*aim, rng);
    take(round);
    if (!repeats_problem(round, problems_)) rounds.push_back(std::move(round));
  }
  return rounds;
}

std::vector<Round> Planner::random_rounds(Rng& rng) const {
  std::vector<FaultRequest> swarm = draw_swarm(scope_.repertoire, rng);
  std::vector<Round> rounds;
  for (int draws = 1; length_of(rounds) < kRunLength; ++draws) {
    if (draws % 20 == 0) swarm = draw_swarm(scope_.repertoire, rng);
    Round round = random_round(swarm, catalogue_.pace(), rng);
    if (draws > kDrawsMax || !repeats_problem(round, problems_)) rounds.push_back(std::move(round));
  }
  return rounds;
}

}  // namespace ordeal::search
