#include "controller/search/planner.h"
#include "controller/search/aiming.h"

#include <algorithm>
#include <array>
#include <cmath>

namespace ordeal::search {
namespace {

/// The share of the time that each method gets if all find equally much. It never gets less than 60 % of
/// that.
constexpr std::array<std::pair<Method, double>, 5> kShares = {{{Method::kAimed, 0.5},
                                                               {Method::kSequence, 0.3},
                                                               {Method::kFailover, 0.1},
                                                               {Method::kDense, 0.05},
                                                               {Method::kReuse, 0.05}}};
constexpr int kCandidates = 16;
constexpr int kRefusalsMax = 30;
constexpr std::size_t kEventsPerRunMax = 600;
/// A busy machine can spoil one.
constexpr std::uint32_t kLongValueTriesMax = 2;

/// How many routes that are understood show the same symptom. The more, the likelier this one adds nothing.
double count_like(const Route& route, const Problem& problem, const std::vector<Problem>& problems) {
  if (&route == &problem.main() && route.shrunk.has_repeated) return 0;
  double count = route.is_echo && route.cause.kind == Symptom::Kind::kAnswer ? 0.3 : 0;
  for (const Problem& each : problems) {
    for (const Route& other : each.routes) {
      const Cause& cause = other.cause;
      if (&other == &route || !other.shrunk.has_repeated || cause.kind != route.cause.kind ||
          cause.crash_words != route.cause.crash_words || cause.symptom != route.cause.symptom)
        continue;
      const bool is_alike =
          families_of(cause) == families_of(route.cause) && cause.workload == route.cause.workload;
      count += !cause.crash_words.empty() ? 2 : is_alike ? 1 : 0.3;
    }
  }
  return count;
}

/// Fills one run with trials.
class RunComposer {
 public:
  RunComposer(const Planner& planner, const Scope& scope, Job& job, const std::vector<Job>& running,
              bool restarts, Rng& rng)
      : planner_(planner),
        scope_(scope),
        experience_(planner.experience()),
        job_(job),
        rng_(rng),
        watches_{
            {Watch::kAlways, true}, {Watch::kSends, rng.chance(3, 10)}, {Watch::kReads, rng.chance(1, 8)}},
        restarts_(restarts),
        roles_(roles_in_use(job.base)),
        timing_(experience_.timing()),
        repertoire_(scope.repertoire.fitted(experience_)),
        composer_(repertoire_, timing_, rng),
        aimer_(planner.catalogue(), experience_, job, roles_, limits(), rng),
        coverage_(experience_.coverage()) {
    for (const Job& other : running) {
      for (std::size_t i = 0; other.explores && i < other.trials.size(); ++i) reserve(other.trials[i], other);
    }
  }

  void fill(Duration length) {
    // A failure ends the run, so several runs share the scenes.
    for (Trial& scene : scenes(repertoire_, timing_)) {
      if (length_ < length / 2 && !experience_.knows_scene(scene.scene, job_.settings()) &&
          !scenes_taken_.contains(job_.settings() + scene.scene))
        add(std::move(scene));
    }
    std::map<Method, int> refusals;
    while (length_ < length && events_ < kEventsPerRunMax) {
      const std::optional<Method> method = next_method(refusals);
      if (!method) return;
      if (std::optional<Trial> trial = make(*method); !trial || !add(*std::move(trial))) ++refusals[*method];
    }
  }

 private:
  [[nodiscard]] bool is_wanted(const Events& events) const {
    const auto fits = [&](const FaultEvent& event) {
      const FaultRequest& request = event.request;
      return watches_.at(watch_of(event)) &&
             (restarts_ || !fault_traits(request.fault).shape(request.shape).may_restart_node());
    };
    return std::ranges::all_of(events, fits) &&
           !repeats_problem(events, job_.base.workload.name, planner_.problems());
  }

  [[nodiscard]] Aimer::Limits limits() const {
    std::set<Action> possible;
    for (const ActionTraits& action : actions()) {
      FaultEvent event{Duration(), kBrief, request_of(action.action)};
      if (repertoire_.has(event.request) && is_wanted({event})) possible.insert(action.action);
    }
    return {[this, possible](const Aim& aim) {
              return possible.contains(aim.action) && watches_.at(watch_of(aim.point.call)) &&
                     planner_.is_in_shard(aim.point) && !repeats_problem(aim, planner_.problems());
            },
            [this](const Events& events) { return is_wanted(events); }};
  }

