#include "controller/search/problems.h"

#include "controller/search/fault_roles.h"
#include "nemesis/faults/traits.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <map>

namespace ordeal::search {
namespace {

std::string kind_of_fault(const FaultRequest& request) {
  return request.fault + (request.target == "all" ? " all" : "");
}

std::set<std::string> kinds_of_faults(const std::vector<Round>& rounds) {
  std::set<std::string> kinds;
  for (const Round& round : rounds) {
    for (const FaultEvent& event : round.events) kinds.insert(kind_of_fault(event.request));
  }
  return kinds;
}

std::set<std::string> effects_of(const FaultRequest& request) {
  const Looks looks = role_of(request.fault).looks;
  if (looks != Looks::kLikeRestart) return {looks == Looks::kLikeSilence ? "silence" : request.fault};
  std::set<std::string> effects{"restart"};
  if (fault_traits(request.fault).loses_unsynced) effects.insert("loss of unsynced writes");
  if (request.target == "all") effects.insert("restart of all");
  return effects;
}

/// Each workload has its own words for a bug, so symptoms only tell failures apart within one.
bool may_look_alike(const Cause& one, const Cause& other) {
  return one.workload != other.workload || one.symptom == other.symptom;
}

bool is_same_cause(const Cause& one, const Cause& other, const Catalogue& catalogue) {
  if (one.last_words.empty() != other.last_words.empty()) return false;
  if (!one.last_words.empty()) {
    // Half a record is one kind of damage, and half a change of the files is another.
    if (one.aim && other.aim &&
        (one.aim->point.follows == kFollowsItself) != (other.aim->point.follows == kFollowsItself))
      return false;
    // The same damage may stop a node in several ways.
    return one.last_words == other.last_words || (!one.aim && !other.aim && one.faults == other.faults);
  }
  if (one.is_outage != other.is_outage) return false;
  if (one.aim && other.aim) return catalogue.are_neighbours(one.aim->point, other.aim->point);
  return !one.aim && !other.aim &&
         (one.faults == other.faults || (one.effects == other.effects && may_look_alike(one, other)));
}

/// Whether a failure after this round needs no shrinking of its own.
bool explains(const Problem& problem, const Cause& suspect, const Catalogue& catalogue) {
  if (problem.shrunk.is_long_shot) return false;
  if (is_same_cause(problem.cause, suspect, catalogue)) return true;
  const Cause& cause = problem.cause;
  return problem.shrunk.has_repeated && !cause.aim && cause.last_words.empty() &&
         suspect.last_words.empty() && cause.is_outage == suspect.is_outage &&
         std::ranges::includes(suspect.effects, cause.effects) && may_look_alike(cause, suspect);
}

/// The rounds that may have caused the failure, each by itself and the latest first. Wrong data can lie
/// unread for long, so any round may have caused it.
std::vector<Cause> suspects_of(const Record& failure) {
  const std::vector<Round> rounds = failure.suspects();
  if (rounds.empty()) return {cause_of({}, failure)};
  std::vector<Cause> suspects;
  for (auto round = rounds.rbegin(); round != rounds.rend(); ++round) {
    suspects.push_back(cause_of({*round}, failure));
    if (failure.is_outage || failure.last_words) break;
  }
  return suspects;
}

/// A failure that has no short plan yet may be due to a problem that was found after it.
void merge_explained(std::vector<Problem>& problems, const Trials& trials, const Catalogue& catalogue) {
  for (auto open = problems.begin(); open != problems.end();) {
    const std::vector<Cause> suspects = suspects_of(*open->shrunk.example);
    const auto other = std::ranges::find_if(problems, [&](const Problem& each) {
      return &each != &*open && each.shrunk.has_repeated && each.known == open->known &&
             trials.fail_alike(*each.shrunk.example, *open->shrunk.example) &&
             std::ranges::any_of(suspects,
                                 [&](const Cause& suspect) { return explains(each, suspect, catalogue); });
    });
    if (open->shrunk.has_repeated || other == problems.end()) {
      ++open;
      continue;
    }
    other->failures += open->failures;
    other->symptoms.merge(open->symptoms);
    open = problems.erase(open);
  }
}

/// Whether the user has accepted the failure, whichever of these causes it has. What is merely like a known
/// problem does not count, or that would hide other bugs.
bool is_known(const std::vector<Cause>& causes, const Record& failure,
              const std::vector<std::string>& known) {
  const auto is_listed = [&](const std::string& name) { return std::ranges::count(known, name) > 0; };
  return is_listed(failure.symptom) ||
         std::ranges::all_of(causes, [&](const Cause& cause) { return is_listed(cause.name()); });
}

std::string_view verb_of(std::string_view call) {
  static const std::map<std::string_view, std::string_view> verbs = {{"write", "writes"},
                                                                     {"sync", "syncs"},
                                                                     {"resize", "resizes"},
                                                                     {"create", "creates"},
                                                                     {"rename", "renames a file to"},
                                                                     {"unlink", "removes"},
                                                                     {"mkdir", "creates the folder"}};
  return verbs.contains(call) ? verbs.at(call) : call;
}

/// "removes log-#" for "unlink log-#".
std::string call_words(std::string_view name) {
  const std::string_view file = name.substr(name.find(' ') + 1);
  return fmt::format("{} {}", verb_of(name.substr(0, name.find(' '))),
                     file == "." ? "its data folder" : file);
}

std::string aim_words(const Aim& aim) {
  const FaultRequest request = request_of(aim.crash);
  const bool all = request.target == "all";
  const std::string& follows = aim.point.follows;
  const std::string after = follows == kFollowsItself  ? ""
                            : follows == kFollowsStart ? ", after a start,"
                                                       : fmt::format(", after it {},", call_words(follows));
  return fmt::format("{} {} just before {} {}{}",
                     fault_traits(request.fault).loses_unsynced ? "Cutting the power of" : "Killing",
                     all ? "all nodes" : "a node", all ? "one" : "it", call_words(aim.point.name()), after);
}

}  // namespace

std::string Cause::name() const {
  if (!last_words.empty()) return "crash: " + last_words;
  const std::string prefix = is_outage ? "outage: " : "";
  if (aim) return fmt::format("{}{} at {}", prefix, kind_of_fault(request_of(aim->crash)), aim->point.name());
  return prefix + (faults.empty() ? "no fault" : fmt::format("{}", fmt::join(faults, " and ")));
}

Cause cause_of(const std::vector<Round>& rounds, const Record& example) {
  Cause cause{.last_words = example.crash_words(),
              .is_outage = example.is_outage,
              .faults = kinds_of_faults(rounds),
              .workload = example.job.base.workload.name,
              .symptom = example.symptom};
  for (const Round& round : rounds) {
    for (const FaultEvent& event : round.events) {
      if (const std::optional<Aim> aim = aim_of(event)) cause.aim = aim;
      cause.effects.merge(effects_of(event.request));
    }
  }
  return cause;
}

std::string Problem::sentence() const {
  std::string after = cause.faults.empty() ? "The load alone"
                                           : fmt::format("The fault{} {}", cause.faults.size() > 1 ? "s" : "",
                                                         fmt::join(cause.faults, " and "));
  if (cause.aim) after = aim_words(*cause.aim);
  const bool is_plural = !cause.aim && cause.faults.size() > 1;
  const char* verb = shrunk.has_repeated ? (is_plural ? "lead to" : "leads to") : "may lead to";
  return fmt::format("{} {}: {}.", after, verb, shrunk.example->symptom);
}

std::string Problem::repeat_text() const {
  const auto& [failed, runs] = shrunk.repeats;
  if (runs == 0) {
    if (shrunk.stage != Shrunk::Stage::kDone)
      return shrunk.has_repeated ? "repeated, but not confirmed yet" : "not repeated yet";
    return failures == 1 ? "seen once" : fmt::format("seen {} times, but not repeated by its plan", failures);
  }
  const std::string control =
      fmt::format(", and in {} of {} without its last fault", shrunk.control.failed, shrunk.control.runs);
  if (shrunk.stage == Shrunk::Stage::kConfirming)
    return fmt::format("not confirmed yet, failed in {} of {} runs so far", failed, runs);
  return fmt::format("fails in {} of {} runs{}", failed, runs, shrunk.control.runs == 0 ? "" : control);
}

std::vector<Problem> find_problems(const std::deque<Record>& records, const Catalogue& catalogue,
                                   const std::vector<std::string>& known) {
  const Trials trials(records);
  std::vector<Problem> problems;
  for (const Record& record : records) {
    if (!record.failed()) continue;
    const std::vector<Cause> suspects = suspects_of(record);
    // A plan that is being shrunk has more faults than its problem's name.
    const auto names_it = [&](const Problem& each) {
      return each.known && trials.fail_alike(record, *each.shrunk.example) &&
             record.symptom == each.cause.symptom;
    };
    bool is_accepted = is_known(suspects, record, known) ||
                       (!record.job.explores && std::ranges::any_of(problems, names_it));
    const auto find_problem = [&](const auto& fits) {
      return std::ranges::find_if(
          problems, [&](const Problem& each) { return fits(each) && (!each.known || is_accepted); });
    };
    // A run that shrinks one failure may show another.
    auto same = find_problem([&](const Problem& each) {
      const bool is_alike = trials.fail_alike(record, *each.shrunk.example);
      if (!record.job.explores) return is_alike;
      return (is_alike || record.last_words) && std::ranges::any_of(suspects, [&](const Cause& suspect) {
               return explains(each, suspect, catalogue);
             });
    });
    if (same == problems.end()) {
      Problem problem{suspects.front(), shrink(record, trials)};
      if (problem.shrunk.has_repeated)
        problem.cause = cause_of(problem.shrunk.job.rounds, *problem.shrunk.example);
      // A point that did not repeat the crash says nothing about it.
      if (problem.shrunk.is_long_shot && record.last_words) problem.cause.aim.reset();
      is_accepted = is_accepted || (problem.shrunk.has_repeated && is_known({problem.cause}, record, known));
      problem.known = is_accepted;
      same = find_problem(
          [&](const Problem& each) { return is_same_cause(each.cause, problem.cause, catalogue); });
      if (same == problems.end()) {
        same = problems.insert(same, std::move(problem));
      } else if (same->shrunk.is_long_shot) {
        same->cause = problem.cause;
        same->shrunk = std::move(problem.shrunk);
      }
    }
    if (record.job.explores || same->failures == 0) ++same->failures;
    same->symptoms.insert(record.last_words ? "crash: " + record.crash_words() : record.symptom);
  }
  merge_explained(problems, trials, catalogue);
  return problems;
}

bool is_known_to_fail(const Aim& aim, const std::vector<Problem>& problems) {
  return std::ranges::any_of(problems, [&](const Problem& problem) {
    const std::optional<Aim>& known = problem.cause.aim;
    return known && problem.shrunk.has_repeated && known->point == aim.point &&
           (aim.point.follows != kFollowsItself ||
            request_of(known->crash).fault == request_of(aim.crash).fault);
  });
}

bool repeats_problem(const Round& round, const std::vector<Problem>& problems) {
  const auto fails = [&](const FaultEvent& event) {
    const std::optional<Aim> aim = aim_of(event);
    return aim && is_known_to_fail(*aim, problems);
  };
  const std::set<std::string> kinds = kinds_of_faults({round});
  return std::ranges::any_of(round.events, fails) ||
         std::ranges::any_of(problems, [&](const Problem& problem) {
           if (problem.cause.aim || !problem.shrunk.has_repeated) return false;
           // A rare failure does not crowd out the others.
           const Repeats& repeats = problem.shrunk.repeats;
           const bool is_easy =
               problem.shrunk.times == 1 &&
               (problem.failures >= 2 || (repeats.failed >= 2 && repeats.failed * 2 > repeats.runs));
           return is_easy && !problem.cause.faults.empty() &&
                  std::ranges::includes(kinds, problem.cause.faults);
         });
}

}  // namespace ordeal::search
