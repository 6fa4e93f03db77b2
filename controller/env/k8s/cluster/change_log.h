#pragma once
// Notes what Kubernetes reports during one planned change, and what the load through the Services meets: the
// pods that join and stop, how their containers end, and where the Services lead. The verdict shows these
// facts beside the lost requests, and gives a hint only if they support it.

#include "controller/env/k8s/api/pods.h"
#include "controller/env/k8s/cluster/service_entry.h"
#include "controller/env/k8s/cluster/service_load.h"
#include "controller/timeline/change_facts.h"

#include <map>
#include <set>
#include <string>
#include <vector>

namespace ordeal::env::k8s {

class ChangeLog {
 public:
  /// `pods` and `services` must outlive this. `services` may be null. `entries`: the workloads that get the
  /// load's requests. `asked`: the origin of all times.
  ChangeLog(const PodWatch& pods, const ServiceEntry* services, std::set<WorkloadName> entries,
            MonotonicTime asked)
      : watch_(pods), services_(services), entries_(std::move(entries)), asked_(asked) {}

  /// The change itself begins. The requests so far are its baseline.
  void begin();
  /// `pods`: of the workloads that change. Requires: begin().
  void observe(const std::vector<Pod>& pods);
  void take(const std::vector<ServiceRequest>& requests);
  void add(const char* kind, std::string text, MonotonicTime at);
  /// For a change that has not ended: says what holds these pods back. `warnings`: a list of Events.
  void add_late_pods(const std::vector<Pod>& pods, const boost::json::value& warnings);
  /// Completes the facts that are open.
  void end(const boost::json::value& warnings);

  [[nodiscard]] bool has_served() const { return has_served_; }
  /// The Services that served a new connection before the change, and none from `since` on, with their last
  /// errors. A kept connection may outlive what leads to it, so it shows nothing.
  [[nodiscard]] std::map<std::size_t, std::string> silent_since(MonotonicTime since) const;
  void add_silent(SilentService service) { facts_.silent.push_back(std::move(service)); }
  [[nodiscard]] const ChangeFacts& facts() const { return facts_; }

 private:
  struct Stop {
    Pod pod;  ///< when it was first seen to be deleted
    std::int64_t from_ms = 0;
    std::optional<std::int64_t> to_ms = {};
  };
  /// What new connections have met at a Service.
  struct Answers {
    MonotonicTime served;  ///< the latest request that was served began then
    std::string error = "timeout";
  };

  [[nodiscard]] std::int64_t since_asked(MonotonicTime time) const { return (time - asked_).ms(); }
  void observe_services(std::int64_t now_ms);
  /// Extends the fact with this text, if the last look has seen it too.
  void hold(const char* kind, const std::string& text, std::int64_t now_ms);
  void describe(const Stop& stop, const boost::json::value& warnings);

  const PodWatch& watch_;
  const ServiceEntry* services_;
  const std::set<WorkloadName> entries_;
  const MonotonicTime asked_;
  ChangeFacts facts_;
  bool has_begun_ = false;
  bool has_served_ = false;
  std::map<std::size_t, Answers> answers_;  ///< of the Services that served before the change
  std::int64_t looked_ms_ = 0;
  std::set<std::string> ready_;        ///< the pods that were, by uid
  std::set<std::string> earlier_;      ///< those that were stopping before the change, by uid
  std::map<std::string, Stop> stops_;  ///< by uid
};

}  // namespace ordeal::env::k8s
