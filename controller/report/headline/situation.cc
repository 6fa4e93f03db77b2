#include "controller/report/headline/situation.h"

#include "controller/report/encode.h"
#include "controller/timeline/members.h"

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <set>

namespace ordeal::report {
namespace {

bool has(const std::vector<NodeId>& nodes, NodeId node) {
  return std::ranges::find(nodes, node) != nodes.end();
}

std::string name_of(const FaultRecord& fault, std::uint32_t nodes) {
  const std::string targets = describe_targets(fault, nodes);
  return printable(fault.kind) + (targets.empty() ? "" : " " + targets);
}

/// A heal that failed does not show that a fault is gone, even if no probe saw the fault.
Duration possible_to(const FaultRecord& fault, Duration end) {
  return fault.heal_error.empty() || fault.ended || fault.stop_answered ? fault.to(end) : end;
}

}  // namespace

bool is_proven(const FaultRecord& fault, Duration at) {
  return fault.began && fault.proven_from() <= at && at <= fault.proven_to(at);
}

std::string list_faults(const std::vector<const FaultRecord*>& faults, std::uint32_t nodes) {
  constexpr std::size_t kNamedMax = 3;
  if (std::ranges::count(faults, "fault", &FaultRecord::kind) == std::ssize(faults)) return "of unknown kind";
  std::vector<std::string> words;
  if (faults.size() <= kNamedMax) {
    for (const FaultRecord* fault : faults) words.push_back(name_of(*fault, nodes));
    return join_words(words);
  }
  std::map<std::string, int> kinds;
  for (const FaultRecord* fault : faults) ++kinds[printable(fault->kind)];
  for (const auto& [kind, count] : kinds) words.push_back(fmt::format("{} {}", count, kind));
  return join_words(words);
}

std::string tell_faults(const std::vector<const FaultRecord*>& faults, std::uint32_t nodes,
                        std::string_view adjective, std::string_view rest) {
  const bool one = faults.size() == 1;
  return fmt::format("There {} {} {}{}{} ({})", one ? "was" : "were", faults.size(), adjective,
                     one ? "fault" : "faults", rest, list_faults(faults, nodes));
}

std::string during_faults(const std::vector<const FaultRecord*>& faults, std::uint32_t nodes) {
  return fmt::format("{}during {} ({})",
                     std::ranges::any_of(faults, &FaultRecord::is_possible) ? "possibly " : "",
                     faults.size() == 1 ? "a fault" : "faults", list_faults(faults, nodes));
}

std::string short_moment(Duration time) {
  return fmt::format("{:.2f} s", time.seconds());
}

std::string join_words(const std::vector<std::string>& words) {
  std::string text;
  for (std::size_t i = 0; i < words.size(); ++i)
    text += (i == 0 ? "" : i + 1 == words.size() ? " and " : ", ") + words[i];
  return text;
}

std::string Situation::when(Duration time) const {
  return end_ == Duration() ? "before" : "at " + short_moment(time);
}

bool Situation::holds(const FaultRecord& fault, Duration at) const {
  const Duration to = possible_to(fault, end_);
  // A transfer of leadership is over as soon as it is asked for; what lasts to the end does so at the end,
  // too.
  return fault.may_have_begun() && fault.traits().lasts && fault.from() <= at && (at < to || to == end_);
}

std::string Situation::start_words(const FaultRecord& fault) const {
  constexpr std::int64_t kShownNs = 10'000'000;
  const Duration start = fault.proven_from();
  const Duration rounded(start.ns() - start.ns() % kShownNs);
  // Rounding down must not put an operation after the start that may have come before it.
  for (std::size_t i = 0; i < history_.size() && history_.time(i) < start; ++i) {
    if (history_.time(i) >= rounded && history_.process(i) != kNemesisProcess)
      return short_moment(rounded + Duration(kShownNs));
  }
  return short_moment(rounded);
}

std::string Situation::of_node(const FaultRecord& fault, NodeId node) const {
  if (!fault.traits().cuts_links)
    return has(fault.nodes, node) ? std::string(fault.shape_traits().state) : "";
  if (!fault.remote.empty()) {
    const std::string remote = fault.remote == "clients" ? "the clients" : fault.remote;
    return has(fault.nodes, node) ? "cut off from " + remote : "";
  }
  std::set<NodeId> unreachable;
  for (const Cut& cut : fault.cuts) {
    if (cut.from == node || cut.to == node) unreachable.insert(cut.from == node ? cut.to : cut.from);
  }
  const std::size_t lost = unreachable.size();
  if (nodes_ < 2 || lost == 0) return "";
  if (lost + 1 == nodes_) return "cut off from all other nodes";
  const auto lacks_majority = [&](const std::vector<NodeId>& members) {
    const auto is_reached = [&](NodeId member) { return !unreachable.contains(member); };
    return std::ranges::count_if(members, is_reached) * 2 <= std::ssize(members);
  };
  // Of the members as the fault found them, because a change may be what went wrong.
  return std::ranges::all_of(possible_members(faults_, nodes_, fault.asked, fault.asked), lacks_majority)
             ? "cut off from the majority"
             : "";
}

std::string Situation::condition(NodeId node, Duration at) const {
  for (const FaultRecord& fault : faults_) {
    // Whoever answers while a fault comes was not struck yet.
    const bool struck = node != kNoNode && fault.began && holds(fault, at) && fault.proven_from() <= at;
    const std::string state = struck ? of_node(fault, node) : "";
    if (state.empty()) continue;
    if (is_proven(fault, at)) return fmt::format("{} since {}", state, start_words(fault));
    return fmt::format("{} from {} to {}", state, start_words(fault), short_moment(fault.proven_to(end_)));
  }
  for (const Absence& absence : absences_of(faults_, nodes_, end_)) {
    if (absence.node == node && absence.from > Duration() && absence.from <= at && at <= absence.to)
      return "removed from the cluster since " + short_moment(absence.from);
  }
  return "";
}

std::optional<Duration> Situation::cut_off_since(NodeId node, Duration at) const {
  for (const FaultRecord& fault : faults_) {
    if (fault.began && fault.traits().cuts_links && fault.remote.empty() && holds(fault, at) &&
        at <= fault.proven_to(at) && !of_node(fault, node).empty())
      return fault.proven_from();
  }
  return std::nullopt;
}

std::string Situation::of_others(const FaultRecord& fault, const std::vector<NodeId>& told,
                                 Duration at) const {
  std::vector<std::string> struck;
  std::set<std::string> states;
  for (const NodeId node : fault.nodes) {
    const std::string state = of_node(fault, node);
    if (state.empty()) continue;
    if (fault.began && has(told, node)) return "";  // That sentence has told of this fault.
    struck.push_back(node_name(node));
    states.insert(state);
  }
  const bool proven = is_proven(fault, at);
  if (!proven || struck.empty() || states.size() != 1) {
    const std::string targets = describe_targets(fault, nodes_);
    return fmt::format("{} was {}{}",
                       fault.kind == "fault" ? "a fault" : "the " + printable(fault.kind) + " fault",
                       proven                     ? "active"
                       : !fault.began             ? "possibly active"
                       : at < fault.proven_from() ? "being injected"
                                                  : "being healed",
                       targets.empty() ? "" : " (" + targets + ")");
  }
  constexpr std::size_t kNamedMax = 5;
  if (struck.size() > kNamedMax) return fmt::format("{} nodes were {}", struck.size(), *states.begin());
  return fmt::format("{} {} {}", join_words(struck), struck.size() == 1 ? "was" : "were", *states.begin());
}

std::string Situation::others(const std::vector<NodeId>& told, Duration at) const {
  constexpr std::size_t kToldMax = 2;
  std::vector<std::string> texts;
  for (const FaultRecord& fault : faults_) {
    if (!fault.began || !holds(fault, at)) continue;
    if (std::string text = of_others(fault, told, at); !text.empty()) texts.push_back(std::move(text));
  }
  if (texts.size() > kToldMax) {
    const std::size_t more = texts.size() - kToldMax;
    texts.resize(kToldMax);
    texts.push_back(fmt::format("{} more {} active", more, more == 1 ? "fault was" : "faults were"));
  }
  for (const FaultRecord& fault : faults_) {
    if (!fault.began && holds(fault, at)) texts.push_back(of_others(fault, told, at));
  }
  // Each clause may have an "and" of its own.
  if (texts.size() > 1) texts[texts.size() - 2] += ',';
  return join_words(texts);
}

std::string Situation::earlier(Duration at) const {
  std::vector<const FaultRecord*> over;
  for (const FaultRecord& fault : faults_) {
    if (fault.may_have_begun() && fault.from() <= at && !holds(fault, at)) over.push_back(&fault);
  }
  return over.empty() ? "" : tell_faults(over, nodes_, "earlier ");
}

std::string Situation::since(Duration at) const {
  std::vector<const FaultRecord*> later;
  for (const FaultRecord& fault : faults_) {
    if (fault.may_have_begun() && possible_to(fault, end_) >= at) later.push_back(&fault);
  }
  return later.empty() ? "" : tell_faults(later, nodes_, "", " from then on");
}

std::optional<LeaderInterval> Situation::leader(Duration at) const {
  std::optional<LeaderInterval> newest;
  for (const LeaderInterval& each : leaders_) {
    if (each.from <= at && at <= each.to && (!newest || newest->term < each.term)) newest = each;
  }
  return newest;
}

bool Situation::led(NodeId node, Duration at) const {
  return std::ranges::any_of(leaders_, [&](const LeaderInterval& each) {
    return each.node == node && each.from <= at && at <= each.to;
  });
}

bool Situation::calm(Duration at) const {
  constexpr Duration kAftermath = seconds(5);
  return !had_fault(at - kAftermath + nanoseconds(1), at) && !may_have_unlisted_fault(history_, at);
}

bool Situation::had_fault(Duration from, Duration to) const {
  return std::ranges::any_of(faults_, [&](const FaultRecord& fault) {
    return fault.may_have_begun() && fault.from() <= to && from <= possible_to(fault, end_);
  });
}

std::vector<std::string> Situation::in_force(Duration at) const {
  std::vector<std::string> texts;
  for (const FaultRecord& fault : faults_) {
    if (holds(fault, at)) texts.push_back(name_of(fault, nodes_));
  }
  return texts;
}

}  // namespace ordeal::report
