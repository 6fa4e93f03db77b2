#pragma once
// Recovered means as in the baseline. Recovery (recovery.h) waits for the first success of each kind of
// operation. This goes on from there, and finds a node that serves only some of its requests for good.
//
// A streak of successes after the fault settles the matter. A refusal opens it again, and asks for a longer
// streak. Otherwise the examiner asks alone, one request at a time, so that neither conflicts nor overload
// explain a refusal. It records both counts in a share probe, and verdict/shares.cc compares them.

#include "controller/run/examiner/baseline.h"

namespace ordeal {

inline constexpr std::string_view kShareProbe = "share-probe";
/// A stall of the machine can explain a refusal that took this long, as it can a timeout.
inline constexpr Duration kSlowRefusal = milliseconds(500);

/// Whether the share of refusals has grown, beyond the Wilson bounds of both counts at three standard
/// deviations.
[[nodiscard]] bool refuses_more(const ServedCount& before, const ServedCount& after,
                                double usual_deviations = 3);
/// Whether it has grown by enough to ask for a control, which has more requests than the baseline.
[[nodiscard]] bool refuses_clearly_more(const ServedCount& before, const ServedCount& after);
/// Those before the first fault, and those after the limit.
[[nodiscard]] std::pair<ServedCount, ServedCount> counts_of_share_probe(const Value& probe);
/// Too many for a valid run, also without that proof.
[[nodiscard]] inline bool refuses_many(const ServedCount& count) {
  return count.refused * 5 > count.all();
}

class ServedShare : private ExaminerPart {
 public:
  ServedShare(const ExaminerPart& part, const Baseline& baseline, Recorder& recorder, Rng rng)
      : ExaminerPart(part), baseline_(baseline), recorder_(recorder), rng_(rng) {}

  /// Earlier answers no longer count.
  void fault_active(MonotonicTime now);
  void completed(const Op& invoke, const Op& completion, MonotonicTime sent, MonotonicTime now);
  /// Begins the check, or goes on with it. True: it is over.
  [[nodiscard]] bool run_due(Now now, RunOutput& output);
  /// The next `run_due` begins a new check.
  void stop() { began_.reset(); }

  [[nodiscard]] bool is_running() const { return began_.has_value(); }
  [[nodiscard]] bool has_failed() const { return has_failed_; }
  /// It has failed, or many requests were refused without proving that.
  [[nodiscard]] bool is_doubtful() const { return is_doubtful_; }
  /// The load has to wait.
  [[nodiscard]] bool asks_alone(MonotonicTime now) const {
    return began_ && now >= *began_ + plan_.expect_recovery / 2;
  }

 private:
  /// Since the first success after the latest fault.
  struct Trend {
    std::int64_t streak = 0;
    std::int64_t relapses = 0;  ///< refusals that followed a success
    std::int64_t refusals_in_a_row = 0;
    bool is_settled = false;
    ServedCount alone;
    bool succeeded_alone = false;
    MonotonicTime last_refused;  ///< when that request was sent
    std::string error;
    bool was_fast = false;  ///< that refusal, so that no stall explains it
  };

  void ask(const NodeService& service, const Trend& trend, Now now, RunOutput& output);
  void record(const NodeService& service, const Trend& trend, MonotonicTime now, RunOutput& output);

  const Baseline& baseline_;
  Recorder& recorder_;
  Rng rng_;
  std::map<NodeService, Trend> trends_;
  std::optional<MonotonicTime> last_fault_;
  std::optional<MonotonicTime> began_;
  Duration latency_;  ///< of the latest answer
  // Of the examiner's latest request.
  MonotonicTime last_sent_;
  NodeId asked_;
  std::uint32_t open_before_ = 0;

  bool is_doubtful_ = false;
  bool has_failed_ = false;  ///< since the latest fault
};

}  // namespace ordeal
