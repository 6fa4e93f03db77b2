#include "tools/search/planner.h"
#include "tools/search/aiming.h"
#include "tools/search/grouping.h"
#include "tools/search/opening.h"

#include <algorithm>
#include <array>
#include <ranges>

namespace ordeal::search {
namespace {

/// The weights by which the methods share the time of the new trials.
constexpr std::array<std::pair<Method, int>, 5> kShares = {{{Method::kAimed, 50},
                                                            {Method::kSequence, 15},
                                                            {Method::kFailover, 20},
                                                            {Method::kDense, 15},
                                                            {Method::kLate, 20}}};
constexpr Duration kQuietAfter = seconds(60);
constexpr int kCandidates = 16;
constexpr int kRefusalsMax = 30;
constexpr std::size_t kEventsPerRunMax = 600;
constexpr std::uint32_t kLongValueTriesMax = 2;  ///< a busy machine can spoil one

Duration likely_time_of(const Job& job, const Experience& experience) {
  Duration length =
      job.trials.size() == 1 && job.trials.front().events.empty() ? job.base.time_limit : Duration();
  for (const Trial& trial : job.trials)
    length += likely_length_of(trial.events, experience.timing().recovery);
  return length * job.times + experience.overhead();
}

/// So that the first problem gets its plan at once. That takes about five runs. Where starts are slow, those
/// and their faults take about as long as eight starts.
Duration time_for_first_problem(const Experience& experience) {
  return std::max(seconds(45), experience.overhead() * 8);
}

/// A list of mostly unconfirmed problems tells little. New ones keep coming, so the aim is above a half.
bool lags_in_confirming(const std::vector<Problem>& problems) {
  return std::ranges::count_if(problems, &Problem::is_confirmed) * 5 < std::ssize(problems) * 3;
}

/// Further failures would only lengthen the queue. That is worth working off once plans do repeat here.
bool has_backlog(const std::vector<Problem>& problems) {
  constexpr std::ptrdiff_t kWaitingMax = 5;
  const auto waits = [](const Problem& each) { return !each.is_confirmed() && each.main().shrunk.next; };
  const auto repeats = [](const Problem& each) { return each.main().shrunk.has_repeated; };
  return std::ranges::count_if(problems, waits) > kWaitingMax && std::ranges::any_of(problems, repeats);
}

/// Lower comes first. Only a confirmed problem is listed, and it explains later failures, so a plan that has
/// failed again is finished before another is begun. One that keeps passing or takes many runs has to wait.
/// Requires: the route has a next job.
std::size_t turn_of(const Route& route, const Problem& problem, const Planner& planner) {
  const Shrunk& shrunk = route.shrunk;
  const auto has_its_symptom = [&](const Problem& each) {
    return each.main().shrunk.has_repeated && each.main().symptoms.contains(route.cause.symptom.label());
  };
  const auto alike = static_cast<std::size_t>(std::ranges::count_if(planner.problems(), has_its_symptom));
  // What the search has met twice is likely to fail again. So are a crash with a new stack, and an exact
  // call.
  const std::size_t doubts =
      (route.failures > 1 ? 0U : 1U) + (route.cause.symptom.stack ? 0U : 1U) + (route.cause.aim ? 0U : 1U);
  const std::size_t steps = shrunk.has_repeated
                                ? shrunk.keys.size() / 2
                                : shrunk.keys.size() * 3 + doubts + std::min<std::size_t>(alike, 3);
  // One long run costs as much as a whole confirmation of another plan. An outage has to be waited for.
  const std::size_t slowness =
      (route.cause.symptom.kind == Symptom::Kind::kOutage ? 4 : 0) +
      static_cast<std::size_t>(likely_time_of(*shrunk.next, planner.experience()).seconds() / 6);
  // A further plan of a problem tells little, unless it may turn out to be a problem of its own.
  const Route& main = problem.main();
  const bool is_spare =
      main.shrunk.is_confirmed() && !need_other_faults(route.cause, main.cause, planner.catalogue());
  return steps + slowness + (route.known ? 999 : &route == &main ? 0 : is_spare ? 9 : 1);
}

/// As a plan to recheck.
Record plan_of(const Route& route, const Problem& problem, const Evidence& evidence) {
  Record plan;
  plan.job = route.shrunk.job;
  plan.origin = {problem.number, problem.main().title(), 0, 0, route.shrunk.is_confirmed()};
  std::map<std::string, Symptom> symptoms = {{route.cause.symptom.label(), route.cause.symptom}};
  for (const Route& each : problem.routes) {
    if (&each == &route || each.shrunk.is_confirmed()) symptoms.insert_range(each.symptoms);
  }
  for (const Record* record : evidence.of(plan.job.key())) {
    const auto same = std::ranges::find_if(record->symptoms, [&](const Symptom& each) {
      return evidence.repeats({record, &each}, route.shrunk.example, /*loosely=*/true);
    });
    if (record->is_decided())
      plan.origin->passes += std::max<std::uint32_t>(1, static_cast<std::uint32_t>(record->played.size()));
    for (const Played& played : record->played)
      plan.origin->whole_passes += record->is_decided() && record->had_all_faults(played) ? 1U : 0U;
    if (same == record->symptoms.end()) continue;
    ++plan.origin->failures;
    symptoms.try_emplace(same->label(), *same);
  }
  for (auto& [label, symptom] : symptoms) plan.symptoms.push_back(std::move(symptom));
  return plan;
}

/// Swarm testing: a bug that one kind of fault shows at once cannot end the runs that lack this kind.
Repertoire draw_swarm(const Repertoire& all, bool restarts, Rng& rng) {
  std::map<std::string, bool> kinds;
  for (const FaultRequest& request : all.requests) kinds.try_emplace(request.fault, rng.chance(2, 3));
  Repertoire swarm = all;
  std::erase_if(swarm.requests, [&](const FaultRequest& request) {
    return !kinds.at(request.fault) ||
           (!restarts && fault_traits(request.fault).shape(request.shape).may_restart_node());
  });
  return swarm.requests.empty() ? all : swarm;
}

/// Fills one run with trials.
class RunComposer {
 public:
  RunComposer(const Planner& planner, const Scope& scope, Job& job, const std::vector<Job>& running,
              bool restarts, bool holds, Rng& rng)
      : planner_(planner),
        scope_(scope),
        experience_(planner.experience()),
        job_(job),
        rng_(rng),
        watches_{{Watch::kAlways, true},
                 {Watch::kSends, rng.chance(1, 4) || holds},
                 {Watch::kReads, rng.chance(1, 4)}},
        shuns_(rng.chance(2, 3)),
        roles_(roles_in_use(job.base)),
        timing_(experience_.timing()),
        swarm_(holds ? scope.repertoire.fitted(experience_)
                     : draw_swarm(scope.repertoire.fitted(experience_), restarts, rng)),
        composer_(swarm_, timing_, rng),
        aimer_(planner.catalogue(), experience_, job, roles_, limits(), rng),
        coverage_(experience_.coverage()) {
    for (const Job& other : running) {
      for (std::size_t i = 0; other.explores && i < other.trials.size(); ++i) reserve(other.trials[i], other);
    }
  }

