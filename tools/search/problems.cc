#include "tools/search/problems.h"
#include "controller/campaign/log_lines.h"
#include "controller/plan/round_choice.h"
#include "nemesis/faults/file_point.h"

#include <fmt/format.h>

#include <algorithm>

namespace ordeal::search {
namespace {

using Kind = Symptom::Kind;

bool is_crash(Action action) {
  return action < Action::kError;
}

bool are_like_actions(Action one, Action other) {
  return one == other || (is_crash(one) && is_crash(other));
}

bool are_neighbours(const Point& one, const Point& other) {
  const FilePoint& call = one.call;
  return call.follows == other.call.name() || other.call.follows == call.name() ||
         call.file == other.call.file ||
         (call.follows == other.call.follows && call.follows.find(' ') != std::string::npos);
}

/// Whatever their faults are.
bool shows_alike(const Cause& one, const Cause& other) {
  if (one.kind != other.kind) return false;
  if (one.kind == Kind::kCrash)
    return one.crash_words == other.crash_words && one.component == other.component;
  return one.workload == other.workload &&
         (one.kind == Kind::kOutage || are_like_names(one.symptom, other.symptom));
}

bool is_same_crash(const Cause& one, const Cause& other, const Catalogue& catalogue) {
  if (!one.aim || !other.aim) {
    // A crash at a random time, or a node that exits after an error, may meet the same point.
    const std::set<std::string>& fewer =
        std::min(one.effects, other.effects, [](auto& a, auto& b) { return a.size() < b.size(); });
    return one.crash_words == other.crash_words && std::ranges::includes(one.effects, fewer) &&
           std::ranges::includes(other.effects, fewer);
  }
  const bool acts_alike = are_like_actions(one.aim->action, other.aim->action);
  // The same damage may stop a node in several ways.
  if (one.aim->point == other.aim->point && acts_alike) return true;
  return one.crash_words == other.crash_words && catalogue.are_alike(one.aim->point, other.aim->point) &&
         (acts_alike || !catalogue.is_common(one.aim->point));
}

bool is_same_cause(const Cause& one, const Cause& other, const Catalogue& catalogue) {
  if (one.kind != other.kind || one.component != other.component) return false;
  if (one.kind == Kind::kCrash) return is_same_crash(one, other, catalogue);
  if (!shows_alike(one, other) || one.aim.has_value() != other.aim.has_value()) return false;
  if (one.aim)
    return are_like_actions(one.aim->action, other.aim->action) &&
           are_neighbours(one.aim->point, other.aim->point) &&
           catalogue.are_alike(one.aim->point, other.aim->point);
  return one.faults == other.faults || one.effects == other.effects;
}

/// Whether a failure after these faults needs no shrinking of its own.
bool explains(const Route& route, const Cause& suspect, const Catalogue& catalogue) {
  const Cause& cause = route.cause;
  if (!route.shrunk.has_repeated && !route.shrunk.next) return false;
  return is_same_cause(cause, suspect, catalogue) ||
         (route.shrunk.has_repeated && !cause.aim && shows_alike(cause, suspect) &&
          std::ranges::includes(suspect.faults, cause.faults));
}

bool may_be_one_bug(const Route& one, const Route& other) {
  const Cause& cause = one.cause;
  if (one.known != other.known || !shows_alike(cause, other.cause)) return false;
  // Two bugs may end with the same words, so crashes at different points stay apart.
  if (cause.kind == Kind::kCrash && cause.aim && other.cause.aim) return false;
  // A write that was made before the first fault may still be its victim, until a run without faults fails.
  if (!other.shrunk.has_repeated && other.cause.events.empty()) return true;
  if (!std::ranges::includes(other.cause.effects, cause.effects)) return false;
  if (!other.shrunk.has_repeated) return true;  // Which of its faults it needs is only a guess.
  const auto needs_point = [](const Cause& each) { return each.aim && is_crash(each.aim->action); };
  return families_of(cause) == families_of(other.cause) && needs_point(cause) == needs_point(other.cause);
}

/// Whether the user has accepted the failure, whichever of these causes it has. What is merely like a known
/// problem does not count, or that would hide other bugs.
bool is_known(const std::vector<Cause>& causes, const Known& known) {
  const auto is_listed = [&](const std::string& name) { return std::ranges::count(known.names, name) > 0; };
  return std::ranges::all_of(causes, [&](const Cause& cause) {
    const std::string round = name_of_round(cause.events, {cause.roles, {}});
    const auto accepts = [&](const KnownSymptom& entry) {
      return entry.symptom == cause.symptom && !cause.events.empty() && fits_pattern(entry.round, round);
    };
    return is_listed(cause.symptom) || is_listed(cause.name()) || is_listed(cause.wide_name()) ||
           std::ranges::any_of(known.symptoms, accepts);
  });
}

std::vector<Cause> suspects_of(const Failure& failure) {
  const std::vector<Played> earlier = failure.earlier();
  std::vector<Cause> suspects;
  for (const std::size_t place : failure.suspects())
    suspects.emplace_back(failure.record->events_of(earlier[place]), failure);
  if (suspects.empty()) suspects.emplace_back(Events(), failure);
  return suspects;
}

/// Higher is better understood.
auto standing_of(const Route& route) {
  const Shrunk& shrunk = route.shrunk;
  return std::tuple(shrunk.is_confirmed(), shrunk.has_repeated, shrunk.next.has_value());
}

class RouteFinder {
 public:
  RouteFinder(const Evidence& evidence, const Catalogue& catalogue, const Known& known)
      : evidence_(evidence), catalogue_(catalogue), known_(known) {}

