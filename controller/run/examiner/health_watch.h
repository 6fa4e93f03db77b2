#pragma once
// The examiner's view of an application's components: who connects to whom, whom the restart policy starts
// again, and what their own health checks say. It asks the driver for one checkup after the other.
//
// The history gets a line for each restart. A wait for all components to be well is a health probe, and
// verdict/health.cc judges it.

#include "controller/run/recorder.h"
#include "controller/run/tally.h"

namespace ordeal {

inline constexpr std::string_view kNodeRestarted = "node-restarted";
inline constexpr std::string_view kNodeExited = "node-exited";  ///< and a fault excuses that
inline constexpr std::string_view kHealthProbe = "health-probe";
/// So many exits after a round's limit ask for a control.
inline constexpr std::int64_t kLateExitsMin = 2;
/// Fewer since the heal may be the chance of a program that exits now and then.
inline constexpr std::int64_t kAccusedExitsMin = 4;

class HealthWatch {
 public:
  /// All references must outlive this. Of a system without components, it follows only the restarts.
  HealthWatch(const Plan& plan, bool in_charge, Recorder& recorder, Tally& tally);

  /// Once the system serves. True: it is known which components run steadily, so the load may begin.
  [[nodiscard]] bool run_starting(MonotonicTime now, RunOutput& output);
  /// To be told after each step. `no_fault`: none is active.
  void run_due(MonotonicTime now, bool no_fault, RunOutput& output);
  void take(const Checkup& checkup, MonotonicTime now, RunOutput& output);

  /// Begins a health probe. `permanent`: a fault may have removed a component for good.
  void begin_probe(bool permanent, MonotonicTime now, RunOutput& output);
  /// The limit of a probe counts from this time at the earliest.
  void postpone_limits(MonotonicTime until) { postponed_until_ = until; }
  [[nodiscard]] bool is_probing() const { return probe_began_.has_value(); }
  /// A node exits every few seconds. The round must wait whether that goes on without a fault.
  [[nodiscard]] bool awaits_exit(MonotonicTime now) const { return now < awaits_exit_until_; }
  [[nodiscard]] bool last_probe_failed() const { return last_probe_failed_; }
  /// An open probe ends with an unknown outcome.
  void stop(MonotonicTime now, RunOutput& output) { record(OpType::kInfo, {}, "", now, output); }

  [[nodiscard]] const Checkup& learned() const { return learned_; }
  /// It was a one-off job.
  [[nodiscard]] bool has_finished(NodeId node) const { return finished_.contains(node); }

 private:
  [[nodiscard]] std::vector<NodeId> looping() const;
  void follow_exit(NodeId node, Duration gap, MonotonicTime now);
  void follow_probe(const Checkup& checkup, MonotonicTime now, RunOutput& output);
  void record(OpType type, Value::Map value, std::string error, MonotonicTime now, RunOutput& output);

  const Plan& plan_;
  const bool aims_;  ///< the random faults follow the connections
  const bool is_active_;
  const bool follows_restarts_;
  Recorder& recorder_;
  Tally& tally_;
  Checkup learned_;
  bool load_began_ = false;
  bool had_faults_ = false;
  std::optional<CheckupRequest> open_;
  std::optional<MonotonicTime> first_asked_;
  MonotonicTime asked_;                                                ///< for the latest checkup
  std::map<NodeId, std::pair<std::int64_t, MonotonicTime>> restarts_;  ///< how many, and when that was news
  std::vector<NodeId> looping_before_;
  MonotonicTime last_fault_;  ///< when one was last active
  MonotonicTime awaits_exit_until_;
  bool has_seen_loop_ = false;
  std::set<NodeId> exited_twice_;  ///< some seconds apart, the second time during a fault
  // Since the latest fault.
  std::int64_t quiet_exits_ = 0;
  std::int64_t late_exits_ = 0;  ///< after the limit

  std::optional<MonotonicTime> probe_began_;
  MonotonicTime postponed_until_;
  bool permanent_ = false;
  bool last_probe_failed_ = false;
  MonotonicTime last_unwell_;  ///< when a restart or a failing health check was last seen
  std::set<NodeId> finished_;
  std::set<NodeId> passed_;  ///< their health check, during this probe
};

}  // namespace ordeal
