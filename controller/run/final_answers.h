#pragma once
// The final reads of the simulator, which the load's clients send. Follows their answers key by key, and says
// which reads to repeat. A key is settled when some read of it was answered. Where stale reads are allowed,
// each node's latest answer must also have caught up, so that the checkers do not judge a read that came too
// early. The rules at the top also hold for the examiner's final reads (read_back.h).

#include "controller/run/client_pool.h"

#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

namespace ordeal {

/// Whether the system or the plan names a model of convergence.
[[nodiscard]] bool promises_convergence(const Plan& plan);

/// Once the cluster serves, beyond `expect.recovery`.
inline constexpr Duration kFinalReadsTimeout = seconds(15);
/// Beyond what the cluster may take to recover, so that it is seen to take longer.
inline constexpr Duration kBeyondRecovery = seconds(1);

struct ReplicaRules {
  bool waits = false;     ///< replicas may lag behind, and get time to catch up
  bool compares = false;  ///< they must then give the same answers
};
[[nodiscard]] ReplicaRules replica_rules(const Plan& plan, const Workload& workload);
/// An answer in the form in which it is compared. Sets come in any order, and null stands for an empty one.
[[nodiscard]] Value comparable_state(Value value);

class FinalAnswers {
 public:
  /// The workload must outlive this.
  FinalAnswers(const Plan& plan, const Workload& workload);

  /// `repeated`: `repeat` gave it. While a read that the workload gave is open, its key is not repeated.
  void invoked(const Op& invoke, bool repeated, MonotonicTime now);
  void completed(const Op& invoke, const Op& completion, bool repeated);

  /// A read of the unsettled key that this client has not repeated for longest. `overdue`: the system has had
  /// its time, and each client reads each key only once more.
  [[nodiscard]] std::optional<Op> repeat(ClientPool::Slot slot, bool overdue);
  [[nodiscard]] bool settled() const { return unsettled_.empty(); }
  /// Whether replicas may lag behind, and get time to catch up.
  [[nodiscard]] bool waits_for_replicas() const { return rules_.waits; }
  /// A reason that names the keys whose reads were tried and never answered; none: there are no such keys.
  /// A read that is still open counts only if it was sent before `patient_since`.
  [[nodiscard]] std::optional<std::string> unanswered(MonotonicTime patient_since) const;

 private:
  using Keys = std::vector<Value>;
  struct Answer {
    Value state;  ///< nil unless the answers are compared
    bool behind = false;
    std::uint64_t asked = 0;  ///< number of its read, in order of invocation
  };
  struct Repeat {
    std::uint64_t number = 0;  ///< among all repeats, from 1
    bool overdue = false;
  };
  struct Subject {
    Op question;
    std::optional<MonotonicTime> first_asked;
    std::uint32_t open = 0;  ///< reads that the workload gave
    std::string error;       ///< of the latest read that failed
    std::map<NodeId, Answer> latest;
    std::map<ClientPool::Slot, Repeat> repeats;  ///< each client's latest
  };

  [[nodiscard]] static bool is_settled(const Subject& subject);
  void update(const Keys& keys, const Subject& subject);

  const Workload& workload_;
  const ReplicaRules rules_;
  std::map<Keys, Subject> subjects_;
  std::set<Keys> unsettled_;
  std::uint64_t repeats_ = 0;
  std::uint64_t reads_ = 0;
  std::map<ProcessId, std::uint64_t> open_reads_;  ///< their numbers
};

}  // namespace ordeal
