#include "tools/search/problems.h"

#include "controller/campaign/log_lines.h"
#include "tools/search/grouping.h"
#include "tools/search/known.h"

#include <fmt/format.h>

#include <algorithm>

namespace ordeal::search {
namespace {

using Kind = Symptom::Kind;

std::vector<Cause> suspects_of(const Failure& failure) {
  const std::vector<Played> earlier = failure.earlier();
  std::vector<Cause> suspects;
  for (const std::size_t place : failure.suspects())
    suspects.emplace_back(failure.record->events_of(earlier[place]), failure);
  if (suspects.empty()) suspects.emplace_back(Events(), failure);
  return suspects;
}

/// Higher is better understood. Until a plan has failed again, the failures of a cause take turns with their
/// guesses. One at an exact call goes first, because the others may have met that call by luck.
auto standing_of(const Route& route) {
  const Shrunk& shrunk = route.shrunk;
  const bool guesses = shrunk.next && !shrunk.has_repeated;
  return std::tuple(shrunk.is_confirmed(), shrunk.has_repeated, shrunk.next.has_value(),
                    guesses ? -std::ssize(shrunk.keys) : 0, guesses && route.cause.aim);
}

/// A plan that has met a narrow moment twice by luck may never do so again. It must not stand for a failure
/// at the exact call.
bool may_be_luckier(const Route& route, const Cause& cause) {
  return route.shrunk.has_repeated && !route.shrunk.is_confirmed() && !route.cause.aim && cause.aim;
}

class RouteFinder {
 public:
  RouteFinder(const Evidence& evidence, const std::vector<KnownSymptom>& known)
      : evidence_(evidence), catalogue_(evidence.catalogue()), known_(known) {}

  /// Its plan was shrunk and confirmed before, so it needs no further run.
  void inherit(const Failure& failure) {
    const Record& record = *failure.record;
    Route& route =
        routes_.emplace_back(Cause(record.job.trials.front().events, failure), Shrunk{.job = record.job,
                                                                                      .example = failure,
                                                                                      .repeats = {},
                                                                                      .control = {},
                                                                                      .next = {},
                                                                                      .keys = {},
                                                                                      .has_repeated = true,
                                                                                      .is_inherited = true});
    route.keys = {record.key};
    route.members = {failure.id()};
    route.known = is_known(route.cause, known_);
  }

  void add(const Failure& failure) {
    const std::vector<Cause> suspects = suspects_of(failure);
    const bool explores = failure.record->job.explores;
    // A plan that is being shrunk has more faults than its problem's name.
    const auto names_it = [&](const Route& each) {
      return each.known && each.cause.symptom.name == failure.symptom->name &&
             evidence_.are_alike(failure, each.shrunk.example, false);
    };
    // Where the guilty round is not known, any from `since` on may be the cause.
    std::vector<Cause> possible = suspects;
    for (const Played& played : failure.earlier()) {
      if (failure.symptom->kind == Kind::kAnswer &&
          played.ended > failure.symptom->since.value_or(Duration()))
        possible.emplace_back(failure.record->events_of(played), failure);
    }
    // What is merely like a known problem is not accepted, or that would hide other bugs.
    is_accepted_ = std::ranges::all_of(possible, [&](const Cause& each) { return is_known(each, known_); }) ||
                   (!explores && std::ranges::any_of(routes_, names_it));
    Route* same = find(
        [&](const Route& each) { return each.shrunk.is_inherited && each.members.contains(failure.id()); });
    // A run that shrinks one failure may show another.
    if (same == nullptr)
      same = find([&](const Route& each) {
        if (!explores && each.keys.contains(failure.record->key) &&
            evidence_.repeats(failure, each.shrunk.example, false))
          return true;
        return std::ranges::any_of(suspects, [&](const Cause& suspect) {
          return !may_be_luckier(each, suspect) && explains(each, suspect, catalogue_);
        });
      });
    if (same == nullptr) same = &add_route(failure);
    if (explores || same->failures == 0) ++same->failures;
    same->members.insert(failure.id());
    same->seen_in.insert(failure.record->key);
    same->symptoms.try_emplace(failure.symptom->label(), *failure.symptom);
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
    if (route.shrunk.has_repeated) is_accepted_ = is_known(route.cause, known_);
    route.known = is_accepted_;
    Route* same = find([&](const Route& each) {
      return !may_be_luckier(each, route.cause) && is_same_cause(each.cause, route.cause, catalogue_);
    });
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
  const std::vector<KnownSymptom>& known_;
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
  if (shrunk.is_inherited) return "confirmed by an earlier search, and its plan still fails";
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
    return !words.empty() &&
           shape_of_words(*example.symptom).contains(campaign::line_shape(line.text).substr(0, 80));
  });
  if (last != lines.end()) std::rotate(lines.begin(), last, std::next(last));
  if (lines.empty() && !words.empty()) lines.push_back({example.symptom->node, words});
  lines.resize(std::min(lines.size(), kLinesMax));
  return lines;
}

std::vector<std::string> Route::known_entries() const {
  std::vector<std::string> entries = {known_entry(cause)};
  for (Cause other = cause; const auto& [label, symptom] : symptoms) {
    other.symptom = symptom;
    if (std::string entry = known_entry(other); !std::ranges::contains(entries, entry))
      entries.push_back(std::move(entry));
  }
  return entries;
}

std::vector<Problem> find_problems(const std::deque<Record>& records, const Evidence& evidence,
                                   const std::vector<Recheck>& rechecks,
                                   const std::vector<KnownSymptom>& known) {
  RouteFinder finder(evidence, known);
  for (const Recheck& recheck : rechecks) {
    if (recheck.example.record != nullptr && recheck.plan->origin->was_confirmed)
      finder.inherit(recheck.example);
  }
  for (const Record& record : records) {
    for (const Symptom& symptom : record.symptoms) {
      if (symptom.kind != Kind::kStop) finder.add({&record, &symptom});
    }
  }
  return group_routes(std::move(finder).take(), evidence.catalogue());
}

bool repeats_problem(const Aim& aim, const std::vector<Problem>& problems) {
  return any_route(problems, [&](const Route& route) {
    const std::optional<Aim>& known = route.cause.aim;
    if (!known || known->point != aim.point || !is_exact(aim.action)) return false;
    // At a rare call, an error ends the node too. A common one stands for many moments.
    return aim.point.call.follows == kFollowsItself
               ? request_of(known->action).fault == request_of(aim.action).fault &&
                     are_like_actions(known->action, aim.action)
               : known->action < Action::kError || known->action == aim.action;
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
    if (cause.events.empty() || (cause.symptom.kind == Kind::kAnswer && cause.workload != workload))
      return false;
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
