#include "controller/env/k8s/cluster/change_injector.h"

#include <fmt/format.h>

#include <algorithm>
#include <memory>

namespace ordeal::env::k8s {
namespace {

constexpr Duration kObserveAgain = milliseconds(50);

class ChangeInjector final : public FaultInjector {
 public:
  ChangeInjector(const FaultInjectorFactory& others, Release& release, Access access, Transport& transport,
                 Events events)
      : release_(release), api_(std::move(access)), events_(events) {
    events.result = [this](EnvironmentResult result) { pass_on(std::move(result)); };
    inner_ = others(transport, std::move(events));
    flows_.start(observe());
  }

  void request(EnvironmentRequest request) override {
    const auto* apply = std::get_if<ApplyFault>(&request.verb);
    const auto* remove = std::get_if<RemoveFault>(&request.verb);
    if (apply != nullptr && is_change(apply->spec)) {
      const auto open = changes_[apply->fault] =
          std::make_shared<PlannedChange>(release_, waiter_, apply->spec);
      flows_.start(open->carry_out());
      return flows_.start(await_beginning(request.id, open));
    }
    if (remove != nullptr && changes_.contains(remove->fault))
      return flows_.start(await_end(request.id, remove->fault));
    if (std::holds_alternative<HealAll>(request.verb)) {
      for (auto& [fault, open] : changes_) open->abandon();
    }
    inner_->request(std::move(request));
  }

  void run_due(MonotonicTime now) override {
    waiter_.run_due(now);
    inner_->run_due(now);
  }

  [[nodiscard]] std::optional<MonotonicTime> next_due() const override {
    const MonotonicTime own = waiter_.next_due().value();  // `observe` always waits.
    return std::min(own, inner_->next_due().value_or(own));
  }

 private:
  /// The agents' injector deletes the attached pods of Kubernetes' own workloads, and records their downtime.
  [[nodiscard]] bool is_change(const FaultSpec& spec) const {
    const auto* kill = std::get_if<KillFault>(&spec);
    if (kill == nullptr || !kill->deletes_pod) return std::holds_alternative<ChangeFault>(spec);
    return release_.is_copy() ||
           std::ranges::any_of(release_.release_nodes(), [&](const Release::Node& node) {
             return node.workload.is_custom() && std::ranges::count(kill->nodes, node.id) > 0;
           });
  }

  Async<Nothing> observe() {
    for (std::map<NodeId, std::string> pods;;) {
      const std::vector<ServiceRequest> requests = release_.service_load().poll(
          std::ranges::any_of(changes_, [](const auto& entry) { return entry.second->wants_load(); }));
      for (auto& [fault, open] : changes_) open->observe(requests);
      for (const Release::Node& node : release_.release_nodes()) {
        const std::string before = std::exchange(pods[node.id], node.pod);
        if (!before.empty() && before != node.pod && events_.note)
          events_.note(fmt::format("{} is now the pod {}", node_name(node.id), node.pod));
      }
      co_await waiter_.pause(kObserveAgain);
    }
  }

  Async<Nothing> await_beginning(EnvironmentRequestId request, std::shared_ptr<PlannedChange> open) {
    EnvironmentResult result;
    result.id = request;
    result.earliest = os::monotonic_now();
    const PlannedChange& change = *open;
    while (!change.has_begun() && !change.is_over()) co_await waiter_.pause(milliseconds(5));
    result.outcome = change.has_begun() ? EnvironmentOutcome::kVerified : EnvironmentOutcome::kDeclined;
    if (!change.has_begun()) result.reason = change.problem();
    result.latest = os::monotonic_now();
    events_.result(std::move(result));
    co_return Nothing();
  }

  /// A change that does not end is a result too, so its heal is verified all the same.
  Async<Nothing> await_end(EnvironmentRequestId request, FaultId fault) {
    const std::shared_ptr<PlannedChange> open = changes_.at(fault);
    EnvironmentResult result;
    result.id = request;
    result.outcome = EnvironmentOutcome::kVerified;
    result.earliest = os::monotonic_now();
    PlannedChange& change = *open;
    while (!change.is_over()) co_await waiter_.pause(kObserveAgain);
    co_await change.undo();
    changes_.erase(fault);
    if (change.has_begun()) result.measured = change.measured();
    if (change.has_begun() && !change.has_ended() && events_.note)
      events_.note("did not end: " + change.problem());
    result.latest = os::monotonic_now();
    if (!change.has_ended()) {
      change.close();
      events_.result(std::move(result));
      co_return Nothing();
    }
    // The agents' injector answers when it has found each node in its new pod.
    returning_.emplace(request, std::pair(open, std::move(result)));
    inner_->request({request, RemoveFault{fault}});
    co_return Nothing();
  }

  void pass_on(EnvironmentResult result) {
    if (auto found = returning_.extract(result.id)) {
      auto& [open, own] = found.mapped();
      open->close();
      if (Value::Map* more = result.measured.as_map()) own.measured.as_map()->merge(*more);
      result.measured = std::move(own.measured);
      result.earliest = own.earliest;
    }
    events_.result(std::move(result));
  }

  Release& release_;
  Api api_;  ///< its own, so that a change never holds up the watch of the pods
  ApiWaiter waiter_{api_};
  const Events events_;
  std::map<FaultId, std::shared_ptr<PlannedChange>> changes_;
  std::map<EnvironmentRequestId, std::pair<std::shared_ptr<PlannedChange>, EnvironmentResult>> returning_;
  std::unique_ptr<FaultInjector> inner_;
  Flows flows_;  ///< last, so that flows go before what they use
};

}  // namespace

FaultInjectorFactory with_changes(FaultInjectorFactory others, Release& release, Access access) {
  return [others = std::move(others), &release, access = std::move(access)](Transport& transport,
                                                                            FaultInjector::Events events) {
    return std::make_unique<ChangeInjector>(others, release, access, transport, std::move(events));
  };
}

}  // namespace ordeal::env::k8s
