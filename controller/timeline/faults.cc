#include "controller/timeline/faults.h"

#include "checkers/detail_members.h"
#include "checkers/simple/fault_times.h"
#include "common/ring_words.h"
#include "controller/timeline/events.h"
#include "controller/timeline/members.h"
#include "controller/timeline/wording.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <set>
#include <string_view>

namespace ordeal::report {
namespace {

NodeId node_of(const Value& value) {
  return value.as_string() == nullptr ? kNoNode : parse_node_name(*value.as_string());
}

std::vector<NodeId> nodes_in(const Value& owner, std::string_view name) {
  std::vector<NodeId> nodes;
  std::ranges::transform(detail_list(owner, name), std::back_inserter(nodes), node_of);
  return nodes;
}

TimeBounds bounds_of(const Op& op) {
  const auto earliest = integer_member(op.value, "earliest");
  const auto latest = integer_member(op.value, "latest");
  return earliest && latest ? TimeBounds{Duration(*earliest), Duration(*latest)}
                            : TimeBounds{op.time, op.time};
}

/// The pairs of nodes in a member, without its other items. None: it is not a list.
std::optional<std::vector<Cut>> pairs_in(const Value& owner, std::string_view name) {
  if (owner.member(name).as_list() == nullptr) return std::nullopt;
  std::vector<Cut> pairs;
  for (const Value& item : detail_list(owner, name)) {
    const Value::List* ends = item.as_list();
    if (ends != nullptr && ends->size() == 2) pairs.push_back({node_of((*ends)[0]), node_of((*ends)[1])});
  }
  return pairs;
}

void read_targets(const Value& value, FaultRecord& fault) {
  std::set<NodeId> struck;
  if (auto cuts = pairs_in(value, "cuts")) {
    fault.cuts = *std::move(cuts);
    for (const Cut& cut : fault.cuts) struck.insert({cut.from, cut.to});
  }
  if (auto links = pairs_in(value, "links")) fault.links = *std::move(links);
  for (const Value& node : detail_list(value, "nodes")) struck.insert(node_of(node));
  if (value.find("added") != nullptr) {
    fault.added = nodes_in(value, "added");
    fault.members = nodes_in(value, "voters");
  }
  if (value.find("hosts") != nullptr) {
    fault.isolated = nodes_in(value, "isolated");
    fault.hosts = detail_texts(value, "hosts");
  }
  if (const std::string* shape = value.member("shape").as_string()) fault.shape = *shape;
  if (const std::string* to = value.member("to").as_string()) fault.remote = printable(*to);
  if (const Value* reject = value.find("reject")) fault.reject = *reject == Value(true);
  if (value.find("place") != nullptr) fault.place = printable(detail_text(value, "place"));
  if (value.find("lasting") != nullptr) fault.lasting = true;
  if (value.find("grace-ns") != nullptr) fault.declares_grace = true;
  if (const Value* node = value.find("node"); node != nullptr) struck.insert(node_of(*node));
  if (value.member("target") == Value("clients")) fault.clients = "every client";
  if (const Value* process = value.member("measured").find("process"))
    fault.clients = "process " + value_words(*process);
  struck.erase(kNoNode);
  if (!struck.empty()) fault.nodes.assign(struck.begin(), struck.end());
}

/// Jepsen's oldest nemeses all say `start`. Only the answer tells what they did.
std::string kind_in_answer(const Value& answer) {
  const std::string text = to_full_text(answer);
  const auto says = [&](std::string_view word) { return text.find(word) != std::string::npos; };
  if (says("isolated") || says("Cut off")) return "partition";
  return says("killed") ? "kill" : says("paused") ? "pause" : "fault";
}

void follow_start(const Op& op, FaultRecord& fault) {
  read_targets(op.value, fault);
  if (op.type == OpType::kInvoke) {
    fault.is_restart = op.value.find("restart") != nullptr;
    if (const auto event = integer_member(op.value, "event")) fault.event = static_cast<std::size_t>(*event);
    fault.that_node = node_of(op.value.member("that_node"));
    fault.call = op.value.member("file_call");
    return;
  }
  if (op.f == "start" && fault.kind == "fault") fault.kind = kind_in_answer(op.value);
  fault.measured = op.value.member("measured");
  fault.has_upgraded = op.value.find("upgrade") != nullptr &&
                       (op.type == OpType::kOk || fault.measured.find("restarted") != nullptr);
  fault.probed = op.time;
  fault.came_back = op.value.find("came_back") != nullptr;
  if (op.type == OpType::kOk) {
    fault.began = bounds_of(op);
  } else {
    fault.apply_error = op.error;
    fault.declined = op.value.find("declined") != nullptr;
    fault.skipped = op.value.find("skipped") != nullptr;
    if (fault.skipped) fault.stop_asked = op.time;
  }
}

void follow_stop(const Op& op, FaultRecord& fault) {
  const bool is_heal = op.f == "heal";
  if (is_heal && (fault.ended || fault.skipped)) return;
  if (op.type == OpType::kInvoke && !(is_heal && fault.stop_asked)) fault.stop_asked = op.time;
  if (op.type == OpType::kOk) fault.ended = bounds_of(op);
  if (op.type == OpType::kInfo && op.error.empty() && fault.is_possible) fault.stop_answered = op.time;
  if (is_heal || op.type == OpType::kInvoke) return;
  fault.measured_after = op.value.member("measured");
  // A system's own fault of such a name measures no outcome.
  const bool is_change = fault.traits().is_change() && fault.measured_after.find("outcome") != nullptr;
  fault.change = is_change ? std::optional(*JsonFields::read<ChangeRecord>(*fault.measured_after.as_map()))
                           : std::nullopt;
  if (const Value* exited = op.value.find("exited")) fault.exited = *exited;
  if (op.type != OpType::kOk) fault.heal_error = op.error;
  // The heal of a planned change only waits for it, so the change is active until that is over.
  if (op.type == OpType::kOk && fault.change) fault.stop_asked = fault.ended->earliest = fault.ended->latest;
}

/// The line that reports a downtime may be of any later fault.
void add_downtime(const NodeDowntime& down, std::vector<FaultRecord>& faults) {
  const auto cause = std::find_if(faults.rbegin(), faults.rend(), [&](const FaultRecord& fault) {
    return fault.asked <= down.from && fault.shape_traits().effect == FaultEffect::kStops &&
           std::ranges::count(fault.nodes, down.node) > 0;
  });
  if (cause != faults.rend()) cause->downtimes.push_back(down);
}

/// "n1 | n2 n3", where two nodes are in one group when both directions between them are open. Empty unless
/// the cuts are exactly the directions between the groups.
std::string list_groups(const std::set<Cut>& cuts, std::uint32_t nodes) {
  std::vector<std::string> groups;
  std::set<NodeId> placed;
  std::size_t across = 0;
  for (NodeId first(1); first.value() <= nodes; ++first) {
    if (!placed.insert(first).second) continue;
    std::vector<NodeId> group = {first};
    for (std::size_t i = 0; i < group.size(); ++i) {
      for (NodeId other(1); other.value() <= nodes; ++other) {
        const bool open = !cuts.contains({group[i], other}) && !cuts.contains({other, group[i]});
        if (open && placed.insert(other).second) group.push_back(other);
      }
    }
    std::ranges::sort(group);
    const auto is_inside = [&](const Cut& cut) {
      return std::ranges::binary_search(group, cut.from) && std::ranges::binary_search(group, cut.to);
    };
    if (std::ranges::any_of(cuts, is_inside)) return "";
    groups.push_back(node_list_words(group));
    across += group.size() * (nodes - group.size());
  }
  return across > 0 && across == cuts.size() ? fmt::to_string(fmt::join(groups, " | ")) : "";
}

std::string list_links(const std::vector<Cut>& links) {
  constexpr std::size_t kListedMax = 4;
  if (links.size() > kListedMax) return fmt::format("on {} links", links.size());
  std::string text;
  for (const Cut& link : links)
    text += fmt::format("{}{}→{}", text.empty() ? "" : " ", node_name(link.from), node_name(link.to));
  return text;
}

std::string list_cuts(const FaultRecord& fault, std::uint32_t nodes) {
  const std::set<Cut> cuts(fault.cuts.begin(), fault.cuts.end());
  if (std::string groups = list_groups(cuts, nodes); !groups.empty()) return groups;
  if (std::string ring = ring_words(fault.cuts); !ring.empty()) return ring;
  constexpr std::size_t kListedMax = 4;
  if (cuts.size() > kListedMax)
    return fmt::format("{} of {} directions cut", cuts.size(), nodes * (nodes - 1));
  std::string text;
  for (const Cut& cut : cuts) {
    text += fmt::format("{}{}→{}", text.empty() ? "" : ", ", node_name(cut.from), node_name(cut.to));
  }
  return text + " cut";
}

/// "n2: delay mean 148 ms, syncs 31". The end of a counter's name gives its unit.
std::string counters_words(const Value::Map& counters) {
  std::string text;
  for (const auto& [key, value] : counters) {
    std::string name = printable(key);
    std::replace_if(
        name.begin(), name.end(), [](char c) { return c == '_' || c == '-'; }, ' ');
    if (!text.empty()) text += value.as_map() != nullptr ? "; " : ", ";
    if (value.as_map() != nullptr) {
      text += name + ": " + counters_words(*value.as_map());
    } else if (value.as_int() != nullptr && (name.ends_with(" ns") || name.ends_with(" us"))) {
      const double ms = static_cast<double>(*value.as_int()) / (name.ends_with(" ns") ? 1e6 : 1e3);
      text += fmt::format("{}{:.2f} ms", name.substr(0, name.size() - 2), ms);
    } else {
      text += name + " " + value_words(value);
    }
  }
  return text;
}

}  // namespace

Duration FaultRecord::to(Duration history_end) const {
  if (ended) return ended->latest;
  if (stop_answered) return *stop_answered;
  // Asked for and never seen: nothing says that it outlived the order to stop. Seen and not seen gone: it may
  // last.
  if (!began && stop_asked) return *stop_asked;
  return history_end;
}

Duration FaultRecord::proven_to(Duration history_end) const {
  return std::max(proven_from(), ended ? ended->earliest : stop_asked.value_or(history_end));
}

std::vector<FaultRecord> faults_of(const HistoryTable& history, bool with_restarts) {
  std::vector<FaultRecord> faults;
  for (const FaultLines& lines : read_nemesis(history).faults) {
    if (lines.starts.empty()) continue;
    FaultRecord& fault = faults.emplace_back();
    fault.id = lines.id.empty() ? fmt::format("{}", faults.size()) : lines.id;
    fault.kind = lines.kind;
    fault.asked = history.time(lines.line);
    for (const std::uint32_t line : lines.starts) follow_start(history.op(line), fault);
    fault.is_possible = !fault.began && !fault.declined && !lines.never;
    for (const std::uint32_t line : lines.stops) follow_stop(history.op(line), fault);
  }
  for (const NodeDowntime& down : downtimes_of(history)) add_downtime(down, faults);
  if (!with_restarts) std::erase_if(faults, [](const FaultRecord& fault) { return fault.is_restart; });
  return faults;
}

bool may_have_unlisted_fault(const HistoryTable& history, Duration at) {
  const NemesisLines lines = read_nemesis(history);
  const auto is_past = [&](std::optional<std::uint32_t> line) { return line && history.time(*line) <= at; };
  // Ordeal numbers its faults, and its other lines are evidence.
  bool is_foreign = true;
  for (const FaultLines& fault : lines.faults) {
    if (fault.starts.empty() && is_past(fault.start) && !is_past(fault.end)) return true;
    is_foreign = is_foreign && fault.id.empty() && !fault.never;
  }
  return is_foreign && is_past(lines.first_unknown);
}

/// The probe's own count covers only the first moments of the fault.
std::optional<std::uint64_t> times_throttled(const FaultRecord& fault) {
  return fault.measured_after.find("totals") != nullptr ? total_of(fault, "held") : std::nullopt;
}

/// No probe travels to a dependency or the clients, so there a missing count proves nothing either.
bool is_idle_on_links(const FaultRecord& fault) {
  if (const auto struck = total_of(fault, "struck_messages")) return *struck == 0;
  const auto packets = total_of(fault, "system_packets");
  return packets ? *packets == 0 : !fault.remote.empty();
}

FaultCounts count_faults(const std::vector<FaultRecord>& faults) {
  FaultCounts counts;
  for (const FaultRecord& fault : faults) {
    ++counts.asked;
    counts.verified += fault.began ? 1 : 0;
    counts.healed += fault.began && fault.ended ? 1 : 0;
    counts.declined += fault.declined ? 1 : 0;
    counts.idle += fault.began && (is_idle_on_links(fault) || times_throttled(fault) == 0U) ? 1 : 0;
  }
  return counts;
}

std::string describe_targets(const FaultRecord& fault, std::uint32_t nodes) {
  if (!fault.clients.empty()) return fault.clients;
  const std::string manner = fault.reject ? " with reject" : "";
  if (!fault.remote.empty()) {
    const std::string names = fault.nodes.empty() ? "nodes" : node_list_words(fault.nodes);
    if (fault.traits().kind == FaultKind::kDns) return fmt::format("{} {}", fault.shape, names);
    // A stand-in meets several statuses.
    if (const Value::Map* agents = fault.measured.as_map(); fault.is(FaultShape::kRequestStatus) &&
                                                            fault.remote != "clients" && agents != nullptr &&
                                                            !agents->empty())
      return fmt::format("status {} {}→{}", detail_number(agents->begin()->second, "status"), names,
                         fault.remote);
    if (fault.traits().kind == FaultKind::kRequest)
      return fault.remote == "clients" ? fmt::format("{} clients→{}", fault.shape, names)
                                       : fmt::format("{} {}→{}", fault.shape, names, fault.remote);
    return fault.traits().cuts_links ? fmt::format("{} | {}{}", names, fault.remote, manner)
                                     : fmt::format("{} {}→{}", fault.shape, fault.remote, names);
  }
  if (fault.traits().kind == FaultKind::kUpgrade && fault.change)
    return "of " + printable(fault.change->workloads);
  if (fault.is(FaultShape::kMembersReplace))
    return fmt::format("replace {} by {}", node_list_words(leaving_nodes(fault)),
                       node_list_words(fault.added));
  if (fault.cuts.empty()) {
    std::string text = fault.traits().cuts_links ? "" : fault.shape;
    if (!fault.links.empty()) text += (text.empty() ? "" : " ") + list_links(fault.links);
    if (!fault.nodes.empty()) text += (text.empty() ? "" : " ") + node_list_words(fault.nodes);
    if (!fault.place.empty()) text += " in " + fault.place;
    return text;
  }
  if (fault.hosts.empty()) return list_cuts(fault, nodes) + manner;
  return fmt::format("{}, and {} | {}{}", list_cuts(fault, nodes), node_list_words(fault.isolated),
                     printable(fmt::format("{}", fmt::join(fault.hosts, ", "))), manner);
}

std::optional<MeasuredCuts> measured_cuts(const Value& measured) {
  const auto pairs = integer_member(measured, "pairs");
  const auto cuts = pairs_in(measured, "cut");
  if (!pairs || !cuts || cuts->size() != detail_list(measured, "cut").size()) return std::nullopt;
  return MeasuredCuts{{cuts->begin(), cuts->end()}, *pairs};
}

std::string describe_measured(const Value& measured) {
  const Value::Map* nodes = measured.as_map();
  if (nodes == nullptr) return measured.is_nil() ? "" : value_words(measured);
  std::string text;
  for (const auto& [name, state] : *nodes) {
    const Value* alive = state.find("alive");
    if (alive == nullptr || alive->as_bool() == nullptr) return counters_words(*nodes);
    const bool paused = state.member("stopped") == Value(true);
    text += fmt::format("{}{} {}", text.empty() ? "" : ", ", printable(name),
                        !*alive->as_bool() ? "not running"
                        : paused           ? "stopped"
                                           : "running");
  }
  return text;
}

const Value::Map& totals_of(const FaultRecord& fault) {
  static const Value::Map none;
  const Value* totals = fault.measured_after.find("totals");
  const Value::Map* nodes = totals != nullptr ? totals->as_map() : fault.measured.as_map();
  return fault.began && nodes != nullptr ? *nodes : none;
}

std::optional<std::int64_t> integer_member(const Value& owner, std::string_view name) {
  const Value* member = owner.find(name);
  return member != nullptr && member->as_int() != nullptr ? std::optional(*member->as_int()) : std::nullopt;
}

std::optional<std::uint64_t> counter_in(const Value& counters, std::string_view name) {
  const auto count = integer_member(counters, name);
  return count ? std::optional<std::uint64_t>(std::max<std::int64_t>(*count, 0)) : std::nullopt;
}

std::optional<std::uint64_t> total_of(const FaultRecord& fault, std::string_view name) {
  std::optional<std::uint64_t> sum;
  for (const auto& [node, counters] : totals_of(fault)) {
    if (const auto count = counter_in(counters, name)) sum = sum.value_or(0) + *count;
  }
  return sum;
}

std::string describe_damage(const FaultRecord& fault) {
  constexpr std::size_t kFilesNamedMax = 3;
  std::string text;
  for (const auto& [node, counters] : totals_of(fault)) {
    if (counters.member("damaged").as_list() == nullptr) continue;
    std::vector<std::string> names = detail_texts(counters, "damaged");
    names.resize(std::min(names.size(), kFilesNamedMax));
    for (std::string& name : names) name = printable(name);
    const std::uint64_t all = counter_in(counters, "damaged_files").value_or(0);
    text += fmt::format(
        "{}{}{} on {}", text.empty() ? "" : "; ", fmt::join(names, ", "),
        all > names.size() ? " and " + count_words(all - names.size(), "more file", "more files") : "",
        printable(node));
  }
  if (text.empty()) return text;
  if (const auto bits = total_of(fault, "flipped_bits"))
    return fmt::format("flipped {} in {}", count_words(*bits, "bit", "bits"), text);
  if (fault.is(FaultShape::kDiskRestore)) return "restored an older copy of " + text;
  return (fault.is(FaultShape::kDiskTruncate) ? "truncated " : "deleted ") + text;
}

}  // namespace ordeal::report