  void reserve(const Trial& trial, const Job& job) {
    planned_[trial.method] += likely_length_of(trial.events, timing_.recovery).seconds();
    if (trial.method == Method::kScene) scenes_taken_.insert(job.settings() + trial.scene);
    trial.method == Method::kAimed ? aimer_.reserve(trial)
                                   : coverage_.add(trial.events, job.base.workload.name);
  }

  bool add(Trial trial) {
    const bool is_new = trial.method == Method::kScene
                            ? !repeats_problem(trial.events, job_.base.workload.name, planner_.problems())
                            : is_wanted(trial.events);
    if (trial.events.empty() || !is_new || !scope_.allows({0, true, job_.base, {trial}})) return false;
    reserve(trial, job_);
    length_ = length_ + likely_length_of(trial.events, timing_.recovery);
    if (trial.method == Method::kAimed) aimed_ += likely_length_of(trial.events, timing_.recovery);
    events_ += trial.events.size();
    job_.trials.push_back(std::move(trial));
    return true;
  }

  /// The one that is furthest behind its share. The shares follow what each has found lately.
  [[nodiscard]] std::optional<Method> next_method(std::map<Method, int>& refusals) {
    const auto rate = [](const Experience::Effort& effort) {
      return (effort.finds + 1) / (effort.recent + 60);
    };
    double mean = 0;
    for (const auto& [method, share] : kShares) mean += share * rate(experience_.effort(method));
    std::optional<Method> best;
    double least = 0;
    for (const auto& [method, share] : kShares) {
      const Experience::Effort& effort = experience_.effort(method);
      const double due = (effort.time.seconds() + planned_[method] + timing_.recovery.seconds()) /
                         (share * std::clamp(0.6 + 0.4 * rate(effort) / mean, 0.6, 1.6));
      // Most aims need a restart, and the others must not use up their share.
      if (method == Method::kAimed && !restarts_ && aimed_ * 4 > length_) continue;
      if (refusals[method] >= kRefusalsMax || (best && due >= least)) continue;
      best = method;
      least = due;
    }
    return best;
  }

