#include "tools/search/wording.h"

#include "common/text_parts.h"
#include "controller/report/headline/situation.h"
#include "tools/search/fault_roles.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>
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
  return replace_all(words_of(event.request), "{}", target_words(event, roles)) + moment_words(event);
}

std::string with_capital(std::string text) {
  text[0] = static_cast<char>(std::toupper(static_cast<unsigned char>(text[0])));
  return text;
}

std::string with_article(const std::string& noun) {
  const bool is_plural = noun.ends_with('s') && !noun.ends_with("ss");
  return (is_plural || noun.ends_with(" work") ? "" : noun.find_first_of("aeiou") == 0 ? "an " : "a ") + noun;
}

/// A title follows the number of its problem, so it must not begin with a digit. Requires: `count` > 1.
std::string several(std::size_t count, const std::string& noun) {
  constexpr std::array kWords = {"two", "three", "four", "five", "six", "seven", "eight", "nine", "many"};
  return fmt::format("{} {}{}", kWords.at(std::min(count - 2, kWords.size() - 1)), noun,
                     noun.ends_with('s') ? "es" : "s");
}

/// "a clock fault and two pauses".
std::string kinds_words(const Cause& cause) {
  constexpr std::size_t kKindsMax = 3;
  std::vector<std::string> nouns;
  std::map<std::string, std::size_t> counts;
  for (const FaultEvent& event : cause.events) {
    if (const std::string noun = noun_of(event.request); ++counts[noun] == 1) nouns.push_back(noun);
  }
  for (std::string& noun : nouns)
    noun = counts.at(noun) == 1 ? with_article(noun) : several(counts.at(noun), noun);
  const std::string kinds =
      nouns.size() > kKindsMax ? several(cause.events.size(), "fault") : report::join_words(nouns);
  return cause.aim
             ? fmt::format("{}, one of them as a node {},", kinds, call_words(cause.aim->point.call.name()))
             : kinds;
}

std::string result_words(const Cause& cause) {
  const Symptom& symptom = cause.symptom;
  std::string words = with_article(symptom.kind == Symptom::Kind::kOutage ? "outage" : symptom.name);
  if (cause.is_crash() && !cause.component.empty()) words += " of " + cause.component;
  if (symptom.stack && !symptom.stack->frames.empty())
    words += fmt::format(" in {} ({})", symptom.stack->frames.front(), symptom.stack->what());
  return words;
}

}  // namespace

std::string title_of(const Cause& cause, bool is_proven) {
  const Events& events = cause.events;
  const std::string faults = events.empty()       ? "the load alone"
                             : events.size() == 1 ? event_words(events.front(), cause.roles)
                                                  : kinds_words(cause);
  return fmt::format("{} {} to {}.", with_capital(faults),
                     !is_proven          ? "may lead"
                     : events.size() > 1 ? "lead"
                                         : "leads",
                     result_words(cause));
}

std::vector<std::string> steps_of(const Cause& cause) {
  std::vector<std::string> steps;
  Duration busy_until;
  const FaultEvent* last = nullptr;
  for (const FaultEvent& event : cause.events) {
    const bool is_next_round = last != nullptr && event.round != last->round;
    const char* joint = last == nullptr                           ? ""
                        : is_next_round                           ? "after the recovery, "
                        : !event.trigger && event.at < busy_until ? "meanwhile, "
                                                                  : "then ";
    const bool names_node = !event.trigger && parse_node_name(event.request.target) != kNoNode;
    const std::string target = names_node ? event.request.target : target_words(event, cause.roles);
    steps.push_back(
        with_capital(joint + replace_all(words_of(event.request), "{}", target) + moment_words(event)));
    if (event.length > kBrief) steps.back() += fmt::format(", for {:g} s", event.length.seconds());
    busy_until = std::max(is_next_round ? Duration() : busy_until, end_of(event));
    last = &event;
  }
  return steps;
}

}  // namespace ordeal::search