  void add(const Failure& failure) {
    const std::vector<Cause> suspects = suspects_of(failure);
    const bool explores = failure.record->job.explores;
    // A plan that is being shrunk has more faults than its problem's name.
    const auto names_it = [&](const Route& each) {
      return each.known && each.cause.symptom == failure.symptom->name &&
             evidence_.are_alike(failure, each.shrunk.example, false);
    };
    // Where the guilty round is not known, any from `since` on may be the cause.
    std::vector<Cause> possible = suspects;
    for (const Played& played : failure.earlier()) {
      if (failure.symptom->kind == Kind::kAnswer &&
          played.ended > failure.symptom->since.value_or(Duration()))
        possible.emplace_back(failure.record->events_of(played), failure);
    }
    is_accepted_ = is_known(possible, known_) || (!explores && std::ranges::any_of(routes_, names_it));
    // A run that shrinks one failure may show another.
    Route* same = find([&](const Route& each) {
      if (!explores && each.keys.contains(failure.record->key) &&
          evidence_.repeats(failure, each.shrunk.example, false))
        return true;
      return std::ranges::any_of(suspects,
                                 [&](const Cause& suspect) { return explains(each, suspect, catalogue_); });
    });
    if (same == nullptr) same = &add_route(failure);
    if (explores || same->failures == 0) ++same->failures;
    same->symptoms.insert(failure.symptom->name);
  }

  std::vector<Route> take() && { return std::move(routes_); }

 private:
  template <class Fits>
  Route* find(const Fits& fits) {
    const auto found = std::ranges::find_if(
        routes_, [&](const Route& each) { return (!each.known || is_accepted_) && fits(each); });
    return found == routes_.end() ? nullptr : &*found;
  }

  Route& add_route(const Failure& failure) {
    Route route{{}, shrink(failure, evidence_)};
    route.cause = Cause(route.shrunk.events(), route.shrunk.example);
    if (route.shrunk.has_repeated) is_accepted_ = is_known({route.cause}, known_);
    route.known = is_accepted_;
    Route* same = find([&](const Route& each) { return is_same_cause(each.cause, route.cause, catalogue_); });
    route.keys = route.shrunk.keys;
    if (same == nullptr) return routes_.emplace_back(std::move(route));
    same->keys.merge(route.keys);
    if (standing_of(route) > standing_of(*same)) {
      same->cause = std::move(route.cause);
      same->shrunk = std::move(route.shrunk);
    }
    return *same;
  }

