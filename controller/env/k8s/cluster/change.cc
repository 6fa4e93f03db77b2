#include "controller/env/k8s/cluster/change.h"

#include "controller/env/k8s/api/json.h"
#include "controller/env/namespaces.h"
#include "controller/timeline/records.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>

namespace ordeal::env::k8s {
namespace {

constexpr Duration kChangeLookAgain = milliseconds(250);
/// For the controller of the budgets to catch up with the pods.
constexpr Duration kBlockedAfter = seconds(5);
constexpr Duration kScaledForMin = seconds(3);

Error declined(const WorkloadName& workload, const std::string& why) {
  return not_yet(left_alone(workload, why));
}

bool is_up(const Pod& pod) {
  return pod.ready && !pod.deleted;
}

std::size_t count_up(const std::vector<Pod>& pods, const WorkloadName& workload) {
  return std::ranges::count_if(pods, [&](const Pod& pod) { return pod.owner == workload && is_up(pod); });
}

/// The cluster has no room for it, or cannot get its image. That says nothing about the release.
bool is_hindered(const Pod& pod) {
  const auto lacks_image = [](const auto& container) {
    return container.second.failed_pull() || container.second.waiting.starts_with("ErrImage");
  };
  return pod.unscheduled.find("Insufficient") != std::string::npos ||
         pod.unscheduled.find("Too many pods") != std::string::npos || pod.stranded ||
         std::ranges::any_of(pod.containers, lacks_image);
}

std::string why_not_up(const Pod& pod) {
  for (const auto& [name, container] : pod.containers) {
    if (pod.deleted || !pod.unscheduled.empty() ||
        (!container.running && !container.starting() && !container.waiting.empty()))
      return pod.hindrance(name);
  }
  return fmt::format("pod {} is not ready", pod.name);
}

ChangeFault change_of(const FaultSpec& spec) {
  const auto* change = std::get_if<ChangeFault>(&spec);
  return change != nullptr ? *change : ChangeFault{ChangeFault::Action::kEvict, nodes_concerned(spec)};
}

std::set<WorkloadName> entries_of(const Release& release) {
  std::set<WorkloadName> entries;
  for (const Release::Node& node : release.release_nodes()) {
    if (node.gets_requests) entries.insert(node.workload);
  }
  return entries;
}

}  // namespace

Async<Status> Release::upgrade(ApiWaiter& /*api*/, NextRelease /*next*/, UpgradeSteps& /*steps*/) {
  co_return Error{ErrorCode::kUnsupported, "only a copy can be upgraded"};
}

PlannedChange::PlannedChange(Release& release, ApiWaiter& api, const FaultSpec& spec)
    : release_(release),
      api_(api),
      deletes_(!std::holds_alternative<ChangeFault>(spec)),
      fault_(change_of(spec)),
      log_(release.pod_watch(), release.service_entry(), entries_of(release), began_) {}

Async<Nothing> PlannedChange::carry_out() {
  Status done;
  if (fault_.action == Action::kUpgrade) {
    done = co_await upgrade();
  } else {
    done = co_await read_workloads();
    std::vector<WorkloadName> stopping;
    // Any other workload would be harmed more by the further rollouts than by the change.
    for (const auto& [workload, state] : workloads_) {
      if (!deletes_ && (fault_.action == Action::kRollout || is_lossless(state)))
        stopping.push_back(workload);
    }
    if (done.ok()) done = co_await remove_supervisors(std::move(stopping));
    if (done.ok()) co_await begin_measuring();
  }
  if (done.ok() && fault_.action == Action::kRollout) done = co_await roll_out();
  if (done.ok() && fault_.action == Action::kScale) done = co_await scale();
  if (done.ok() && fault_.action == Action::kEvict) done = co_await remove_pods();
  conclude(done);
  wants_load_ = wants_load_ && has_begun_;
  is_over_ = true;
  co_return Nothing();
}

void PlannedChange::conclude(const Status& status) {
  if (!problem_.empty()) return;
  if (!status.ok()) problem_ = status.error().message;
  if (outcome_.empty() || has_ended()) outcome_ = status.ok() ? "ended" : "hindered";
}

void PlannedChange::expect(NodeId node) {
  if (expected_.insert(node).second) release_.expect_replacement(node, true);
}

void PlannedChange::expect_all(const WorkloadName& workload) {
  for (const Release::Node& node : release_.release_nodes()) {
    if (node.workload == workload) expect(node.id);
  }
}

/// Nothing takes the place of a single replica before its eviction.
bool PlannedChange::is_lossless(const WorkloadState& state) const {
  return state.is_rolling && state.replicas >= release_.lossless_replicas() &&
         (state.replicas > 1 || fault_.action != Action::kEvict);
}

void PlannedChange::close() {
  // The pods of a change that has not ended may still go.
  if (has_begun_ && !has_ended() && outcome_ != "blocked") return;
  for (const NodeId node : std::exchange(expected_, {})) release_.expect_replacement(node, false);
}

void PlannedChange::take_workload(const WorkloadName& workload, const WorkloadState& state) {
  workloads_.emplace(workload, state);
  if (fault_.action != Action::kEvict) expect_all(workload);
}

Async<Status> PlannedChange::read_workloads() {
  for (const Release::Node& node : release_.release_nodes()) {
    const WorkloadName& workload = node.workload;
    // Nothing would replace such a pod.
    if (std::ranges::count(fault_.nodes, node.id) == 0 || workload.kind.empty() || workload.kind == "Job")
      continue;
    if (!node.was_ready && !deletes_) co_return declined(workload, node.pod + " has never been ready");
    if (workloads_.contains(workload)) continue;
    if (const std::string why = release_.why_spared(workload, fault_.action); !why.empty())
      co_return declined(workload, why);
    WorkloadState state;
    const std::string resource = resource_of(workload);
    if (resource.empty() && fault_.action != Action::kEvict)
      co_return declined(workload, "it is neither a Deployment nor a StatefulSet");
    if (!resource.empty()) {
      const Result<std::string> object = co_await api_.ask("GET", resource);
      if (!object.ok()) co_return object.error();
      state = read_workload(read_json(*object));
      if (!state.is_updated && !release_.is_copy()) co_return declined(workload, "it has a pending update");
    }
    take_workload(workload, state);
  }
  if (workloads_.empty()) co_return not_yet("its pods belong to a Job, or have no owner");
  co_return Status();
}

Async<Status> PlannedChange::roll_out() {
  for (const auto& [workload, state] : workloads_) {
    if (!state.why_no_rollout.empty()) co_return declined(workload, state.why_no_rollout);
  }
  for (const auto& entry : workloads_) {
    if (const auto spec = supervised_.find(entry.first); spec != supervised_.end()) {
      // One rollout both stops the real pods and brings the supervisor back.
      const Status replaced = co_await replace_pod_spec(entry.first, spec->second);
      if (!replaced.ok()) co_return replaced;
      continue;
    }
    const Result<std::string> patched =
        co_await api_.ask("PATCH", resource_of(entry.first), restart_patch(os::now().wall));
    if (!patched.ok()) co_return patched.error();
    has_begun_ = true;
  }
  co_return co_await await_workloads();
}

Async<Status> PlannedChange::scale() {
  for (const auto& [workload, state] : workloads_) {
    if (state.is_scaled) co_return declined(workload, "another fault has scaled it");
    if (state.replicas == fault_.replicas) co_return declined(workload, "it has that many replicas");
  }
  for (const auto& entry : workloads_) {
    const std::int64_t from = entry.second.replicas;
    const std::string patch = scale_patch(from, fault_.replicas == 0 ? from + 1 : fault_.replicas);
    const Result<std::string> patched = co_await api_.ask("PATCH", resource_of(entry.first), patch);
    if (!patched.ok()) co_return patched.error();
    has_begun_ = true;
  }
  const Status settled = co_await await_workloads();
  // A pod that goes as soon as it is ready has no requests to lose.
  if (settled.ok()) co_await api_.pause(kScaledForMin);
  co_return settled;
}

Async<Nothing> PlannedChange::undo() {
  if (!has_begun_) co_return Nothing();
  if (fault_.action == Action::kScale && is_measuring_) conclude(co_await scale_back());
  co_await end_measuring();
  conclude(co_await restore_copy());
  co_return Nothing();
}

Async<Status> PlannedChange::scale_back() {
  Status done;
  for (const auto& entry : workloads_) {
    Result<std::string> object = co_await api_.ask("GET", resource_of(entry.first));
    const std::optional<std::string> patch = unscale_patch(read_json(object.ok() ? *object : ""));
    if (patch) object = co_await api_.ask("PATCH", resource_of(entry.first), *patch);
    if (!object.ok()) done = object.error();
  }
  progressed_ = os::monotonic_now();
  if (done.ok()) done = co_await await_workloads();
  co_return done;
}

Async<Status> PlannedChange::upgrade() {
  // Before the upgrade, because the pods that stop are those of the old templates.
  std::map<WorkloadName, WorkloadState> before;
  std::vector<WorkloadName> stopping;
  for (const Release::Node& node : release_.release_nodes()) {
    expect(node.id);
    if (before.contains(node.workload)) continue;
    const Result<std::string> object = co_await api_.ask("GET", resource_of(node.workload));
    if (!object.ok()) co_return object.error();
    before[node.workload] = read_workload(read_json(*object));
    if (release_.is_changed_by(fault_.next, node.workload)) stopping.push_back(node.workload);
  }
  const Status prepared = co_await remove_supervisors(std::move(stopping));
  if (!prepared.ok()) co_return prepared;
  co_await begin_measuring();
  has_begun_ = true;
  const Status applied = co_await release_.upgrade(api_, fault_.next, steps_);
  for (const WorkloadName& workload : steps_.workloads) {
    const Result<std::string> object = co_await api_.ask("GET", resource_of(workload));
    if (!object.ok()) continue;  // Ignored: the upgrade failed before it made this one.
    WorkloadState state = read_workload(read_json(*object));
    const auto old = before.find(workload);
    state.has_pre_stop = old == before.end() || old->second.has_pre_stop;
    const std::int64_t nodes =
        std::ranges::count(release_.release_nodes(), workload, &Release::Node::workload);
    if (state.replicas < nodes) lowered_[workload] = nodes;
    // A new workload has no pod to stop, so it counts as one that rolls and has several replicas.
    state.is_rolling = state.is_rolling || old == before.end();
    state.replicas = old == before.end() ? std::max(release_.lossless_replicas(), 2U) : old->second.replicas;
    take_workload(workload, state);
  }
  if (steps_.hook_failed || steps_.was_rejected) outcome_ = "stuck";
  if (!applied.ok()) co_return applied;
  progressed_ = os::monotonic_now();
  const Status settled = co_await await_workloads();
  // The pods that are left have to show that they can serve alone.
  if (settled.ok() && !lowered_.empty()) co_await api_.pause(kScaledForMin);
  co_return settled;
}

Async<Status> PlannedChange::remove_pod(Pod pod) {
  const std::string options = fmt::format(R"({{"preconditions":{{"uid":"{}"}}}})", pod.uid);
  const std::string eviction = fmt::format(
      R"({{"apiVersion":"policy/v1","kind":"Eviction","metadata":{{"name":"{}"}},"deleteOptions":{}}})",
      pod.name, options);
  const std::string resource = "pods/" + pod.name + (deletes_ ? "" : "/eviction");
  const std::string body = deletes_ ? options : eviction;
  const char* method = deletes_ ? "DELETE" : "POST";
  const Result<std::string> answer = co_await api_.ask(method, resource, body, deletes_);
  if (answer.ok() || answer.error().code == ErrorCode::kNotFound) co_return Status();
  // Two budgets for one pod give status 500.
  if (!deletes_ && answer.error().code == ErrorCode::kInternal) co_return not_yet(answer.error().message);
  co_return answer.error();
}

/// As a drain does: all at once, and again what a budget has refused.
Async<Status> PlannedChange::remove_pods() {
  std::vector<Pod> removed;
  for (const Release::Node& node : release_.release_nodes()) {
    const auto pod = release_.current_pods().find(node.pod);
    if (std::ranges::count(fault_.nodes, node.id) == 0 || !workloads_.contains(node.workload) ||
        pod == release_.current_pods().end() || pod->second.deleted)
      continue;
    removed.push_back(pod->second);
    expect(node.id);
  }
  if (removed.empty()) co_return not_yet("its pods are being replaced already");
  std::map<WorkloadName, std::size_t> ready_before;
  for (const auto& entry : workloads_) ready_before[entry.first] = count_up(own_pods(), entry.first);
  MonotonicTime unblocked = os::monotonic_now();
  for (std::vector<Pod> left = removed; !left.empty();) {
    std::vector<Pod> refused;
    for (const Pod& pod : left) {
      const Status gone = co_await remove_pod(pod);
      if (!gone.ok() && gone.error().code != ErrorCode::kUnavailable) co_return gone;
      if (!gone.ok() && release_.current_pods().contains(pod.name) &&
          release_.current_pods().at(pod.name).uid == pod.uid)
        refused.push_back(pod);
      has_begun_ = true;
    }
    left = std::move(refused);
    if (left.empty()) break;
    const Result<std::string> budgets = co_await api_.ask("GET", "poddisruptionbudgets");
    const json::value listed = read_json(budgets.ok() ? *budgets : "");
    const std::string why = why_blocked_for_good(listed, left.front());
    if (why.empty()) unblocked = os::monotonic_now();
    if (os::monotonic_now() > unblocked + kBlockedAfter) {
      outcome_ = "blocked";
      if (budgets_of(listed, left.front()).size() > 1)
        log_.add(ChangeFact::kBudgets, "several budgets select the pod " + left.front().name, unblocked);
      co_return not_yet(fmt::format("pod {} cannot go, because {}", left.front().name, why));
    }
    const Status goes_on = co_await wait_a_moment();
    if (!goes_on.ok()) co_return goes_on;
    co_await api_.pause(kChangeLookAgain);
  }
  co_return co_await await_replacements(std::move(removed), std::move(ready_before));
}

Async<Status> PlannedChange::await_replacements(std::vector<Pod> removed,
                                                std::map<WorkloadName, std::size_t> ready_before) {
  for (;;) {
    const std::vector<Pod> pods = own_pods();
    const auto is_left = [&](const Pod& old) { return std::ranges::count(pods, old.uid, &Pod::uid) > 0; };
    const auto is_short = [&](const auto& before) { return count_up(pods, before.first) < before.second; };
    if (std::ranges::none_of(removed, is_left) && std::ranges::none_of(ready_before, is_short))
      co_return Status();
    const Status goes_on = co_await wait_a_moment();
    if (!goes_on.ok()) co_return goes_on;
  }
}

/// Until the old pods are gone too, because they lose requests when they stop.
Async<Status> PlannedChange::await_workloads() {
  for (;;) {
    const Status goes_on = co_await wait_a_moment();
    if (!goes_on.ok()) co_return goes_on;
    bool is_settled = true;
    std::set<WorkloadName> all;
    for (const auto& entry : workloads_) all.insert(entry.first);
    for (const auto& entry : supervised_) all.insert(entry.first);
    for (const WorkloadName& workload : all) {
      const Result<std::string> object = co_await api_.ask("GET", resource_of(workload));
      const WorkloadState state = read_workload(read_json(object.ok() ? *object : ""));
      is_settled = is_settled && object.ok() && state.is_settled;
    }
    if (is_settled && std::ranges::none_of(own_pods(), &Pod::deleted)) co_return Status();
  }
}

Async<Status> PlannedChange::wait_a_moment() {
  co_await api_.pause(kChangeLookAgain);
  if (is_abandoned_ || interrupts() > 0) co_return not_yet("the run ended first");
  Duration grace;
  for (const Pod& pod : own_pods()) grace = std::max(grace, seconds(pod.grace_seconds));
  if (os::monotonic_now() > progressed_ + release_.patience() + grace) co_return give_up();
  co_return Status();
}

Error PlannedChange::give_up() {
  has_given_up_ = true;
  const std::vector<Pod> pods = own_pods();
  const auto late = std::ranges::find_if_not(pods, is_up);
  // Without a pod to blame, a quota may refuse the new ones, or the API server may be away.
  if (problem_.empty() && late != pods.end() && std::ranges::none_of(pods, is_hindered)) outcome_ = "stuck";
  return not_yet(fmt::format(
      "{}, and nothing has changed for {}. If pods need longer, raise start_timeout in system.yaml",
      late == pods.end() ? "no new pod appears" : why_not_up(*late), to_text(release_.patience())));
}

std::vector<Pod> PlannedChange::own_pods() const {
  std::vector<Pod> pods;
  for (const auto& [name, pod] : release_.current_pods()) {
    const bool is_own = workloads_.contains(pod.owner) || steps_.workloads.contains(pod.owner) ||
                        supervised_.contains(pod.owner);
    if (is_own && (pod.deleted || !(pod.failed || pod.succeeded))) pods.push_back(pod);
  }
  return pods;
}

void PlannedChange::observe(const std::vector<ServiceRequest>& requests) {
  if (why_unsent_.empty() && (wants_load_ || is_measuring_)) log_.take(requests);
  const MonotonicTime now = os::monotonic_now();
  const std::vector<Pod> pods = own_pods();
  for (const Pod& pod : pods) {
    if (seen_.insert(fmt::format("{} {} {}", pod.uid, pod.ready, pod.deleted)).second) progressed_ = now;
    if (is_measuring_ && pod.ready && ready_.insert(pod.uid).second)
      ready_ms_.emplace_back((now - began_).ms());
  }
  const auto is_away = [&](const Release::Node& node) {
    return workloads_.contains(node.workload) && count_up(pods, node.workload) == 0;
  };
  if (is_measuring_ && std::ranges::any_of(release_.release_nodes(), is_away))
    away_ = away_ + (now - observed_);
  if (is_measuring_) log_.observe(pods);
  observed_ = now;
}

Value::Map PlannedChange::measured() const {
  const auto all = [&](bool WorkloadState::*trait) {
    return std::ranges::all_of(workloads_, [&](const auto& each) { return each.second.*trait; });
  };
  std::vector<std::string> names;
  names.reserve(workloads_.size());
  for (const auto& entry : workloads_) names.push_back(entry.first.name);
  const auto must_lose_none = [this](const auto& each) { return is_lossless(each.second); };
  const auto is_single = [](const auto& each) { return each.second.replicas == 1; };
  const bool all_lossless = std::ranges::all_of(workloads_, must_lose_none);
  ChangeRecord record{.outcome = outcome_,
                      .problem = problem_,
                      .workloads = names.empty() ? "the release" : fmt::format("{}", fmt::join(names, ", ")),
                      .no_workload = workloads_.empty(),
                      .lossless = all_lossless,
                      .mixed = std::ranges::any_of(workloads_, must_lose_none) && !all_lossless,
                      .lossless_replicas = release_.lossless_replicas(),
                      .single_replica = std::ranges::any_of(workloads_, is_single),
                      .pre_stop = all(&WorkloadState::has_pre_stop),
                      .readiness = all(&WorkloadState::has_readiness),
                      .away_ms = away_.ms(),
                      .ready_ms = ready_ms_,
                      .hooks = steps_.ran_hooks,
                      .hooks_ms = (steps_.applied.value_or(observed_) - began_).ms(),
                      .hook_failed = steps_.hook_failed};
  for (const Release::Node& node : release_.release_nodes()) {
    if (!workloads_.contains(node.workload)) continue;
    if (node.workload.is_custom()) record.of_operator = true;
    if (node.gets_requests && !node.has_service) record.without_service = true;
  }
  ChangeFacts facts = log_.facts();
  if (restoring_) facts.until_ms = (*restoring_ - began_).ms();
  facts.why_unsent = why_unsent_;
  // A load that had no baseline shows nothing.
  if (!log_.has_served()) facts.losses.clear();
  facts.rejected = steps_.was_rejected;
  facts.jobs = steps_.ran_jobs;
  Value::Map members = JsonFields::write(record);
  members.merge(JsonFields::write(facts));
  return members;
}

}  // namespace ordeal::env::k8s
