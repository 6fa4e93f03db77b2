#include "controller/env/k8s/cluster/fault_events.h"

#include "common/user_text.h"
#include "controller/env/k8s/api/json.h"
#include "nemesis/faults/describe.h"
#include "os/clocks.h"

#include <fmt/chrono.h>
#include <fmt/format.h>

#include <algorithm>
#include <ctime>
#include <deque>
#include <map>

namespace ordeal::env::k8s {
namespace {

constexpr Duration kEventPollInterval = milliseconds(10);
constexpr Duration kEventFlushLimit = seconds(5);
constexpr std::size_t kEventsQueuedMax = 5000;

/// One kind of Event.
struct EventWords {
  const char* reason;
  const char* type;
  const char* deed;  ///< completes "Run ordeal-1a2b ..."
};
// A planned fault is no warning: alerts on warnings should fire only when the test itself goes wrong.
constexpr EventWords kInjectedWords{"FaultInjected", "Normal", "injected"};
constexpr EventWords kUnverifiedWords{"FaultNotVerified", "Normal", "tried to inject"};
constexpr EventWords kHealedWords{"FaultHealed", "Normal", "healed"};
constexpr EventWords kUnhealedWords{"HealNotVerified", "Warning", "could not verify the heal of"};

class EventRecorder final : public FaultInjector {
 public:
  EventRecorder(const FaultInjectorFactory& others, FaultEventOptions options, Transport& transport,
                Events events)
      : options_(std::move(options)), api_(options_.access), note_(events.note) {
    events.result = [this, pass_on = events.result](EnvironmentResult result) {
      record(result);
      pass_on(std::move(result));
    };
    inner_ = others(transport, std::move(events));
  }
  // NOLINTNEXTLINE(bugprone-exception-escape): a Result is read only as what it holds
  ~EventRecorder() override {
    inner_.reset();
    const MonotonicTime end = os::monotonic_now() + kEventFlushLimit;
    for (send(); is_busy() && os::monotonic_now() < end; send()) api_.wait();
    if (is_busy()) complain("the API server did not take them in time");
  }

  void request(EnvironmentRequest request) override {
    if (const auto* apply = std::get_if<ApplyFault>(&request.verb)) {
      Active& active = active_[apply->fault];
      active.text = describe(apply->spec);
      for (const NodeId node : nodes_concerned(apply->spec)) active.pods[node] = options_.pod_of(node);
      asked_[request.id] = {{apply->fault}, false};
    } else if (const auto* remove = std::get_if<RemoveFault>(&request.verb)) {
      asked_[request.id] = {{remove->fault}, true};
    } else if (std::holds_alternative<HealAll>(request.verb)) {
      Asked& asked = asked_[request.id];
      asked.heals = true;
      for (const auto& [fault, active] : active_) asked.faults.push_back(fault);
    }
    inner_->request(std::move(request));
  }

  void run_due(MonotonicTime now) override {
    inner_->run_due(now);
    if (!is_busy() || now < next_poll_) return;
    next_poll_ = now + kEventPollInterval;
    send();
  }

  [[nodiscard]] std::optional<MonotonicTime> next_due() const override {
    const std::optional<MonotonicTime> due = inner_->next_due();
    return is_busy() ? std::min(next_poll_, due.value_or(next_poll_)) : due;
  }

 private:
  struct Active {
    std::string text;
    std::map<NodeId, Pod> pods;  ///< as they were before the fault, which may delete them
  };
  struct Asked {
    std::vector<FaultId> faults;
    bool heals = false;
  };

  void record(const EnvironmentResult& result) {
    const auto found = asked_.find(result.id);
    if (found == asked_.end()) return;
    const Asked asked = std::move(found->second);
    asked_.erase(found);
    const bool verified = result.outcome == EnvironmentOutcome::kVerified;
    for (const FaultId fault : asked.faults) {
      const auto active = active_.find(fault);
      if (active == active_.end()) continue;
      if (asked.heals) {
        queue(active->second, verified ? kHealedWords : kUnhealedWords, true);
        if (verified) active_.erase(active);
      } else if (result.outcome == EnvironmentOutcome::kUnsupported) {
        active_.erase(active);  // Nothing was done.
      } else {
        queue(active->second, verified ? kInjectedWords : kUnverifiedWords, false);
      }
    }
  }