  const Evidence& evidence_;
  const Catalogue& catalogue_;
  const Known& known_;
  std::vector<Route> routes_;
  bool is_accepted_ = false;  ///< the failure that is being added
};

template <class Test>
bool any_route(const std::vector<Problem>& problems, const Test& test) {
  return std::ranges::any_of(problems,
                             [&](const Problem& each) { return std::ranges::any_of(each.routes, test); });
}

}  // namespace

std::string Route::repeat_text() const {
  const auto& [failed, runs] = shrunk.repeats;
  if (shrunk.next && !shrunk.is_confirmed())
    return shrunk.has_repeated ? "repeated, but not confirmed yet" : "not repeated yet";
  if (runs == 0)
    return failures == 1 ? "seen once" : fmt::format("seen {} times, but not repeated by its plan", failures);
  const std::string control =
      fmt::format(", and in {} of {} without its last fault", shrunk.control.failed, shrunk.control.runs);
  return fmt::format("{}: fails in {} of {} further runs{}",
                     shrunk.is_confirmed() ? "confirmed" : "not confirmed", failed, runs,
                     shrunk.control.runs == 0 ? "" : control);
}

std::vector<report::LogQuote> Route::telling_lines(const Experience& experience) const {
  constexpr std::size_t kLinesMax = 3;
  const Failure& example = shrunk.example;
  const std::vector<Played> earlier = example.earlier();
  const Duration from = earlier.empty() ? Duration() : earlier[std::ranges::min(example.suspects())].began;
  std::vector<report::LogQuote> lines;
  std::set<std::uint64_t> shapes;
  for (const OddLine& line : example.record->odd_lines) {
    // A shrunk plan has only one trial, which it repeats.
    const bool is_in_time = line.at >= from || !example.record->job.explores;
    if (is_in_time && !experience.is_usual(line.shape) && shapes.insert(line.shape).second)
      lines.push_back(line.quote);
  }
  // A crashed node's last words come first.
  const std::string& words = example.symptom->words;
  const auto last = std::ranges::find_if(lines, [&](const report::LogQuote& line) {
    return example.crash_words().find(campaign::line_shape(line.text).substr(0, 80)) != std::string::npos;
  });
  if (last != lines.end()) std::rotate(lines.begin(), last, std::next(last));
  if (lines.empty() && !words.empty()) lines.push_back({example.symptom->node, words});
  lines.resize(std::min(lines.size(), kLinesMax));
  return lines;
}

std::vector<Problem> find_problems(const std::deque<Record>& records, const Catalogue& catalogue,
                                   const Experience& experience, const Known& known) {
  const Evidence evidence(records, catalogue, experience);
  RouteFinder finder(evidence, catalogue, known);
  for (const Record& record : records) {
    for (const Symptom& symptom : record.symptoms) {
      if (symptom.kind != Kind::kStop) finder.add({&record, &symptom});
    }
  }
  std::vector<Route> routes = std::move(finder).take();
  // What has not repeated joins a problem, and never the other way round.
  std::ranges::stable_sort(routes, std::greater(),
                           [](const Route& route) { return route.shrunk.has_repeated; });
  std::vector<Problem> problems;
  for (Route& route : routes) {
    auto same = std::ranges::find_if(problems,
                                     [&](const Problem& each) { return may_be_one_bug(each.main(), route); });
    if (same == problems.end()) same = problems.emplace(same);
    same->routes.push_back(std::move(route));
    std::ranges::stable_sort(same->routes, std::greater(), standing_of);
  }
  return problems;
}

bool repeats_problem(const Aim& aim, const std::vector<Problem>& problems) {
  return any_route(problems, [&](const Route& route) {
    const std::optional<Aim>& known = route.cause.aim;
    if (!known || known->point != aim.point || !is_exact(aim.action)) return false;
    // At a rare call, an error ends the node too. A common one stands for many moments.
    return aim.point.call.follows == kFollowsItself
               ? request_of(known->action).fault == request_of(aim.action).fault &&
                     are_like_actions(known->action, aim.action)
               : is_crash(known->action) || known->action == aim.action;
  });
}

bool repeats_problem(const Events& events, const std::string& workload, const std::vector<Problem>& problems,
                     bool widely) {
  std::set<std::string> steps;
  for (const FaultEvent& event : events) steps.insert(step_of(event));
  const std::string signature = signature_of(events);
  return any_route(problems, [&](const Route& route) {
    const Cause& cause = route.cause;
    // Another workload may show another bug.
    if (cause.events.empty() || (cause.kind == Kind::kAnswer && cause.workload != workload)) return false;
    if (cause.aim) {
      return std::ranges::any_of(
          events, [&](const FaultEvent& event) { return aim_of(event, cause.roles) == cause.aim; });
    }
    const auto is_there = [&](const FaultEvent& needed) { return steps.contains(step_of(needed)); };
    return (route.shrunk.has_repeated && signature == signature_of(cause.events)) ||
           ((route.known || (widely && route.failures > 1)) && std::ranges::all_of(cause.events, is_there));
  });
}

}  // namespace ordeal::search
