#include "controller/campaign/application_run.h"

#include "common/duration.h"
#include "common/user_text.h"
#include "controller/env/application.h"
#include "controller/env/namespaces.h"
#include "controller/plan/protocol_rules.h"
#include "controller/plan/system_kind.h"
#include "controller/report/application_section.h"
#include "os/clocks.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <poll.h>

#include <algorithm>

namespace ordeal::campaign {
namespace {

std::string dependencies_text(const Dependencies& dependencies) {
  std::vector<std::string> arrows;
  for (const auto& [from, to] : dependencies) arrows.push_back(fmt::format("{}→{}", from, to));
  if (arrows.empty())
    return "note: no component has connected to another, so random faults leave the network alone";
  return fmt::format("connections: {}", fmt::join(arrows, ", "));
}

/// The nodes that their restart policy still keeps starting after `limit`. It returns as soon as none of
/// those that are not `ignored` has been restarted for a while.
std::set<NodeId> find_looping(env::Cluster& cluster, Duration limit, const std::set<NodeId>& ignored) {
  constexpr Duration kQuiet = seconds(3);
  constexpr int kLookEveryMs = 250;
  const MonotonicTime began = os::monotonic_now();
  std::map<NodeId, std::int64_t> counts = cluster.restarts();
  std::map<NodeId, MonotonicTime> restarted;
  for (const auto& [node, count] : counts) restarted[node] = began;
  for (;; ::poll(nullptr, 0, kLookEveryMs)) {
    const MonotonicTime now = os::monotonic_now();
    for (const auto& [node, count] : cluster.restarts()) {
      if (std::exchange(counts[node], count) != count) restarted[node] = now;
    }
    std::set<NodeId> looping;
    for (const auto& [node, at] : restarted) {
      if (now - at < kQuiet && !ignored.contains(node)) looping.insert(node);
    }
    if (env::interrupts() > 0) return {};
    if (looping.empty() || now - began > limit + kQuiet) return looping;
    // Ignored: this only keeps the agents from ending alone.
    static_cast<void>(env::find_dependencies(cluster));
  }
}

void add_health_finding(const Plan& plan, const env::Cluster::Health& health, const std::set<NodeId>& looping,
                        const std::vector<report::FaultRecord>& faults, report::ReportInput& input) {
  if (health.checked == 0 && looping.empty()) return;
  const auto may_last = [&](const report::FaultRecord& fault) {
    return !report::describe_damage(fault).empty() ||
           std::ranges::count(plan.system.permanent_faults, fault.kind) > 0;
  };
  if ((!health.failing.empty() || !looping.empty()) && std::ranges::any_of(faults, may_last)) {
    input.summary.unchecked.push_back({"health",
                                       "the application's health checks, because a node with damaged files "
                                       "or a permanent fault may fail them"});
    return;
  }
  Finding finding{
      "health",
      Verdict::kValid,
      fmt::format("{} passed the application's own health check in the end", plural(health.checked, "node")),
      {},
      {}};
  if (!looping.empty()) {
    finding.verdict = Verdict::kInvalid;
    finding.anomaly = "unhealthy";
    finding.why = finding.summary = fmt::format(
        "{} did not recover: it ran steadily before the load, but still kept exiting more than {} after the "
        "final "
        "heal. See its log. The limit is expect.recovery",
        node_name(*looping.begin()), print_duration(plan.expect_recovery));
  } else if (!health.failing.empty()) {
    const auto& [node, words] = *health.failing.begin();
    finding.verdict = Verdict::kInvalid;
    finding.anomaly = "unhealthy";
    finding.why = finding.summary = fmt::format(
        "{} did not recover: its health check passed before the load, but still failed more than {} after "
        "the "
        "final heal ({}). The limit is expect.recovery",
        node_name(node), print_duration(plan.expect_recovery), terminal_text(words));
  }
  input.findings.push_back(std::move(finding));
}

}  // namespace

void ApplicationRun::begin(env::Cluster& cluster, Plan& plan, Observer& observer) {
  const bool aims = plan.random_faults && plan.random_faults->follows_dependencies;
  if (!aims && plan.system.node_names.empty()) return;
  const std::vector<NodeId> finished = cluster.take_finished();
  for (const auto& [role, nodes] : cluster.roles()) {
    if (std::ranges::find_first_of(nodes, finished) == nodes.end()) {
      running_.emplace(role, nodes);
    } else {
      observer.note(NoteKind::kSetup,
                    fmt::format("note: {} has exited with code 0, so it counts as a one-off job", role));
    }
  }
  looping_before_ = find_looping(cluster, seconds(7), {});
  dependencies_ = env::find_dependencies(cluster);
  if (aims) {
    // A worker connects to its database only when the trial's requests have passed the queue.
    constexpr int kSecondLookMs = 2500;
    ::poll(nullptr, 0, kSecondLookMs);
    dependencies_.merge(env::find_dependencies(cluster));
  }
  std::erase_if(dependencies_, [&](const auto& pair) {
    return !running_.contains(pair.first) || !running_.contains(pair.second);
  });
  restarts_ = cluster.restarts();
  if (!aims) return;
  observer.note(NoteKind::kSetup, dependencies_text(dependencies_));
  plan.random_faults->deck = deck_of(plan, running_, dependencies_);
}

void ApplicationRun::end(env::Cluster& cluster, const Plan& plan, const RunSummary& summary) {
  if (plan.system.node_names.empty()) return;
  // Attached nodes may have changed places.
  if (!plan.system.is_attached) dependencies_.merge(env::find_dependencies(cluster));
  if (summary.healed && summary.vacuous.empty()) {
    looping_ = find_looping(cluster, plan.expect_recovery, looping_before_);
    if (looping_.empty()) health_ = cluster.await_health(plan.expect_recovery);
  }
  const std::map<NodeId, std::int64_t> before = std::exchange(restarts_, cluster.restarts());
  for (const auto& [node, count] : before) restarts_[node] -= count;
}

void ApplicationRun::conclude(const Plan& plan, report::ReportInput& input) const {
  if (plan.system.node_names.empty()) return;
  const std::vector<NodeId> entries = entry_nodes(plan);
  for (const auto& [role, nodes] : running_) {
    report::ComponentInfo& component = input.info.components.emplace_back();
    component.name = role;
    component.nodes = nodes;
    component.is_entry = std::ranges::find_first_of(nodes, entries) != nodes.end();
    for (const auto& [from, to] : dependencies_) {
      if (from == role && running_.contains(to)) component.connects_to.push_back(to);
    }
    for (const NodeId node : nodes) component.restarts += restarts_.contains(node) ? restarts_.at(node) : 0;
  }
  const std::vector<report::FaultRecord> faults = report::faults_of(input.history);
  add_health_finding(plan, health_, looping_, faults, input);
  for (const NodeId node : looping_before_)
    input.summary.unchecked.push_back(
        {"health",
         fmt::format("whether {} works, because it kept exiting before the first fault. See its log",
                     node_name(node))});
  std::vector<std::string> spared;
  for (const report::ApplicationPart& part : report::application_parts(input.info, faults)) {
    if (part.faults.empty()) spared.push_back(part.name());
  }
  if (!spared.empty())
    input.summary.unchecked.push_back(
        {"parts-spared", fmt::format("{}, which met no fault", fmt::join(spared, ", "))});
}

}  // namespace ordeal::campaign