  /// A heal goes to the pod that has replaced the first, if there is one.
  void queue(const Active& fault, const EventWords& words, bool heals) {
    if (denied_) return;
    for (const auto& [node, first] : fault.pods) {
      const Pod current = options_.pod_of(node);
      const Pod& pod = (heals && !current.uid.empty()) || first.uid.empty() ? current : first;
      if (pod.name.empty()) continue;
      if (queued_.size() == kEventsQueuedMax)
        return complain("the API server does not take them fast enough");
      queued_.push_back(
          manifest_of_event(pod, words,
                            fmt::format("Run {} {} {}. This pod is {}.", options_.run, words.deed,
                                        terminal_text(fault.text, 800), node_name(node))));
    }
  }

  [[nodiscard]] std::string manifest_of_event(const Pod& pod, const EventWords& words,
                                              const std::string& message) {
    const std::time_t second = os::now().wall.ns() / 1'000'000'000;
    const std::string time = fmt::format("{:%Y-%m-%dT%H:%M:%SZ}", fmt::gmtime(second));
    const json::object about = {{"apiVersion", "v1"},
                                {"kind", "Pod"},
                                {"namespace", options_.access.name_space},
                                {"name", pod.name},
                                {"uid", pod.uid}};
    json::object event = {
        {"involvedObject", about}, {"reason", words.reason}, {"type", words.type}, {"message", message},
        {"firstTimestamp", time},  {"lastTimestamp", time},  {"count", 1}};
    // kubectl lists by name, and the times have only whole seconds.
    event["metadata"].emplace_object()["name"] = fmt::format("{}.{:06}", options_.run, ++made_);
    event["source"].emplace_object()["component"] = kEventSource;
    return json::serialize(event);
  }

  [[nodiscard]] bool is_busy() const { return sending_ || !queued_.empty(); }

  /// One at a time, which keeps their order and needs one connection. Does not wait.
  void send() {
    while (is_busy()) {
      if (!sending_) {
        sending_.emplace(api_, Question{"POST", api_.path("events"), std::move(queued_.front())});
        queued_.pop_front();
      }
      const auto answer = sending_->poll();
      if (!answer) return;
      sending_.reset();
      if (answer->ok()) continue;
      denied_ = answer->error().code == ErrorCode::kPermissionDenied;
      if (denied_) queued_.clear();
      complain(answer->error().message +
               (denied_ ? ". To record them, ask for the permission to create events" : ""));
    }
  }

  void complain(const std::string& why) {
    if (!std::exchange(complained_, true) && note_)
      note_("note: faults are missing from the pods' Kubernetes Events: " + why);
  }

  const FaultEventOptions options_;
  Api api_;  ///< its own, so that Events never hold up the watch of the pods
  const std::function<void(const std::string&)> note_;
  std::map<FaultId, Active> active_;  ///< until verified as healed
  std::map<EnvironmentRequestId, Asked> asked_;
  std::deque<std::string> queued_;
  std::optional<Request> sending_;
  MonotonicTime next_poll_;
  std::uint64_t made_ = 0;
  bool denied_ = false;
  bool complained_ = false;
  std::unique_ptr<FaultInjector> inner_;
};

}  // namespace

FaultInjectorFactory with_fault_events(FaultInjectorFactory others, FaultEventOptions options) {
  return [others = std::move(others), options = std::move(options)](Transport& transport,
                                                                    FaultInjector::Events events) {
    return std::make_unique<EventRecorder>(others, options, transport, std::move(events));
  };
}

}  // namespace ordeal::env::k8s
