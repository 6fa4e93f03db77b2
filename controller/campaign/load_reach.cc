#include "controller/campaign/load_reach.h"

#include "checkers/detail_members.h"
#include "controller/clients/program_client.h"
#include "controller/env/application/other_entries.h"
#include "controller/env/application/outside_hosts.h"
#include "controller/plan/protocol_rules.h"
#include "controller/plan/stand_ins.h"
#include "controller/run/commands/command_terms.h"
#include "controller/run/parts.h"
#include "controller/systems/http/http_settings.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>

namespace ordeal::campaign {
namespace {

constexpr const char* kRedirectAdvice =
    "Each answer was a redirect, which Ordeal does not follow. In system.yaml, set the options `path`, "
    "`port` "
    "and `https` to where it leads, or name the component behind it as `entry`";

}  // namespace

std::set<std::string> LoadReach::entry() const {
  const std::vector<NodeId> asked = entry_nodes(options_.plan);
  std::set<std::string> components;
  for (const auto& [role, nodes] : options_.plan.system.roles) {
    if (std::ranges::find_first_of(nodes, asked) != nodes.end()) components.insert(role);
  }
  return components;
}

void LoadReach::try_other_entries(env::Cluster& cluster, const Dependencies& known) {
  const env::Application* application = options_.system->application();
  if (application != nullptr && !options_.is_brief && !better_)
    better_ = env::find_better_entry(cluster, *application, entry(), known);
}

void LoadReach::look_before_load(env::Cluster& cluster) {
  try_other_entries(cluster, {});
}

void LoadReach::follow(std::span<const Op> events) {
  for (const Op& event : events) {
    const auto calls = event.extra.find(kCallsMember);
    if (event.f != http_system::kGetNode || event.type != OpType::kOk || calls == event.extra.end()) continue;
    // The reply begins with its status.
    only_redirects_ = only_redirects_.value_or(true) &&
                      detail_text(calls->second.as_list()->back(), "reply").starts_with('3');
  }
}

void LoadReach::look_after_load(env::Cluster& cluster, RunSummary& summary) {
  const env::Application* application = options_.system->application();
  if (application == nullptr) return;
  if (const std::string hosts = env::outside_hosts_text(cluster, *application); !hosts.empty())
    summary.unchecked.push_back(
        {"outside-hosts", fmt::format("what needs the outside hosts that the copy tried to reach: {}. {}",
                                      hosts, env::kOutsideAdvice)});
  if (std::ranges::count(summary.phases, RunPhase::kLoad, &PhaseTime::phase) == 0) return;
  const std::set<std::string> asked = entry();
  const auto leaves_entry = [&](const auto& connection) {
    return asked.contains(connection.first) && !asked.contains(connection.second);
  };
  if (std::ranges::any_of(summary.application.connections, leaves_entry)) return better_.reset();
  // One may have been still starting.
  try_other_entries(cluster, summary.application.connections);
  // An entry that stores the writes itself is the right one.
  const bool is_turned_away = only_redirects_ == true && options_.plan.system.roles.size() > asked.size();
  if ((better_ || is_turned_away) && !application->is_entry_confirmed && !counts_marks(options_.plan))
    summary.unchecked.push_back(
        {"wrong-entry",
         fmt::format("the load reached only {}. {}. If the entry is right, add `entry_confirmed: true`",
                     fmt::join(asked, ", "), better_ ? advice() : kRedirectAdvice)});
}

std::string LoadReach::advice() const {
  const env::Entry& better = better_.value();
  return fmt::format(
      "{0} answers requests too, and uses other components. To test it, write `entry: [{0}]` and "
      "the option `port: {1}` in system.yaml",
      better.component, better.port);
}

std::string LoadReach::text(const std::vector<report::ComponentInfo>& components) const {
  std::set<std::string> called;
  for (std::size_t hop = 0; hop < components.size(); ++hop) {
    for (const report::ComponentInfo& each : components) {
      if (each.is_entry || called.contains(each.name))
        called.insert(each.connects_to.begin(), each.connects_to.end());
    }
  }
  std::vector<std::string> reached;
  std::vector<std::string> others;
  for (const report::ComponentInfo& each : components) {
    if (!each.is_entry) (called.contains(each.name) ? reached : others).push_back(each.name);
  }
  for (const auto& stand_in : stand_ins_of(options_.plan))
    (called.contains(stand_in.first) ? reached : others).push_back(stand_in.first);
  // The marks have shown where the writes go.
  if (!reached.empty() && counts_marks(options_.plan)) return {};
  if (!reached.empty())
    return fmt::format("connections led from the entry to {}{}{}{}", fmt::join(reached, ", "),
                       others.empty() ? "" : ". None was seen to ", fmt::join(others, ", "),
                       others.empty() ? "" : ", which is normal for a component that only fetches its work");
  if (others.empty()) return {};
  return fmt::format("no connection was seen from the entry to {}. {}", fmt::join(others, ", "),
                     better_ ? advice() : "Send requests that use more than the entry");
}

}  // namespace ordeal::campaign