  /// A failure ends the run, so several runs share the opening. The first of its trials that is due decides
  /// whether the clients of this run are patient.
  void add_opening(Duration length) {
    const auto has_workload = [&](std::string_view name) {
      return std::ranges::any_of(scope_.bases, [&](const Plan& base) { return base.workload.name == name; });
    };
    for (auto& [trial, workload, wants_patience] :
         opening(scope_.repertoire.fitted(experience_), timing_, job_.base)) {
      const bool is_patient = wants_patience && scope_.may_be_patient;
      if (length_ >= length || experience_.knows_scene(trial.scene, job_.settings()) ||
          scenes_taken_.contains(job_.settings() + trial.scene) ||
          (workload != job_.base.workload.name && has_workload(workload)) ||
          (scope_.may_be_patient && !job_.trials.empty() && is_patient != job_.is_patient()))
        continue;
      if (add(std::move(trial)) && is_patient) job_.base.client.operation_timeout = kPatientTimeout;
    }
  }

  void lower_rate() {
    job_.base.load.rate = scope_.low_rate;
    aimer_.drop_what_needs_writes();
  }

  void fill(Method method, Duration length) {
    for (int refusals = 0; length_ < length && events_ < kEventsPerRunMax && refusals < kRefusalsMax;) {
      if (std::optional<Trial> trial = make(method); !trial || !add(*std::move(trial))) ++refusals;
    }
  }

