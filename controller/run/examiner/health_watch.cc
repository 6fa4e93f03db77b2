#include "controller/run/examiner/health_watch.h"

#include "controller/plan/stand_ins.h"
#include "controller/plan/system_kind.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

namespace ordeal {
namespace {

/// A node that has not been restarted for this long runs steadily.
constexpr Duration kSteadyAfter = seconds(3);
constexpr Duration kSteadyAtStartWithin = seconds(10);
/// A worker connects to its database only when the first requests have passed the queue.
constexpr Duration kConnectedAfter = milliseconds(2500);
/// Exits that lie further apart are those of different faults.
constexpr Duration kExitGapMax = seconds(12);
constexpr Duration kCheckupGap = milliseconds(500);

std::string dependencies_text(const Dependencies& dependencies) {
  std::vector<std::string> arrows;
  for (const auto& [from, to] : dependencies) {
    if (to == far_component(to)) arrows.push_back(fmt::format("{}→{}", from, to));
  }
  if (arrows.empty())
    return "note: no component has connected to another, so random faults leave the network alone";
  return fmt::format("connections: {}", fmt::join(arrows, ", "));
}

}  // namespace

HealthWatch::HealthWatch(const Plan& plan, bool in_charge, Recorder& recorder, Tally& tally)
    : plan_(plan),
      aims_(plan.random_faults && plan.random_faults->follows_dependencies),
      is_active_(in_charge && (aims_ || !plan.system.node_names.empty())),
      follows_restarts_(is_active_ || (in_charge && system_kind(plan).has_folder)),
      recorder_(recorder),
      tally_(tally) {
  learned_.running = roles_in_use(plan);
}

bool HealthWatch::run_starting(MonotonicTime now, RunOutput& output) {
  if (!is_active_ || load_began_) return true;
  const Duration needed = !looping().empty() ? kSteadyAtStartWithin : aims_ ? kConnectedAfter : Duration();
  if (open_ || !first_asked_ || asked_ < *first_asked_ + needed) {
    run_due(now, true, output);
    return false;
  }
  looping_before_ = looping();
  for (const NodeId node : looping_before_)
    tally_.leave_unchecked(
        "health", fmt::format("whether {} works, because it kept exiting before the first fault. See its log",
                              node_name(node)));
  if (aims_) output.notes.push_back(dependencies_text(learned_.connections));
  load_began_ = true;
  return true;
}

void HealthWatch::run_due(MonotonicTime now, bool no_fault, RunOutput& output) {
  had_faults_ = had_faults_ || !no_fault;
  if (!no_fault) {
    stop(now, output);
    last_fault_ = now;
    quiet_exits_ = late_exits_ = 0;
  }
  if (!follows_restarts_ || open_ || (first_asked_ && now < asked_ + kCheckupGap && probe_began_ <= asked_))
    return;
  asked_ = now;
  if (!first_asked_) first_asked_ = now;
  // Attached nodes may have changed places.
  output.checkup =
      open_ = {is_active_ && no_fault && !(had_faults_ && plan_.system.is_attached), is_probing()};
}

void HealthWatch::take(const Checkup& checkup, MonotonicTime now, RunOutput& output) {
  const bool has_health = std::exchange(open_, std::nullopt).value().health;
  std::erase_if(learned_.running, [&](const auto& role) {
    if (!is_active_ || checkup.running.contains(role.first)) return false;
    finished_.insert(role.second.begin(), role.second.end());
    output.notes.push_back(
        fmt::format("note: {} has exited with code 0, so it counts as a one-off job", role.first));
    return true;
  });
  const Roles stand_ins = stand_ins_of(plan_);
  for (const auto& [from, to] : checkup.connections) {
    // While a server does not listen, its closed connections look as if it had made them.
    if (had_faults_ && learned_.connections.contains({to, from})) continue;
    if (learned_.running.contains(from) &&
        (learned_.running.contains(to) || stand_ins.contains(far_component(to))))
      learned_.connections.emplace(from, to);
  }
  for (const auto& [node, count] : checkup.restarts) {
    const std::int64_t added = count - (restarts_.contains(node) ? restarts_.at(node).first : 0);
    if (added <= 0) continue;
    if (restarts_.contains(node) && std::ranges::count(looping_before_, node) == 0)
      follow_exit(node, now - restarts_.at(node).second, now);
    restarts_[node] = {count, now};
    if (std::ranges::count(looping_before_, node) == 0) last_unwell_ = now;
    if (is_active_ && !load_began_) continue;
    learned_.restarts[node] += added;
    recorder_.append(
        make_op(kNemesisProcess, kNodeRestarted, {}, Value::Map{{"node", node_name(node)}, {"times", added}}),
        now, output);
  }
  if (has_health && is_probing() && probe_began_ <= asked_) follow_probe(checkup, now, output);
}

void HealthWatch::follow_exit(NodeId node, Duration gap, MonotonicTime now) {
  const bool is_third = exited_twice_.erase(node) > 0;
  // The health probe of an application finds the faster loops.
  if (!had_faults_ || has_seen_loop_ || gap > kExitGapMax || (is_active_ && gap < kSteadyAfter)) return;
  const MonotonicTime next_exit_by = now + gap * 3 / 2 + seconds(1);
  if (last_fault_ >= asked_) {
    // A loop may keep step with the rounds, so that each exit looks like the effect of a fault.
    if (is_third) {
      awaits_exit_until_ = std::max(awaits_exit_until_, next_exit_by);
    } else {
      exited_twice_.insert(node);
    }
    return;
  }
  const Duration limit =
      plan_.expect_recovery + (plan_.system.declares_start_timeout ? plan_.system.start_timeout : Duration());
  ++quiet_exits_;
  if (now > std::max(last_fault_, postponed_until_) + limit + kCheckupGap) ++late_exits_;
  // The verdict then has its evidence, so no round waits any more.
  has_seen_loop_ = late_exits_ >= kLateExitsMin && quiet_exits_ >= kAccusedExitsMin;
  awaits_exit_until_ = has_seen_loop_ ? now : next_exit_by;
}

std::vector<NodeId> HealthWatch::looping() const {
  std::vector<NodeId> nodes;
  for (const auto& [node, restarts] : restarts_) {
    if (asked_ < restarts.second + kSteadyAfter && std::ranges::count(looping_before_, node) == 0)
      nodes.push_back(node);
  }
  return nodes;
}

void HealthWatch::begin_probe(bool permanent, MonotonicTime now, RunOutput& output) {
  ORDEAL_CHECK(!is_probing());
  if (!is_active_ || plan_.system.node_names.empty()) return;
  probe_began_ = now;
  permanent_ = permanent;
  passed_.clear();
  record(OpType::kInvoke, {}, "", now, output);
}

/// Only a checkup that was asked for after the limit can fail the probe.
void HealthWatch::follow_probe(const Checkup& checkup, MonotonicTime now, RunOutput& output) {
  const MonotonicTime limit = std::max(probe_began_.value(), postponed_until_) + plan_.expect_recovery +
                              (plan_.system.declares_start_timeout ? plan_.system.start_timeout : Duration());
  if (const std::vector<NodeId> nodes = looping(); !nodes.empty()) {
    if (asked_ > limit + kSteadyAfter)
      record(OpType::kFail, {{"node", node_name(nodes.front())}, {"looping", true}}, "it keeps exiting", now,
             output);
    return;
  }
  for (const auto& [node, words] : checkup.health) {
    if (words.empty()) passed_.insert(node);
  }
  for (const auto& [node, words] : checkup.health) {
    if (passed_.contains(node)) continue;
    last_unwell_ = now;
    if (asked_ > limit + checkup.health_age)
      record(OpType::kFail, {{"node", node_name(node)}}, words, now, output);
    return;
  }
  if (plan_.system.is_attached && checkup.health.empty()) {
    tally_.leave_unchecked("health",
                           "the components' own health checks, because Ordeal found none to follow. It does "
                           "not follow the readiness probes of attached pods");
  }
  record(OpType::kOk,
         {{"checked", std::ssize(passed_)},
          {"well_since", std::max(Duration(), recorder_.since_start(last_unwell_)).ns()}},
         "", now, output);
}

void HealthWatch::record(OpType type, Value::Map value, std::string error, MonotonicTime now,
                         RunOutput& output) {
  if (!is_probing()) return;
  last_probe_failed_ = type == OpType::kFail;
  if (permanent_) value["permanent"] = true;
  Op op = make_op(kNemesisProcess, kHealthProbe, {}, std::move(value));
  op.type = type;
  op.error = std::move(error);
  recorder_.append(std::move(op), now, output);
  if (type != OpType::kInvoke) probe_began_.reset();
}

}  // namespace ordeal
