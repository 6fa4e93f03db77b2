#include "controller/plan/components.h"

#include "common/user_text.h"
#include "controller/plan/listed_faults.h"
#include "controller/plan/stand_ins.h"
#include "controller/plan/system_kind.h"
#include "nemesis/faults/client.h"
#include "nemesis/faults/targets.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>

namespace ordeal {
namespace {

/// A text of a plan that may name nodes.
struct NamingText {
  std::string path;
  std::string* text;
  const char* example;
};

std::vector<NamingText> naming_texts(Plan& plan) {
  std::vector<NamingText> texts;
  texts.reserve(plan.standing_faults.size() + plan.fault_events.size());
  for (std::size_t i = 0; i < plan.standing_faults.size(); ++i)
    texts.push_back({fmt::format("faults.standing[{}].target", i), &plan.standing_faults[i].target, "one"});
  for (std::size_t i = 0; i < plan.fault_events.size(); ++i) {
    FaultEvent& event = plan.fault_events[i];
    const std::string path = fmt::format("faults.events[{}]", i);
    texts.push_back({path + ".target", &event.request.target, event.rolling ? "n1" : "one"});
    if (event.trigger) texts.push_back({path + ".node", &event.trigger->node, ""});
  }
  if (!plan.random_faults) return texts;
  for (std::string& target : plan.random_faults->targets)
    texts.push_back({"faults.random.targets", &target, "one"});
  return texts;
}

/// Each word of a list of nodes or links, with the separator that follows it.
std::vector<std::pair<std::string, std::string>> split_target(std::string_view text) {
  std::vector<std::pair<std::string, std::string>> words;
  while (!text.empty()) {
    const std::size_t end = std::min(text.find_first_of(",>"), text.size());
    std::string word(text.substr(0, end));
    std::erase(word, ' ');
    words.emplace_back(std::move(word), text.substr(end, 1));
    text.remove_prefix(std::min(end + 1, text.size()));
  }
  return words;
}

/// The words that plans have always had keep their meaning.
bool is_own_name(const std::string& word) {
  return !word.empty() && names_nodes(word) && !targets_clients(word) && word != kThatNode &&
         word != "candidate" && word != "learner" && parse_node_name(word) == kNoNode;
}

bool has_own_name(const std::string& text) {
  return std::ranges::any_of(split_target(text), [](const auto& word) { return is_own_name(word.first); });
}

using NameTable = std::map<std::string, std::string, std::less<>>;

constexpr const char* kPodPrefix = "pod/";

bool is_named_by_pod(const Replica& replica) {
  return !replica.numbered_name.empty() && replica.numbered_name != replica.name;
}

NameTable name_table(const std::vector<Replica>& replicas) {
  NameTable names;
  for (std::uint32_t i = 0; i < replicas.size(); ++i) {
    std::string& nodes = names[replicas[i].component];
    nodes += (nodes.empty() ? "" : ",") + node_name(NodeId(i + 1));
  }
  for (const auto name : {&Replica::numbered_name, &Replica::name}) {
    for (std::uint32_t i = 0; i < replicas.size(); ++i) {
      if (!(replicas[i].*name).empty()) names.try_emplace(replicas[i].*name, node_name(NodeId(i + 1)));
    }
  }
  for (std::uint32_t i = 0; i < replicas.size(); ++i) {
    if (is_named_by_pod(replicas[i]))
      names.try_emplace(kPodPrefix + replicas[i].name, node_name(NodeId(i + 1)));
  }
  return names;
}

std::optional<PlanProblem> resolve_text(const NameTable& names, const NamingText& naming) {
  const bool is_links = naming.text->find('>') != std::string::npos;
  std::string resolved;
  for (const auto& [word, separator] : split_target(*naming.text)) {
    const auto found = is_own_name(word) || names_place(word) ? names.find(word) : names.end();
    if (is_own_name(word) && found == names.end()) {
      std::vector<std::string_view> known = target_names();
      for (const auto& name : names) known.emplace_back(name.first);
      return PlanProblem{naming.path, fmt::format("has '{}'; allowed: {}{}", terminal_text(word),
                                                  fmt::join(known, ", "), did_you_mean(word, known))};
    }
    if (is_links && found != names.end() && found->second.find(',') != std::string::npos)
      return PlanProblem{naming.path,
                         fmt::format("has a link with {0}, which has several replicas. Name one, "
                                     "or write `to: {0}`",
                                     word)};
    resolved += (found == names.end() ? word : found->second) + separator;
  }
  *naming.text = resolved;
  return std::nullopt;
}

/// A component stays, because it may have further addresses. The environment looks those up.
void resolve_remote(const std::vector<Replica>& replicas, std::string& to) {
  const std::string name = to.substr(0, to.find(':'));
  auto replica = std::ranges::find(replicas, name, &Replica::numbered_name);
  if (name.empty() || replica == replicas.end()) replica = std::ranges::find(replicas, name, &Replica::name);
  if (replica == replicas.end() || std::ranges::count(replicas, name, &Replica::component) > 0) return;
  const bool is_alone = std::ranges::count(replicas, replica->component, &Replica::component) == 1;
  const NodeId node(static_cast<std::uint32_t>(replica - replicas.begin() + 1));
  to.replace(0, name.size(), is_alone ? replica->component : node_name(node));
}

void add_network_faults(const std::string& kind, const Dependencies& dependencies,
                        std::vector<FaultRequest>& deck) {
  const bool cuts = fault_traits(kind).kind == FaultKind::kPartition;
  const bool loses_replies = fault_traits(kind).kind == FaultKind::kRequest;
  for (const auto& [from, to] : dependencies) {
    if (to != far_component(to)) continue;
    FaultRequest request{kind,
                         cuts            ? ""
                         : loses_replies ? "lose-reply"
                                         : "delay",
                         from == to ? "one" : "all"};
    // With every reply lost, no caller would get beyond the first step of a transaction.
    if (loses_replies) request.figures[std::string(kShareKey)] = 300;
    request.role = from;
    request.to = to;
    deck.push_back(request);
    request.reject = true;
    if (cuts) deck.push_back(request);
  }
}

/// What a provider does to its customers: it answers late, limits their rate, or is down behind its gateway.
void add_provider_faults(const std::string& kind, const Roles& stand_ins, const Dependencies& dependencies,
                         std::vector<FaultRequest>& deck) {
  for (const auto& [from, to] : dependencies) {
    if (!stand_ins.contains(far_component(to))) continue;
    // Some retries get through.
    FaultRequest request{kind, "delay", "all", {{std::string(kShareKey), 500}}, to};
    request.role = from;
    if (to == far_component(to)) {
      deck.push_back(request);
      continue;
    }
    request.shape = "status";
    for (const int status : {429, 503}) {
      request.figures["status"] = status;
      deck.push_back(request);
    }
  }
}

}  // namespace

bool is_component_name(std::string_view name) {
  constexpr std::string_view kAllowed = "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789._-";
  return !name.empty() && name.find_first_not_of(kAllowed) == std::string_view::npos;
}

std::string replica_name(const std::string& component, std::size_t number) {
  return fmt::format("{}-{}", component, number);
}

Roles roles_in_use(const Plan& plan) {
  Roles roles = plan.system.roles;
  for (auto& [role, nodes] : roles)
    std::erase_if(nodes, [&](NodeId node) { return node.value() > plan.nodes; });
  return roles;
}

std::optional<PlanProblem> resolve_names(const std::vector<Replica>& replicas, Plan& plan) {
  if (replicas.empty()) return std::nullopt;
  const NameTable names = name_table(replicas);
  for (const NamingText& naming : naming_texts(plan)) {
    // A component may be called `machine` or `zone`.
    const auto is_known = [&](const auto& word) { return names.contains(word.first); };
    if (!has_own_name(*naming.text) && std::ranges::none_of(split_target(*naming.text), is_known)) continue;
    if (auto problem = resolve_text(names, naming)) return problem;
  }
  for (FaultRequest& request : plan.standing_faults) resolve_remote(replicas, request.to);
  for (FaultEvent& event : plan.fault_events) {
    resolve_remote(replicas, event.request.to);
    if (event.trigger) resolve_remote(replicas, event.trigger->send.peer);
  }
  return std::nullopt;
}

std::vector<std::string> notes_on_names(const std::vector<Replica>& replicas, Plan plan) {
  std::set<std::string> used;
  for (const NamingText& naming : naming_texts(plan)) {
    for (const auto& [word, separator] : split_target(*naming.text)) used.insert(word);
  }
  for (const ListedFault& listed : listed_faults(plan)) used.insert(far_component(listed.request.to));
  for (const FaultEvent& event : plan.fault_events) {
    if (event.trigger) used.insert(far_component(event.trigger->send.peer));
  }
  const NameTable names = name_table(replicas);
  std::vector<std::string> notes;
  for (const Replica& replica : replicas) {
    const std::string& word = replica.numbered_name;
    if (is_named_by_pod(replica) && used.contains(word) &&
        std::ranges::contains(replicas, word, &Replica::name))
      notes.push_back(
          fmt::format("a plan counts replicas from 1, so its {0} is the pod {1}. For the pod {0}, "
                      "write {2}, or {3}{0} as a target",
                      word, replica.name, names.at(kPodPrefix + word), kPodPrefix));
  }
  return notes;
}

Plan with_example_names(Plan plan) {
  if (!system_kind(plan).has_folder) return plan;
  for (const NamingText& naming : naming_texts(plan)) {
    const auto may_be_own = [](const auto& word) { return names_place(word.first); };
    if (has_own_name(*naming.text) || std::ranges::any_of(split_target(*naming.text), may_be_own))
      *naming.text = naming.example;
  }
  return plan;
}

bool aims_at_connections(const RandomFaults& random, FaultKind kind) {
  return random.follows_dependencies &&
         (kind == FaultKind::kPartition || kind == FaultKind::kPackets || kind == FaultKind::kRequest);
}

std::vector<FaultRequest> deck_of(const Plan& plan, const Roles& roles, const Dependencies& dependencies) {
  ORDEAL_CHECK(plan.random_faults && plan.random_faults->follows_dependencies);
  const RandomFaults& random = plan.random_faults.value();
  std::vector<FaultRequest> deck;
  for (const std::string& kind : random.kinds) {
    const FaultKind drawn = fault_traits(kind).kind;
    if (aims_at_connections(random, drawn)) {
      add_network_faults(kind, dependencies, deck);
      for (const std::string& host : plan.system.allowed_hosts) {
        if (drawn == FaultKind::kPartition) deck.push_back({kind, "", "all", {}, host});
      }
      if (drawn == FaultKind::kRequest) add_provider_faults(kind, stand_ins_of(plan), dependencies, deck);
      continue;
    }
    for (const FaultRequest& request : fitting_requests(random, kind, plan.nodes)) {
      if (names_nodes(request.target) || names_place(request.target)) {
        deck.push_back(request);
        continue;
      }
      for (const auto& [role, nodes] : roles) deck.emplace_back(request).role = role;
    }
  }
  if (!random.role.empty())
    std::erase_if(deck, [&](const FaultRequest& card) { return card.role != random.role; });
  return deck;
}

}  // namespace ordeal
