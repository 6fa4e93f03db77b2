#include "tools/search/grouping.h"

#include "tools/search/fault_roles.h"

#include <algorithm>

namespace ordeal::search {
namespace {

using Kind = Symptom::Kind;

bool are_neighbours(const Point& one, const Point& other) {
  const FilePoint& call = one.call;
  return call.follows == other.call.name() || other.call.follows == call.name() ||
         call.file == other.call.file ||
         (call.follows == other.call.follows && call.follows.find(' ') != std::string::npos);
}

/// Whatever their faults and their workloads are.
bool has_same_symptom(const Cause& one, const Cause& other) {
  if (one.symptom.kind != other.symptom.kind) return false;
  if (one.is_crash()) return are_like_crashes(one.symptom, other.symptom) && one.component == other.component;
  return one.symptom.kind == Kind::kOutage || are_like_names(one.symptom.name, other.symptom.name);
}

bool shows_alike(const Cause& one, const Cause& other) {
  return has_same_symptom(one, other) && (one.is_crash() || one.workload == other.workload);
}

bool have_stacks(const Cause& one, const Cause& other) {
  return one.symptom.stack && other.symptom.stack;
}

bool have_like_aims(const Cause& one, const Cause& other, const Catalogue& catalogue) {
  if (!one.aim || !other.aim) return !one.aim && !other.aim;
  return are_like_actions(one.aim->action, other.aim->action) &&
         are_neighbours(one.aim->point, other.aim->point) &&
         catalogue.are_alike(one.aim->point, other.aim->point);
}

/// A node that exits after a failed call leaves what a kill leaves, so that is no family of its own.
std::set<std::string> damage_of(const Cause& cause) {
  std::set<std::string> families;
  for (const FaultEvent& event : cause.events) {
    const FaultRequest& request = event.request;
    if (part_of(request) == Part::kCondition &&
        (!request.is(FaultKind::kDisk) || request.is(FaultShape::kDiskShortWrite)))
      families.insert(family_of(*effects_of(request).begin()));
  }
  families.erase(family_of("silence"));
  return families;
}

bool is_same_crash(const Cause& one, const Cause& other, const Catalogue& catalogue) {
  // Several bugs may end in one parser, and only a plan of its own can show that one needs other damage.
  if (have_stacks(one, other) && damage_of(one) != damage_of(other)) return false;
  const bool ends_alike = are_like_crashes(one.symptom, other.symptom);
  if (!one.aim || !other.aim) {
    // A crash at a random time, or a node that exits after an error, may meet the same point.
    const std::set<std::string>& fewer =
        std::min(one.effects, other.effects, [](auto& a, auto& b) { return a.size() < b.size(); });
    return ends_alike && std::ranges::includes(one.effects, fewer) &&
           std::ranges::includes(other.effects, fewer);
  }
  const bool acts_alike = are_like_actions(one.aim->action, other.aim->action);
  // The same damage may stop a node in several ways. If the stacks differ, shrinking has to show that.
  if (one.aim->point == other.aim->point && acts_alike) return ends_alike || !have_stacks(one, other);
  return ends_alike && catalogue.are_alike(one.aim->point, other.aim->point) &&
         (acts_alike || !catalogue.is_common(one.aim->point));
}

class Grouping {
 public:
  explicit Grouping(const Catalogue& catalogue) : catalogue_(catalogue) {}

  /// Requires: no earlier route was understood less well.
  void add(Route route) {
    const auto is_linked = [&](const Problem& problem) {
      return std::ranges::any_of(problem.routes,
                                 [&](const Route& each) { return have_one_cause(each, route); });
    };
    const auto takes_it = [&](const Problem& problem) {
      return (is_linked(problem) || may_belong(route, problem)) && !contradicts(route, problem);
    };
    auto home = std::ranges::find_if(problems_, takes_it);
    if (home == problems_.end()) home = problems_.emplace(home);
    // It may have the symptom of one problem and the faults of another, which are then one.
    for (auto other = std::next(home); other != problems_.end() && is_linked(*home);) {
      const auto fits = [&](const Route& each) { return !contradicts(each, *home); };
      const bool joins = is_linked(*other) && takes_it(*other) && std::ranges::all_of(other->routes, fits);
      if (joins) home->routes.append_range(std::move(other->routes));
      other = joins ? problems_.erase(other) : std::next(other);
    }
    home->routes.push_back(std::move(route));
  }

  std::vector<Problem> take() && { return std::move(problems_); }

 private:
  /// Both plans need the same, and they share their symptom or their faults, or one has shown both symptoms.
  [[nodiscard]] bool have_one_cause(const Route& one, const Route& other) const {
    const Cause& first = one.cause;
    const Cause& second = other.cause;
    if (!one.shrunk.has_repeated || !other.shrunk.has_repeated || first.effects != second.effects ||
        first.component != second.component || !have_like_aims(first, second, catalogue_))
      return false;
    if (has_same_symptom(first, second)) return true;
    // Two anomalies that need no fault have nothing in common.
    if (!one.shrunk.is_minimal() || !other.shrunk.is_minimal() || first.events.empty()) return false;
    if (one.has_shown(other) || other.has_shown(one)) return true;
    // One routine may have a bug at each of its steps, so neighbouring points are not enough.
    if (first.aim && second.aim && first.aim->point.call.follows != second.aim->point.call.follows)
      return false;
    // Nearly every bug of a recovery needs just a kill, so a crash must have the very same steps.
    const bool has_crash = first.is_crash() || second.is_crash();
    const auto faults_of = [&](const Cause& cause) {
      std::multiset<std::string> faults;
      for (const FaultEvent& event : cause.events)
        faults.insert(has_crash ? step_of(event) : event.request.fault);
      return faults;
    };
    return faults_of(first) == faults_of(second);
  }