  /// The next fault or snapshot may repair a replica before any read has met its damage.
  void add_rotation() {
    if (!job_.trials.empty() && roles_.empty())
      add({composer_.rotation(job_.base.nodes, experience_.has_leader()), Method::kRotation});
  }

 private:
  [[nodiscard]] bool is_wanted(const Events& events) const {
    const auto is_watched = [&](const FaultEvent& event) { return watches_.at(watch_of(event)); };
    return std::ranges::all_of(events, is_watched) &&
           !repeats_problem(events, job_.base.workload.name, planner_.problems(), shuns_);
  }

  [[nodiscard]] Aimer::Limits limits() const {
    std::set<Action> possible;
    for (const ActionTraits& action : actions()) {
      const FaultEvent event{Duration(), kBrief, request_of(action.action)};
      if (swarm_.has(event.request) && watches_.at(watch_of(event))) possible.insert(action.action);
    }
    return {[this, possible](const Aim& aim) {
              return possible.contains(aim.action) && watches_.at(watch_of(aim.point.call)) &&
                     planner_.is_in_shard(aim.point) && !repeats_problem(aim, planner_.problems());
            },
            [this](const Events& events) { return is_wanted(events); }};
  }

  void reserve(const Trial& trial, const Job& job) {
    if (trial.method == Method::kScene) scenes_taken_.insert(job.settings() + trial.scene);
    trial.method == Method::kAimed ? aimer_.reserve(trial)
                                   : coverage_.add(trial.events, job.base.workload.name);
  }

  bool add(Trial trial) {
    const bool is_new = trial.method == Method::kScene || is_wanted(trial.events);
    if (trial.events.empty() || !is_new || !scope_.allows({0, true, job_.base, {trial}})) return false;
    reserve(trial, job_);
    length_ += likely_length_of(trial.events, timing_.recovery);
    events_ += trial.events.size();
    job_.trials.push_back(std::move(trial));
    return true;
  }

  /// Of several, the one that adds the most to the coverage in its time.
  [[nodiscard]] Events best_of(int count, Events (Composer::*draw)()) {
    Events best;
    double most = 0;
    while (count-- > 0) {
      Events events = (composer_.*draw)();
      const double worth = coverage_.worth(events, job_.base.workload.name) /
                           (likely_length_of(events, timing_.recovery) + timing_.recovery).seconds();
      if (worth <= most || !is_wanted(events)) continue;
      best = std::move(events);
      most = worth;
    }
    return best;
  }

  [[nodiscard]] std::optional<Trial> make(Method method) {
    if (method == Method::kAimed) return aimer_.next();
    if (method == Method::kDense) return Trial{composer_.dense(), method};
    if (method == Method::kLate)
      return Trial{
          composer_.late_message(rng_.chance(1, 2) ? aimer_.wait_for_a_message() : Events(), job_.base.nodes),
          method};
    Events events = method == Method::kSequence ? best_of(kCandidates, &Composer::sequence)
                                                : best_of(kCandidates / 4, &Composer::failover);
    if (rng_.chance(4, 5)) aimer_.anchor(events);
    return Trial{std::move(events), method};
  }

