#pragma once
// One planned change of a release, which Kubernetes carries out by its own rules: a rollout, an eviction, a
// scaling, an upgrade, or the deletion of a pod. It needs no agent, and no permission outside the namespace.
// This asks for it, follows it to its end, and measures what the verdict needs (docs/formats/history.md).

#include "common/environment.h"
#include "controller/env/k8s/api/api_waiter.h"
#include "controller/env/k8s/api/workloads.h"
#include "controller/env/k8s/cluster/change_log.h"

#include <map>
#include <set>
#include <string>
#include <vector>

namespace ordeal::env::k8s {

/// What an upgrade has done so far.
struct UpgradeSteps {
  bool ran_hooks = false;                ///< before it changed anything else
  std::optional<MonotonicTime> applied;  ///< when those had finished
  std::set<WorkloadName> workloads;      ///< whose template or replicas it changes
  bool hook_failed = false;
  bool ran_jobs = false;                ///< that are not hooks
  bool was_rejected = false;            ///< the API server called an object invalid
  std::vector<std::string> reselected;  ///< the Services whose selector it changes
};

/// The release that changes act on.
class Release {
 public:
  Release() = default;
  Release(const Release&) = delete;
  Release& operator=(const Release&) = delete;
  virtual ~Release() = default;

  struct Node {
    NodeId id;
    WorkloadName workload;
    std::string pod;
    bool was_ready = false;      ///< at some time
    bool gets_requests = false;  ///< of the load
    bool has_service = false;    ///< through which they come
  };
  [[nodiscard]] virtual std::vector<Node> release_nodes() const = 0;
  [[nodiscard]] virtual const PodWatch& pod_watch() const = 0;
  /// As the watch has told of them.
  [[nodiscard]] const std::map<std::string, Pod>& current_pods() const { return pod_watch().pods(); }
  /// Null: it has no Service.
  [[nodiscard]] virtual const ServiceEntry* service_entry() const = 0;
  [[nodiscard]] virtual ServiceLoad& service_load() = 0;
  /// As in System.
  [[nodiscard]] virtual std::uint32_t lossless_replicas() const = 0;
  /// While more calls have said true than false, it is no news that the node's pod goes.
  virtual void expect_replacement(NodeId node, bool expected) = 0;
  /// How long a change may make no progress, apart from the grace periods.
  [[nodiscard]] virtual Duration patience() const = 0;
  /// Empty: the workload may get such a change.
  [[nodiscard]] virtual std::string why_spared(const WorkloadName& /*workload*/,
                                               ChangeFault::Action /*action*/) const {
    return {};
  }
  /// Whether it is Ordeal's own copy.
  [[nodiscard]] virtual bool is_copy() const { return false; }
  /// The spec of this workload's pods, changed so that their program is process 1. None: it is that already,
  /// or another fault may need the supervisor meanwhile.
  [[nodiscard]] virtual std::optional<boost::json::value> without_supervisor(
      const WorkloadName& /*workload*/, const boost::json::value& /*object*/) const {
    return std::nullopt;
  }
  /// Whether that upgrade stops pods of the workload, as far as its objects show.
  [[nodiscard]] virtual bool is_changed_by(const NextRelease& /*next*/,
                                           const WorkloadName& /*workload*/) const {
    return false;
  }
  /// Does what `helm upgrade` does, without waiting for the workloads.
  virtual Async<Status> upgrade(ApiWaiter& api, NextRelease next, UpgradeSteps& steps);
};

class PlannedChange {
 public:
  /// The references must outlive this. Requires: `spec` is a ChangeFault, or deletes a pod.
  PlannedChange(Release& release, ApiWaiter& api, const FaultSpec& spec);

  /// Returns when the change has ended, or never will.
  Async<Nothing> carry_out();
  /// Scales back, completes what was measured, and restores the copy. Requires: carry_out has returned.
  Async<Nothing> undo();
  /// Makes both return soon.
  void abandon() { is_abandoned_ = true; }
  /// To be called often while the change is active, with the requests through the Services that have ended.
  void observe(const std::vector<ServiceRequest>& requests);
  [[nodiscard]] bool wants_load() const { return wants_load_ && !is_abandoned_; }
  /// Its nodes are no longer expected to go.
  void close();

  [[nodiscard]] bool has_begun() const { return has_begun_; }
  [[nodiscard]] bool is_over() const { return is_over_; }
  /// Requires: is_over().
  [[nodiscard]] bool has_ended() const { return outcome_ == "ended"; }
  /// Why it has not begun or not ended.
  [[nodiscard]] const std::string& problem() const { return problem_; }
  [[nodiscard]] Value::Map measured() const;

 private:
  using Action = ChangeFault::Action;

  // change_setup.cc: what comes before and after the change itself.
  /// Replaces supervised pods by such whose program is process 1.
  Async<Status> remove_supervisors(std::vector<WorkloadName> workloads);
  /// Starts the load through the Services, and takes its baseline.
  Async<Nothing> begin_measuring();
  /// Waits until each Service that served before the change does so again, and notes those that do not.
  Async<Nothing> await_services();
  Async<Nothing> end_measuring();
  /// Gives the nodes their supervisors and their replicas back.
  Async<Status> restore_copy();
  Async<Status> replace_pod_spec(WorkloadName workload, boost::json::value spec);

  Async<Status> read_workloads();
  Async<Status> roll_out();
  Async<Status> scale();
  Async<Status> scale_back();
  Async<Status> upgrade();
  Async<Status> remove_pods();
  /// kUnavailable: a budget refuses it for now.
  Async<Status> remove_pod(Pod pod);
  Async<Status> await_workloads();
  Async<Status> await_replacements(std::vector<Pod> removed,
                                   std::map<WorkloadName, std::size_t> ready_before);
  /// An error: the change is to be given up.
  Async<Status> wait_a_moment();
  void take_workload(const WorkloadName& workload, const WorkloadState& state);
  void expect(NodeId node);
  void expect_all(const WorkloadName& workload);
  [[nodiscard]] bool is_lossless(const WorkloadState& state) const;
  [[nodiscard]] std::vector<Pod> own_pods() const;
  [[nodiscard]] Error give_up();
  void conclude(const Status& status);

  Release& release_;
  ApiWaiter& api_;
  const bool deletes_;  ///< in place of an eviction
  const ChangeFault fault_;
  const MonotonicTime began_ = os::monotonic_now();
  std::map<WorkloadName, WorkloadState> workloads_;  ///< as they were before the change
  std::set<NodeId> expected_;
  UpgradeSteps steps_;
  ChangeLog log_;
  std::map<WorkloadName, boost::json::value> supervised_;  ///< the specs that remove_supervisors has replaced
  std::map<WorkloadName, std::int64_t> lowered_;           ///< by an upgrade, with their numbers of nodes
  bool wants_load_ = false;
  std::string why_unsent_;
  bool is_measuring_ = false;
  std::optional<MonotonicTime> restoring_;  ///< since when
  bool has_given_up_ = false;
  bool has_begun_ = false;
  bool is_over_ = false;
  bool is_abandoned_ = false;
  std::string outcome_;  ///< ended, blocked, stuck, or hindered by something other than the release
  std::string problem_;
  std::set<std::string> seen_;  ///< each state that each pod was ever in. A new one is progress
  MonotonicTime progressed_ = began_;
  MonotonicTime observed_ = began_;
  Duration away_;                       ///< while some workload had no ready pod
  std::vector<std::int64_t> ready_ms_;  ///< when each new pod became ready
  std::set<std::string> ready_;         ///< the pods that were ready, by uid
};

}  // namespace ordeal::env::k8s