  /// On weaker evidence, which never joins two problems.
  [[nodiscard]] static bool may_belong(const Route& route, const Problem& problem) {
    const Cause& cause = route.cause;
    const bool is_guess = !route.shrunk.has_repeated;
    return std::ranges::any_of(problem.routes, [&](const Route& each) {
      if (have_stacks(cause, each.cause)) return has_same_symptom(cause, each.cause);
      if (!each.shrunk.has_repeated && &each != &problem.main()) return false;
      // A crash that nothing else has shown is likely a bug of its own.
      if (is_guess && !cause.is_crash() && !each.cause.events.empty() && each.shrunk.is_minimal() &&
          each.has_shown(route))
        return true;
      if (!shows_alike(each.cause, cause) || (cause.is_crash() && cause.aim && each.cause.aim)) return false;
      // A write that was made before the first fault may still be its victim, until a run without faults
      // fails.
      if (is_guess && cause.events.empty()) return true;
      if (!std::ranges::includes(cause.effects, each.cause.effects)) return false;
      const auto needs_point = [](const Cause& one) { return one.aim && one.aim->action < Action::kError; };
      return is_guess ||
             (families_of(cause) == families_of(each.cause) && needs_point(cause) == needs_point(each.cause));
    });
  }

  [[nodiscard]] bool contradicts(const Route& route, const Problem& problem) const {
    const Cause& one = route.cause;
    return route.known != problem.main().known || std::ranges::any_of(problem.routes, [&](const Route& each) {
             const Cause& other = each.cause;
             if (!have_stacks(one, other) || !route.shrunk.is_minimal() || !each.shrunk.is_minimal())
               return false;
             // Without a point, the same faults may have met two narrow moments by luck.
             return has_same_symptom(one, other) ? need_other_faults(one, other, catalogue_)
                                                 : !one.aim && !other.aim;
           });
  }

  const Catalogue& catalogue_;
  std::vector<Problem> problems_;
};

/// Lower is worse. Data that is gone stays gone, and a wrong answer misleads, but a crash is at least
/// noticed.
int mildness_of(const Symptom& symptom) {
  if (symptom.kind == Kind::kAnswer)
    return symptom.name.starts_with("lost ") || symptom.name.starts_with("diverged ") ? 0 : 1;
  return symptom.kind == Kind::kCrash ? 2 : symptom.kind == Kind::kOutage ? 3 : 4;
}

}  // namespace

bool are_like_actions(Action one, Action other) {
  return one == other || (one < Action::kError && other < Action::kError);
}

bool need_other_faults(const Cause& one, const Cause& other, const Catalogue& catalogue) {
  return have_stacks(one, other) &&
         (damage_of(one) != damage_of(other) ||
          (one.aim && other.aim && !are_neighbours(one.aim->point, other.aim->point) &&
           !catalogue.are_alike(one.aim->point, other.aim->point)));
}

bool is_same_cause(const Cause& one, const Cause& other, const Catalogue& catalogue) {
  if (one.symptom.kind != other.symptom.kind || one.component != other.component) return false;
  if (one.is_crash()) return is_same_crash(one, other, catalogue);
  return shows_alike(one, other) && have_like_aims(one, other, catalogue) &&
         (one.aim || one.faults == other.faults || one.effects == other.effects);
}

bool explains(const Route& route, const Cause& suspect, const Catalogue& catalogue) {
  const Cause& cause = route.cause;
  if (!route.shrunk.has_repeated) return false;
  return is_same_cause(cause, suspect, catalogue) ||
         (!cause.aim && shows_alike(cause, suspect) && std::ranges::includes(suspect.faults, cause.faults));
}

std::vector<Problem> group_routes(std::vector<Route> routes, const Catalogue& catalogue) {
  // What is understood less well joins a problem, and never the other way round.
  std::ranges::stable_sort(routes, {}, [](const Route& route) {
    const Shrunk& shrunk = route.shrunk;
    return std::tuple(!shrunk.is_confirmed(), !shrunk.has_repeated,
                      shrunk.has_repeated ? route.cause.effects.size() : 0);
  });
  Grouping grouping(catalogue);
  for (Route& route : routes) grouping.add(std::move(route));
  std::vector<Problem> problems = std::move(grouping).take();
  const auto rank_of = [](const Route& route) {
    const Shrunk& shrunk = route.shrunk;
    return std::tuple(!shrunk.is_confirmed(), route.known, !shrunk.has_repeated,
                      mildness_of(route.cause.symptom));
  };
  for (Problem& problem : problems) {
    std::ranges::stable_sort(problem.routes, {}, [&](const Route& route) {
      return std::pair(rank_of(route), !route.shrunk.has_repeated && !route.shrunk.next);
    });
  }
  std::ranges::stable_sort(problems, {}, [&](const Problem& problem) { return rank_of(problem.main()); });
  return problems;
}

}  // namespace ordeal::search
