#pragma once
// Follows the answers to the final reads, key by key, and says which reads to repeat. A key is settled when
// some read of it was answered. Where stale reads are allowed, each node's latest answer must also have
// caught up, so that the checkers do not judge a read that came too early. Replicas may also agree and all
// lag behind, so for sets and CRDTs of external systems the checker itself is asked, with that key's events.

#include "controller/run/client_pool.h"

#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <vector>

namespace ordeal {

class FinalAnswers {
 public:
  /// The workload must outlive this.
  FinalAnswers(const Plan& plan, const Workload& workload);

  /// An operation of the load has ended.
  void load_completed(const Op& completion);
  /// `repeated`: `repeat` gave it. While a read that the workload gave is open, its key is not repeated.
  void invoked(const Op& invoke, bool repeated, MonotonicTime now);
  void completed(const Op& invoke, const Op& completion, bool repeated);
  /// A client's event has entered the history. For a final read, this follows `invoked` or `completed`.
  void recorded(const Op& event);

  /// A read of the unsettled key that this client has not repeated for longest. `overdue`: the system has had
  /// its time, and each client reads each key only once more.
  [[nodiscard]] std::optional<Op> repeat(ClientPool::Slot slot, bool overdue);
  [[nodiscard]] bool settled() const { return unsettled_.empty(); }
  /// Whether replicas may lag behind, and get time to catch up.
  [[nodiscard]] bool waits_for_replicas() const { return waits_; }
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
    bool accused = false;                        ///< by the checker, if the run ended now
  };
  struct KeyHistory {
    HistoryTable events;
    std::uint64_t last_use = 0;
  };

  [[nodiscard]] bool is_settled(const Subject& subject) const;
  void update(const Keys& keys, const Subject& subject);
  void remember(const Op& event);

  const Workload& workload_;
  const bool waits_;
  const bool compares_;
  const bool asks_all_writers_;
  std::set<NodeId> writers_;  ///< nodes that acknowledged a change, if all of them are asked
  std::map<Keys, Subject> subjects_;
  std::set<Keys> unsettled_;
  std::uint64_t repeats_ = 0;
  std::uint64_t reads_ = 0;
  std::map<ProcessId, std::uint64_t> open_reads_;  ///< their numbers

  std::unique_ptr<Checker> checker_;  ///< null: no events are kept
  std::map<Value, KeyHistory> histories_;
  std::set<Value> forgotten_;  ///< keys whose events were dropped
  std::uint64_t events_ = 0;
};

}  // namespace ordeal