  /// Of several, the one that adds the most to the coverage in its time.
  template <class Draw>
  [[nodiscard]] Events best_of(int count, const Draw& draw) {
    Events best;
    double most = 0;
    while (count-- > 0) {
      Events events = draw();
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
    const std::vector<Events>& corpus = experience_.corpus();
    if (method == Method::kReuse && corpus.empty()) return std::nullopt;
    Events events;
    if (method == Method::kSequence) events = best_of(kCandidates, [&] { return composer_.sequence(); });
    if (method == Method::kFailover) events = best_of(2, [&] { return composer_.failover(); });
    if (method == Method::kDense) events = composer_.dense();
    if (method == Method::kReuse) {
      // What is new late in a search is rare.
      const auto place =
          static_cast<std::size_t>(std::sqrt(rng_.unit()) * static_cast<double>(corpus.size()));
      events = best_of(4, [&] { return composer_.extend(corpus[place], /*disrupts=*/false); });
    }
    if (method != Method::kDense && rng_.chance(4, 5)) aimer_.anchor(events);
    return Trial{std::move(events), method};
  }

  const Planner& planner_;
  const Scope& scope_;
  const Experience& experience_;
  Job& job_;
  Rng& rng_;
  const std::map<Watch, bool> watches_;
  const bool restarts_;  ///< false: it restarts no node
  const Roles roles_;
  const Timing timing_;
  const Repertoire repertoire_;
  Composer composer_;
  Aimer aimer_;
  Coverage coverage_;
  std::map<Method, double> planned_;  ///< seconds, in this run and in those that are going on
  std::set<std::string> scenes_taken_;
  Duration length_;
  Duration aimed_;  ///< its part of that
  std::size_t events_ = 0;
};

}  // namespace

bool Scope::allows(const Job& job) const {
  const Plan plan = job.plan();
  return check_plan(plan).ok() && (!can_run || can_run(plan));
}

void Planner::add(std::vector<Record> records) {
  for (Record& added : records) {
    added.key = added.job.key();
    const Record& record = records_.emplace_back(std::move(added));
    experience_.add(record, catalogue_.add_last(records_));
    last_number_ = std::max(last_number_, record.job.number);
    if (record.job.tries_long_values()) {
      ++long_value_tries_;
      takes_long_values_ = takes_long_values_ || record.verdict == report::RunVerdict::kValid;
    }
    Duration& spent = record.job.explores ? exploring_ : shrinking_;
    spent = spent + record.took;
    std::erase_if(replays_,
                  [&](const Job& replay) { return !record.is_migrated && replay.key() == record.key; });
  }
  problems_ = find_problems(records_, catalogue_, experience_, scope_.known);
}

bool Planner::is_in_shard(const Point& point) const {
  return stable_hash(point.name()) % scope_.shards == scope_.shard;
}

std::optional<Job> Planner::next(const std::vector<Job>& running, Duration left) {
  std::optional<Job> job;
  if (!replays_.empty()) {
    job = std::move(replays_.back());
    job->explores = true;
    replays_.pop_back();
  }
  if (!job) job = next_shrinking(running, left);
  // What a run finds now could not be confirmed any more.
  if (!job && !problems_.empty() && left < std::min(seconds(30), exploring_ / 12)) return std::nullopt;
  ++last_number_;
  if (!job) {
    job = next_exploration(running, left);
    ++explorations_;
  }
  job->number = last_number_;
  job->base.expect_recovery = std::max(scope_.bases.front().expect_recovery, experience_.patience());
  // What the load alone shows would end every run before its first fault.
  job->base.stop_at_violation = std::ranges::none_of(problems_, [&](const Problem& problem) {
    const Cause& cause = problem.main().cause;
    return cause.events.empty() && cause.kind == Symptom::Kind::kAnswer &&
           cause.workload == job->base.workload.name;
  });
  return job;
}

/// A new problem is confirmed before anything else is explored. Further routes and long shots get the time
/// that is left of a share.
std::optional<Job> Planner::next_shrinking(const std::vector<Job>& running, Duration left) const {
  const bool is_ending = left < std::min(seconds(80), (exploring_ + shrinking_) / 12);
  const double spent = shrinking_.seconds() / (exploring_.seconds() + 60);
  std::set<std::uint64_t> keys;
  for (const Job& job : running) keys.insert(job.key());
  const Job* first = nullptr;
  std::pair<double, Shrunk::Stage> best;
  for (const Problem& problem : problems_) {
    for (const Route& route : problem.routes) {
      const Shrunk& shrunk = route.shrunk;
      // A problem that has no plan yet is worth more tries than a further plan is.
      const double doubt = (&route == &problem.main() ? 0.2 : 0.7) * shrunk.misses;
      const double share = 2.0 / (1 + doubt + count_like(route, problem, problems_));
      if (!shrunk.next || (spent > share && !is_ending) || keys.contains(shrunk.next->key())) continue;
      if (first != nullptr && std::pair(share, shrunk.stage) <= best) continue;
      first = &*shrunk.next;
      best = {share, shrunk.stage};
    }
  }
  return first == nullptr ? std::nullopt : std::optional(*first);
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
  const Duration usual =
      !records_.empty() ? std::clamp(experience_.overhead() * 9, seconds(25), seconds(180)) : seconds(16);
  // Without restarts, what leaks in a process adds up, and it does so faster with many waiting requests.
  const bool restarts = rng.chance(3, 4);
  if (Job crowded = job; !restarts && scope_.crowd > job.base.load.concurrency) {
    crowded.base.load.concurrency = scope_.crowd;
    if (scope_.allows(crowded)) job = std::move(crowded);
  }
  // A torn loss or a short write cuts only a record that spans sectors.
  if (may_pad && takes_long_values_ && restarts && rng.chance(1, 2))
    job.base.workload.value_size = scope_.value_size;
  RunComposer(*this, scope_, job, running, restarts, rng)
      .fill(std::min(usual,
                     std::max(left - experience_.overhead() - (problems_.empty() ? Duration() : seconds(20)),
                              seconds(12))));
  return job;
}

}  // namespace ordeal::search