  const Planner& planner_;
  const Scope& scope_;
  const Experience& experience_;
  Job& job_;
  Rng& rng_;
  const std::map<Watch, bool> watches_;
  const bool shuns_;  ///< the faults of problems that keep coming back
  const Roles roles_;
  const Timing timing_;
  const Repertoire swarm_;
  Composer composer_;
  Aimer aimer_;
  Coverage coverage_;
  std::set<std::string> scenes_taken_;
  Duration length_;
  std::size_t events_ = 0;
};

}  // namespace

bool Scope::allows(const Job& job) const {
  const Plan plan = job.plan();
  return check_plan(plan).ok() && (!can_run || can_run(plan));
}

bool Scope::can_replay(const Job& job) const {
  const auto is_gone = [&](const FaultEvent& event) {
    return fault_traits(event.request.fault).kind == FaultKind::kUnknown && !repertoire.has(event.request);
  };
  const auto has_workload = [&](const Plan& base) { return base.workload.name == job.base.workload.name; };
  return std::ranges::any_of(bases, has_workload) && allows(job) &&
         std::ranges::none_of(job.plan().fault_events, is_gone);
}

void Planner::inherit(Numbers numbers, std::vector<Record> legacy) {
  numbers_ = std::move(numbers);
  for (Record& record : legacy) {
    if (record.origin) numbers_.inherit(record.origin->number);
    (record.origin ? plans_ : earlier_).push_back(std::move(record));
  }
  catalogue_.inherit(earlier_);
  experience_.inherit(earlier_);
}

std::vector<Record> Planner::legacy() const {
  constexpr std::size_t kRunsMax = 300;
  const Evidence evidence(records_, catalogue_, experience_);
  std::vector<Record> all;
  for (const Problem& problem : problems_) {
    for (const Route& route : problem.routes) {
      if (!route.shrunk.is_inherited && (&route == &problem.main() || route.shrunk.is_confirmed()))
        all.push_back(plan_of(route, problem, evidence));
    }
  }
  // What was fixed may come back, so it stays on the list, unless this search has a better plan for it.
  const std::size_t own = all.size();
  for (const Record& plan : plans_) {
    const auto is_better = [&](const Record& each) { return each.origin->number == plan.origin->number; };
    if (plan.origin->was_confirmed || std::ranges::none_of(all | std::views::take(own), is_better))
      all.push_back(plan);
  }
  std::ranges::stable_partition(all, [](const Record& plan) { return plan.origin->was_confirmed; });
  const std::size_t plans = all.size();
  for (const std::deque<Record>* runs : {&earlier_, &records_})
    std::ranges::copy_if(*runs, std::back_inserter(all),
                         [](const Record& each) { return each.job.explores; });
  if (all.size() > plans + kRunsMax)
    all.erase(all.begin() + static_cast<std::ptrdiff_t>(plans), all.end() - kRunsMax);
  return all;
}

void Planner::add(std::vector<Record> records) {
  for (Record& added : records) {
    added.key = added.job.key();
    const Record& record = records_.emplace_back(std::move(added));
    catalogue_.add_last(records_);
    experience_.add(record);
    last_number_ = std::max(last_number_, record.job.number);
    if (record.job.tries_long_values()) {
      ++long_value_tries_;
      takes_long_values_ = takes_long_values_ || record.verdict == report::RunVerdict::kValid;
      if (!record.is_decided()) refusal_ = &record;
    }
    // An earlier release may have spent far more on shrinking.
    if (has_begun_) (record.job.explores ? exploring_ : shrinking_) += record.took;
    if (has_begun_ && record.job.explores && exploring_ - record.took > last_problem_ + kQuietAfter)
      in_vain_ += record.took;
    if (has_begun_ && record.job.explores && !record.played.empty())
      in_trials_ += record.load - record.played.front().began;
    std::erase_if(replays_,
                  [&](const Job& replay) { return !record.is_migrated && replay.key() == record.key; });
  }
  const std::size_t before = problems_.size();
  const Evidence evidence(records_, catalogue_, experience_);
  rechecks_ = judge_rechecks(plans_, evidence, [&](const Job& job) { return scope_.can_replay(job); });
  problems_ = find_problems(records_, evidence, rechecks_, scope_.known);
  for (const Recheck& recheck : rechecks_) {
    if (recheck.example.record != nullptr) numbers_.inherit(recheck.number(), recheck.example.id());
  }
  numbers_.assign(problems_);
  std::erase_if(rechecks_, [&](const Recheck& each) {
    return !scope_.rechecked.empty() && !scope_.rechecked.contains(each.number());
  });
  if (problems_.size() > before) last_problem_ = exploring_;
  if (!has_begun_) inherited_ = records_.size();
  doubts_ = find_doubts(records_, inherited_);
}

bool Planner::is_in_shard(const Point& point) const {
  return stable_hash(point.name()) % scope_.shards == scope_.shard;
}

std::pair<std::uint64_t, std::uint64_t> Planner::count_points() const {
  std::map<std::string, bool> tried;
  for (const auto& [point, entry] : catalogue_.entries()) {
    const auto has_result = [](const auto& each) { return each.second.passed + each.second.failed > 0; };
    if (is_in_shard(point) && !entry.is_inherited)
      tried[point.name()] |= std::ranges::any_of(entry.tries, has_result);
  }
  return {std::ranges::count_if(tried, [](const auto& each) { return each.second; }), tried.size()};
}

Job Planner::next(const std::vector<Job>& running, Duration left) {
  has_begun_ = true;
  std::optional<Job> job = next_recheck(running);
  if (!job && !replays_.empty()) {
    job = std::move(replays_.back());
    job->explores = true;
    replays_.pop_back();
  }
  if (!job) job = next_repetition(running);
  if (!job) job = next_shrinking(running, left);
  ++last_number_;
  if (!job) {
    job = next_exploration(running, left);
    ++explorations_;
  }
  job->number = last_number_;
  job->base.expect_recovery = std::max(scope_.bases.front().expect_recovery, experience_.patience());
  // A round gets a third of that time, and all clients may still be waiting at its heal.
  if (job->is_patient()) job->base.expect_recovery = std::max(job->base.expect_recovery, kPatientTimeout * 4);
  // What the load alone shows would end every run before its first fault.
  job->base.stop_at_violation = std::ranges::none_of(problems_, [&](const Problem& problem) {
    const Cause& cause = problem.main().cause;
    return cause.events.empty() && cause.symptom.kind == Symptom::Kind::kAnswer &&
           cause.workload == job->base.workload.name;
  });
  return *std::move(job);
}

/// The plans take turns, because a problem that is still there mostly shows in its first run. The confirmed
/// problems go first, since the others mostly stay undecided.
std::optional<Job> Planner::next_recheck(const std::vector<Job>& running) const {
  std::optional<Job> first;
  std::pair<bool, std::int64_t> least(true, INT64_MAX);
  for (const Recheck& recheck : rechecks_) {
    for (const Recheck::Wish& wish : recheck.wishes) {
      const std::int64_t begun = std::ranges::count(running, wish.job.key(), &Job::key);
      const std::pair turn(!recheck.plan->origin->was_confirmed, wish.made + begun);
      if (begun >= wish.wanted || turn >= least) continue;
      first = wish.job;
      least = turn;
    }
  }
  return first;
}

std::optional<Job> Planner::next_repetition(const std::vector<Job>& running) const {
  for (const Doubt& doubt : doubts_) {
    if (doubt.is_due && std::ranges::count(running, doubt.job.key(), &Job::key) == 0) return doubt.job;
  }
  return std::nullopt;
}

/// Shrinking gets up to a fifth of the time, and less if new trials would have under five eighths. It gets a
/// third while many problems are not confirmed. It gets up to half while no new problem appears or many wait
/// for their turn, and once every point was tried.
Duration Planner::time_for_shrinking() const {
  const auto [tried, points] = count_points();
  if ((points > 0 && tried == points) || has_backlog(problems_)) return exploring_;
  const Duration usual = lags_in_confirming(problems_)
                             ? exploring_ / 2
                             : std::clamp(in_trials_ * 8 / 5 - exploring_, exploring_ / 12, exploring_ / 4);
  return std::min(exploring_, usual + in_vain_ * 3 / 4);
}

/// The problems take turns, and those with the rarest faults begin, because further trials are the least
/// likely to meet them again.
std::optional<Job> Planner::next_shrinking(const std::vector<Job>& running, Duration left) const {
  Duration spent = shrinking_;
  std::set<std::uint64_t> keys;
  for (const Job& job : running) {
    if (job.explores) continue;
    keys.insert(job.key());
    spent += likely_time_of(job, experience_);
  }
  // What the last fifth of the time finds would hardly get confirmed, and only that puts it on the list.
  const bool nears_end = left * (std::ssize(running) + 1) * 4 < exploring_ + shrinking_;
  const Job* first = nullptr;
  std::pair least(SIZE_MAX, UINT32_MAX);
  bool is_urgent = false;
  for (const Problem& problem : problems_) {
    for (const Route& route : problem.routes) {
      const Shrunk& shrunk = route.shrunk;
      if (!shrunk.next) continue;
      const std::pair turn(turn_of(route, problem, *this), experience_.times_of_rarest(shrunk.events()));
      if (turn >= least || keys.contains(shrunk.next->key())) continue;
      first = &*shrunk.next;
      // Only its shrunk name can show that a failure is a known one.
      is_urgent = !route.known && (!scope_.known.empty() || (nears_end && !problem.is_confirmed()));
      least = turn;
    }
  }
  if (first == nullptr) return std::nullopt;
  const bool has_time = is_urgent || spent < time_for_first_problem(experience_) ||
                        spent + likely_time_of(*first, experience_) <= time_for_shrinking();
  return has_time ? std::optional(*first) : std::nullopt;
}

/// The one that is furthest behind its share comes first.
std::vector<Method> Planner::methods_due(const std::vector<Job>& running) const {
  std::multimap<double, Method> by_time;
  for (const auto& [method, share] : kShares) {
    Duration time = experience_.effort(method).time + seconds(1);
    for (const Job& job : running) {
      if (job.explores && !job.trials.empty() && job.method() == method)
        time += likely_time_of(job, experience_) / 2;
    }
    const bool is_possible =
        method != Method::kLate || scope_.repertoire.fitted(experience_).holds_peer_messages();
    if (is_possible && !scope_.without.contains(method)) by_time.emplace(time.seconds() / share, method);
  }
  std::vector<Method> methods;
  methods.reserve(by_time.size());
  for (const auto& [time, method] : by_time) methods.push_back(method);
  return methods;
}

Job Planner::next_exploration(const std::vector<Job>& running, Duration left) const {
  Rng rng = Rng(scope_.seed).split("job", last_number_);
  // The workloads take turns, because some bugs show in only one.
  Job job{0, true, scope_.bases[(explorations_ + scope_.shard) % scope_.bases.size()], {}};
  job.base.time_limit = seconds(6);
  const bool may_pad = scope_.value_size > 0 && job.base.workload.name == "register";
  if (may_pad && !records_.empty() && !takes_long_values_ && long_value_tries_ < kLongValueTriesMax &&
      std::ranges::none_of(running, &Job::tries_long_values)) {
    job.base.workload.value_size = scope_.value_size;
    job.base.time_limit = seconds(2);
    return job;
  }
  // The first runs know no points yet. Later ones are long enough to make up for a slow start.
  const Duration first = seconds(job.base.system.node_names.empty() ? 12 : 60);
  const Duration usual =
      !records_.empty() ? std::clamp(experience_.overhead() * 9, seconds(25), seconds(300)) : first;
  const Duration length = std::min(usual, std::max(left - experience_.overhead(), seconds(12)));
  const std::vector<Method> methods = methods_due(running);
  const bool aims = !methods.empty() && methods.front() == Method::kAimed;
  // Without restarts, what leaks in a process adds up, and it does so faster with many waiting requests.
  const bool restarts = aims || rng.chance(2, 3);
  if (Job crowded = job; !restarts && scope_.crowd > job.base.load.concurrency) {
    crowded.base.load.concurrency = scope_.crowd;
    if (scope_.allows(crowded)) job = std::move(crowded);
  }
  // A torn loss or a short write cuts only a record that spans sectors.
  if (may_pad && takes_long_values_ && restarts && rng.chance(1, 2))
    job.base.workload.value_size = scope_.value_size;
  const bool holds = !methods.empty() && methods.front() == Method::kLate;
  RunComposer composer(*this, scope_, job, running, restarts, holds, rng);
  composer.add_opening(length);
  if (scope_.may_be_patient && job.trials.empty() && !aims && rng.chance(1, 4))
    job.base.client.operation_timeout = kPatientTimeout;
  // The load takes most of the processors' time, and only some points need many writes.
  const bool is_dense = !methods.empty() && methods.front() == Method::kDense;
  const bool varies_rate = job.trials.empty() && scope_.low_rate > 0;
  if (varies_rate && !is_dense && !holds && rng.chance(aims ? 3 : 4, 5)) composer.lower_rate();
  // Random faults meet such a point only if it comes often.
  const auto needs_writes = [&](const auto& each) {
    return catalogue_.is_periodic(each.first) && !catalogue_.is_common(each.first);
  };
  if (varies_rate && is_dense && std::ranges::any_of(catalogue_.entries(), needs_writes))
    job.base.load.rate *= 3;
  for (const Method method : methods) composer.fill(method, length);
  if (!scope_.without.contains(Method::kFailover) && (holds || rng.chance(1, 3))) composer.add_rotation();
  return job;
}

}  // namespace ordeal::search
