#include "tools/search/cause.h"

#include "common/text_parts.h"
#include "controller/campaign/log_lines.h"
#include "tools/search/fault_roles.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <cctype>
#include <map>

namespace ordeal::search {
namespace {

/// "removes log-#" for "unlink log-#".
std::string call_words(std::string_view name) {
  static const std::map<std::string_view, std::string_view> verbs = {{"write", "writes"},
                                                                     {"sync", "syncs"},
                                                                     {"resize", "resizes"},
                                                                     {"read", "reads"},
                                                                     {"create", "creates"},
                                                                     {"unlink", "removes"},
                                                                     {"rename", "renames a file to"},
                                                                     {"mkdir", "creates the folder"}};
  const std::string_view call = name.substr(0, name.find(' '));
  const std::string_view file = name.substr(std::min(call.size() + 1, name.size()));
  return fmt::format("{} {}", verbs.contains(call) ? verbs.at(call) : call,
                     file == "."    ? "its data folder"
                     : file.empty() ? "a file"
                                    : file);
}

std::string moment_words(const FaultEvent& event) {
  if (!event.trigger) return "";
  const FaultTrigger& trigger = *event.trigger;
  if (!is_held_call(trigger.kind)) return " after its election";
  const std::string when = fmt::format(" {} {} ", event.request.is(FaultKind::kDisk) ? "when" : "just before",
                                       event.request.target == "all" ? "one" : "it");
  if (trigger.kind == NodeEventKind::kNetCall)
    return fmt::format("{}sends {}to {}", when, trigger.send.begins.empty() ? "" : trigger.send.begins + " ",
                       trigger.send.peer);
  const std::string& follows = trigger.point.follows;
  return when + call_words(trigger.point.name()) +
         (follows.empty() || follows == kFollowsItself ? ""
          : follows == kFollowsStart                   ? " (after a start)"
                                                       : fmt::format(" (after it {})", call_words(follows)));
}

std::string target_words(const FaultEvent& event, const Roles& roles) {
  const FaultRequest& request = event.request;
  std::string target = request.target;
  if (event.trigger && target == kThatNode) {
    const std::optional<Aim> aim = aim_of(event, roles);
    if (aim && !aim->point.component.empty()) return aim->point.component;
    target = event.trigger->node;
  }
  if (!request.role.empty()) return request.role;
  if (target == kThatNode) return "that node";
  if (target == "leader") return "the leader";
  if (target == "all") return "all nodes";
  return target == "follower" || target == "majority" || target == "minority" ? "a " + target : "a node";
}

std::string event_words(const FaultEvent& event, const Roles& roles) {
  std::string words = words_of(event.request);
  if (const std::size_t at = words.find("{}"); at != std::string::npos)
    words.replace(at, 2, target_words(event, roles));
  return words + moment_words(event);
}

bool names_one_node(const FaultEvent& event) {
  return !event.trigger && parse_node_name(event.request.target) != kNoNode;
}

/// Each with the words that join it to the one before. The same fault at one node after another is one step.
std::vector<std::string> step_words(const Events& events, const Roles& roles) {
  std::vector<std::string> steps;
  std::string single;  // The target of the step before, if that was one fault.
  for (std::size_t i = 0, end = 1; i < events.size(); i = end++) {
    const auto continues = [&](const FaultEvent& last, const FaultEvent& next) {
      return names_one_node(last) && names_one_node(next) && next.round > last.round &&
             next.request.target > last.request.target && label_of(next.request) == label_of(last.request);
    };
    while (end < events.size() && continues(events[end - 1], events[end])) ++end;
    FaultEvent event = events[i];
    if (end == i + 1 && names_one_node(event) && event.request.target == single)
      event.request.target = kThatNode;
    single = end == i + 1 ? events[i].request.target : "";
    const bool overlaps =
        i > 0 && event.round == events[i - 1].round && !event.trigger && event.at < end_of(events[i - 1]);
    const std::string words = event_words(event, roles);
    steps.push_back(
        (i == 0     ? ""
         : overlaps ? ", and meanwhile "
                    : ", and then ") +
        (end == i + 1 ? words : replace_all(words, "a node", fmt::format("{} nodes in turn", end - i))));
  }
  return steps;
}

std::string wide_fault(const FaultRequest& request) {
  return request.fault + (request.target == "all" ? " all" : "");
}

/// A log line without its numbers and folders, as version 1 had it.
std::string wide_words(const std::string& line) {
  std::string words;
  for (std::size_t begin = 0, end = 0; begin < line.size(); begin = end + 1) {
    end = std::min(line.find(' ', begin), line.size());
    std::string word = line.substr(begin, end - begin);
    word.erase(0, word.rfind('/') + 1);
    words += (begin == 0 ? "" : " ") + file_pattern(word);
  }
  return words.empty() ? "without a message" : words;
}

}  // namespace

std::string Failure::crash_words() const {
  if (symptom->kind != Symptom::Kind::kCrash && symptom->kind != Symptom::Kind::kStop) return "";
  return symptom->words.empty() ? "without a message" : campaign::line_shape(symptom->words);
}

std::vector<Played> Failure::earlier() const {
  std::vector<Played> all = record->played;
  for (Played& played : all)
    std::erase_if(played.faults, [&](const Injected& fault) { return fault.at > symptom->at; });
  std::erase_if(all, [](const Played& played) { return played.faults.empty(); });
  return all;
}

std::vector<std::size_t> Failure::suspects() const {
  const std::vector<Played> all = earlier();
  if (all.empty()) return {};
  std::vector<std::size_t> places = {all.size() - 1};
  if (!symptom->since) return places;
  const auto during =
      std::ranges::find_if(all, [&](const Played& each) { return each.ended > *symptom->since; });
  const auto first = static_cast<std::size_t>(during - all.begin());
  // The load reads most keys again soon, so what only the final reads show is old.
  const bool is_old = symptom->at >= record->load;
  for (std::size_t place = first; place < std::min(first + 2, all.size() - 1); ++place)
    places.insert(is_old ? places.end() - 1 : places.end(), place);
  return places;
}

Cause::Cause(Events all, const Failure& failure)
    : events(std::move(all)),
      kind(failure.symptom->kind),
      symptom(failure.symptom->name),
      last_words(failure.symptom->words),
      crash_words(failure.crash_words()),
      workload(failure.record->job.base.workload.name),
      roles(failure.record->roles) {
  for (const FaultEvent& event : events) {
    const std::optional<Aim> its = aim_of(event, roles);
    // A crash at a common call mostly just restarts a node, so an earlier aim says more.
    if (its && its->point.is_file_call() && is_exact(its->action) &&
        (!aim || its->point.call.follows != kFollowsItself))
      aim = its;
    if (its || !event.request.role.empty()) component = its ? its->point.component : event.request.role;
    faults.insert(label_of(event.request) + (event.request.target == "all" ? " all" : ""));
    effects.merge(effects_of(event.request));
  }
  if (!crash_words.empty()) component = component_of(failure.symptom->node, roles);
}

std::set<std::string> families_of(const Cause& cause) {
  std::set<std::string> families;
  for (const std::string& effect : cause.effects) families.insert(family_of(effect));
  // Most plans interrupt something as well.
  if (families.size() > 1) families.erase(family_of("silence"));
  return families;
}

std::string Cause::name() const {
  if (!crash_words.empty()) return "crash: " + crash_words;
  std::set<std::string> steps;
  for (const FaultEvent& event : events) steps.insert(step_of(event));
  if (aim) steps = {fmt::format("{} at {}", step_of(request_of(aim->action)), aim->point.name())};
  if (steps.empty()) steps = {"no fault"};
  return fmt::format("{} in {} after {}", symptom, workload, fmt::join(steps, " and "));
}

std::string Cause::wide_name() const {
  if (!crash_words.empty()) return "crash: " + wide_words(last_words);
  const std::string prefix = kind == Symptom::Kind::kOutage ? "outage: " : "";
  if (aim)
    return fmt::format("{}{} at {}", prefix, wide_fault(request_of(aim->action)), aim->point.call.name());
  std::set<std::string> kinds;
  for (const FaultEvent& event : events) kinds.insert(wide_fault(event.request));
  return prefix + (kinds.empty() ? "no fault" : fmt::format("{}", fmt::join(kinds, " and ")));
}

std::string Cause::sentence(bool is_proven) const {
  constexpr std::size_t kToldMax = 4;
  const std::vector<std::string> steps = step_words(events, roles);
  std::string text = events.empty() ? "the load alone" : fmt::format("{}", fmt::join(steps, ""));
  if (steps.size() > kToldMax) text = fmt::format("a sequence of {} faults", events.size());
  text[0] = static_cast<char>(std::toupper(static_cast<unsigned char>(text[0])));
  const std::string result = kind == Symptom::Kind::kOutage ? "outage" : symptom;
  const bool is_plural = result.ends_with('s') && !result.ends_with("ss");
  const char* article = is_plural || result.ends_with(" work") ? ""
                        : result.find_first_of("aeiou") == 0   ? "an "
                                                               : "a ";
  return fmt::format("{}{} {} {}{}{}.", text, steps.size() > 1 && steps.size() <= kToldMax ? "," : "",
                     is_proven ? "leads to" : "may lead to", article, result,
                     crash_words.empty() || component.empty() ? "" : " of " + component);
}

}  // namespace ordeal::search
