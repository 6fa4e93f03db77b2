#include "controller/plan/round_choice.h"

#include "common/byte_text.h"
#include "common/user_text.h"
#include "controller/plan/expectations.h"
#include "controller/plan/round_rules.h"
#include "nemesis/faults/file_point.h"
#include "nemesis/faults/repetition.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <map>
#include <set>

namespace ordeal {
namespace {

using RoundNames = std::set<std::string>;

constexpr std::int64_t kUsualStatus = 503;  ///< of the fault `request status`

/// "web-1,web-2" for "n1,n2".
std::string in_node_names(std::string_view text, const NodeNames& names) {
  std::string out;
  while (!text.empty()) {
    const std::string_view word = text.substr(0, std::max<std::size_t>(text.find_first_of(",>: "), 1));
    const std::uint32_t number = parse_node_name(word).value();
    out += number >= 1 && number <= names.nodes.size() ? std::string_view(names.nodes[number - 1]) : word;
    text.remove_prefix(word.size());
  }
  return out;
}

std::string target_in_name(const FaultRequest& request, const NodeNames& names) {
  if (!request.role.empty()) {
    // A fault usually hits one replica, or the connections of all replicas.
    const bool is_usual = request.target.empty() || request.target == (request.to.empty() ? "one" : "all");
    return is_usual ? request.role : fmt::format("{} of {}", request.target, request.role);
  }
  // The plan's names of components were replaced by their nodes before the run.
  for (const auto& [component, nodes] : names.components) {
    std::vector<std::string> words(nodes.size());
    std::ranges::transform(nodes, words.begin(), [](NodeId node) { return node_name(node); });
    if (!nodes.empty() && request.target == fmt::to_string(fmt::join(words, ","))) return component;
  }
  return in_node_names(request.target, names);
}

std::string name_of_event(const FaultEvent& event, const NodeNames& names) {
  return name_of_fault(event.request, event.trigger ? event.trigger->name() : "", names);
}

/// A rolling event is played as one round for each node, and each of those has its own name.
RoundNames names_of_event(const FaultEvent& event, const Plan& plan) {
  const NodeNames names = node_names_of(plan);
  RoundNames all = {name_of_event(event, names)};
  for (std::optional<FaultEvent> rest = event; rest && rest->rolling;) {
    DueFault step = first_step(*rest, plan.nodes);
    all.insert(name_of_fault(step.request, event.trigger ? event.trigger->name() : "", names));
    rest = std::move(step.then);
  }
  return all;
}

std::vector<std::string_view> faults_in_name(std::string_view name) {
  std::vector<std::string_view> parts;
  for (std::size_t joint = 0; (joint = name.find(kRoundNameJoint)) != std::string_view::npos;) {
    parts.push_back(name.substr(0, joint));
    name.remove_prefix(joint + kRoundNameJoint.size());
  }
  parts.push_back(name);
  return parts;
}

bool fits_any(std::string_view wanted, const RoundNames& names) {
  return std::ranges::any_of(names, [&](const std::string& name) { return fits_pattern(wanted, name); });
}

/// A written round stays whole, so it must have all faults that a name joins. Other faults share a round only
/// by their timing, so each is chosen by itself.
bool is_listed(const std::vector<std::string>& list, const RoundNames& names, bool is_written_round) {
  const auto fits = [&](std::string_view wanted) { return fits_any(wanted, names); };
  return std::ranges::any_of(list, [&](const std::string& name) {
    const std::vector<std::string_view> faults = faults_in_name(name);
    return is_written_round ? std::ranges::all_of(faults, fits) : std::ranges::any_of(faults, fits);
  });
}

std::vector<FaultRequest> whole_deck(const Plan& plan, const Roles& roles, const Dependencies& dependencies) {
  const RandomFaults& random = plan.random_faults.value();
  if (random.follows_dependencies) return deck_of(plan, roles, dependencies);
  std::vector<FaultRequest> deck;
  for (const std::string& kind : random.kinds) {
    for (FaultRequest& request : fitting_requests(random, kind, plan.nodes)) {
      if (!request.target.empty()) request.role = random.role;
      deck.push_back(std::move(request));
    }
  }
  return deck;
}

/// Each hits one replica, because a cluster need not survive the loss of all.
std::vector<FaultRequest> all_outages(const Plan& plan, const Roles& roles,
                                      const Dependencies& dependencies) {
  const RandomFaults& random = plan.random_faults.value();
  std::vector<FaultRequest> outages;
  for (const auto& [role, nodes] : roles) {
    if (random.outage == Duration() || (!random.role.empty() && random.role != role)) continue;
    const auto is_from_other = [&](const auto& each) { return each.second == role && each.first != role; };
    if (std::ranges::any_of(dependencies, is_from_other))
      outages.push_back({.fault = "kill", .shape = "", .target = "one", .role = role});
    // Replicas fail over only when the leader has lost its peers and its lock for longer than a lease.
    if (nodes.size() > 1 && dependencies.contains({role, role}) && random.has(FaultKind::kPartition))
      outages.push_back({.fault = "partition",
                         .shape = "",
                         .target = "one",
                         .role = role,
                         .hosts = plan.system.allowed_hosts});
  }
  return outages;
}

RoundNames names_of_random_faults(const Plan& plan, const Roles& roles, const Dependencies& dependencies) {
  RoundNames all;
  if (!plan.random_faults) return all;
  const NodeNames names = node_names_of(plan);
  for (const FaultRequest& card : whole_deck(plan, roles, dependencies))
    all.insert(name_of_fault(card, "", names));
  for (const FaultRequest& outage : all_outages(plan, roles, dependencies))
    all.insert(name_of_outage(outage));
  return all;
}

void choose_events(const std::vector<std::string>& only, const std::vector<std::string>& skip, Plan& plan) {
  std::map<std::uint32_t, RoundNames> written;
  for (const FaultEvent& event : plan.fault_events) written[event.round].merge(names_of_event(event, plan));
  std::erase_if(plan.fault_events, [&](const FaultEvent& event) {
    const bool is_written = event.round != 0;
    const RoundNames names = is_written ? written.at(event.round) : names_of_event(event, plan);
    return (!only.empty() && !is_listed(only, names, is_written)) || is_listed(skip, names, is_written);
  });
  std::set<std::uint32_t> left;
  for (const FaultEvent& event : plan.fault_events) left.insert(event.round);
  for (FaultEvent& event : plan.fault_events) {
    if (event.round != 0)
      event.round = static_cast<std::uint32_t>(std::distance(left.begin(), left.find(event.round)) + 1);
  }
}

}  // namespace

NodeNames node_names_of(const Plan& plan) {
  if (plan.system.node_names.empty()) return {};
  return {roles_in_use(plan), plan.system.node_names};
}

std::string name_of_fault(const FaultRequest& request, std::string_view when, const NodeNames& names) {
  std::string name = request.fault;
  const auto add = [&](std::string_view before, std::string_view word) {
    if (!word.empty()) name.append(before).append(word);
  };
  add(" ", request.shape);
  // A client treats 429 and 503 differently, so they are different rounds.
  if (const std::int64_t status = figure_or(request.figures, "status", kUsualStatus); status != kUsualStatus)
    add(" ", std::to_string(status));
  add(" ", target_in_name(request, names));
  add(" to ", in_node_names(request.to, names));
  add(" with ", request.reject ? "reject" : "");
  add(" at ", when);
  return printable(name);
}

std::string name_of_round(const std::vector<FaultEvent>& events, const NodeNames& names) {
  RoundNames faults;
  for (const FaultEvent& event : events) faults.insert(name_of_event(event, names));
  return fmt::to_string(fmt::join(faults, kRoundNameJoint));
}

bool is_chosen(const RandomFaults& random, std::string_view name) {
  const RoundNames names = {std::string(name)};
  return (random.only.empty() || is_listed(random.only, names, false)) &&
         !is_listed(random.skip, names, false);
}

bool has_choice(const Plan& plan) {
  return plan.random_faults && !(plan.random_faults->only.empty() && plan.random_faults->skip.empty());
}

std::vector<FaultRequest> chosen_deck(const Plan& plan, const Roles& roles,
                                      const Dependencies& dependencies) {
  const RandomFaults& random = plan.random_faults.value();
  if (!has_choice(plan))
    return random.follows_dependencies ? deck_of(plan, roles, dependencies) : std::vector<FaultRequest>();
  const NodeNames names = node_names_of(plan);
  std::vector<FaultRequest> deck = whole_deck(plan, roles, dependencies);
  std::erase_if(deck,
                [&](const FaultRequest& card) { return !is_chosen(random, name_of_fault(card, "", names)); });
  return deck;
}

std::string name_of_outage(const FaultRequest& outage) {
  return fmt::format("{}{}", kLongRound, name_of_fault(outage, "", {}));
}

std::vector<FaultRequest> chosen_outages(const Plan& plan, const Roles& roles,
                                         const Dependencies& dependencies) {
  std::vector<FaultRequest> outages = all_outages(plan, roles, dependencies);
  std::erase_if(outages, [&](const FaultRequest& outage) {
    return !is_chosen(plan.random_faults.value(), name_of_outage(outage));
  });
  return outages;
}

Status check_round_names(std::string_view flag, const std::vector<std::string>& given,
                         const RoundNames& all) {
  constexpr std::size_t kNamesShownMax = 12;
  for (const std::string& name : given) {
    for (const std::string_view wanted : faults_in_name(name)) {
      if (fits_any(wanted, all)) continue;
      std::vector<std::string_view> names(all.begin(), all.end());
      // A word of a name, such as a component's, is no misspelling of the whole.
      const std::string around = fmt::format("*{}*", wanted);
      const bool is_word = std::ranges::any_of(all, [&](const std::string& each) {
        return fits_pattern(fmt::format("* {} *", wanted), fmt::format(" {} ", each));
      });
      std::string advice = is_word ? "" : did_you_mean(wanted, names);
      if (advice.empty() && fits_any(around, all))
        advice = fmt::format(". Did you mean '{}'?", terminal_text(around));
      std::ranges::stable_sort(names, {}, &std::string_view::size);
      names.resize(std::min(names.size(), kNamesShownMax));
      if (advice.empty())
        advice = all.empty() ? ". The plan has no rounds"
                             : fmt::format(". The plan has {}{}", fmt::join(names, ", "),
                                           names.size() < all.size() ? " and more" : "");
      return invalid_argument(fmt::format("{} '{}' matches no round{}", flag, terminal_text(wanted), advice));
    }
  }
  return {};
}

Status check_only(const Plan& plan, const Roles& roles, const Dependencies& dependencies) {
  if (!has_choice(plan)) return {};
  return check_round_names("--only", plan.random_faults.value().only,
                           names_of_random_faults(plan, roles, dependencies));
}

Status choose_rounds(const std::vector<std::string>& only, const std::vector<std::string>& skip, Plan& plan) {
  // One round of an application is over after about ten seconds of a light load.
  constexpr std::uint64_t kOperationsOfOneRound = 10;
  if (only.empty() && skip.empty()) return {};
  // Only the run will see which components connect.
  const Roles roles = roles_in_use(plan);
  Dependencies possible;
  for (const auto& from : roles) {
    for (const auto& to : roles) possible.emplace(from.first, to.first);
  }
  const RoundNames random_names = names_of_random_faults(plan, roles, possible);
  RoundNames all = random_names;
  for (const FaultEvent& event : plan.fault_events) all.merge(names_of_event(event, plan));
  if (Status known = check_round_names("--only", only, all); !known.ok()) return known;
  if (Status known = check_round_names("--skip", skip, all); !known.ok()) return known;
  choose_events(only, skip, plan);
  if (plan.random_faults) {
    RandomFaults& random = *plan.random_faults;
    random.only = only;
    random.skip = skip;
    if (std::ranges::none_of(random_names, [&](const std::string& name) { return is_chosen(random, name); }))
      plan.random_faults.reset();
  }
  if (!plan.random_faults && plan.fault_events.empty())
    return invalid_argument("--only and --skip leave no round. To run without faults, use --nemesis none");
  plan.expect_faults = std::min(plan.expect_faults, faults_expected(plan));
  if (count_rounds(plan) > 0 || (plan.random_faults && plan.random_faults->in_rounds))
    plan.expect_operations = std::min(plan.expect_operations, kOperationsOfOneRound);
  return {};
}

}  // namespace ordeal
