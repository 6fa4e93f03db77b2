#pragma once
// What a disk fault did is read from the disk. A node may serve from memory what it never wrote, so after the
// final reads the examiner stops and starts each node whose writes have failed, one at a time.
//
// After each restart it reads some keys that are older than the fault, outside the history. If one of those
// is gone too, the final reads are not repeated. A control then shows whether the system keeps its data in
// memory.

#include "controller/run/examiner/cold_reads.h"

namespace ordeal {

class DiskRestarts : private ExaminerPart {
 public:
  DiskRestarts(const ExaminerPart& part, FaultRunner& faults, Recorder& recorder)
      : ExaminerPart(part), faults_(faults), recorder_(recorder) {}

  void recorded(const Op& event);
  /// Takes the answers to the final reads, and to its own.
  void replied(const ExaminerClients::Reply& reply, MonotonicTime now);
  /// `nodes_are_back`: all are alive since the latest fault. True: it is over.
  [[nodiscard]] bool run_due(Now now, bool nodes_are_back, RunOutput& output);
  [[nodiscard]] bool needs_final_reads() const { return !restarted_.empty() && gone_.empty(); }
  [[nodiscard]] bool has_lost_old_writes() const { return has_lost_old_writes_; }
  /// After the repeated reads.
  void conclude(MonotonicTime now, RunOutput& output);

 private:
  [[nodiscard]] bool restart_next(MonotonicTime now, RunOutput& output);

  FaultRunner& faults_;
  Recorder& recorder_;
  std::optional<MonotonicTime> first_restart_;
  std::map<std::pair<std::vector<Value>, NodeId>, bool> blank_;  ///< the latest final read of an old key
  std::set<Value> old_keys_;
  std::set<Value> deleted_keys_;  ///< A client has asked for that, so they may be empty at any later time.
  std::map<std::vector<Value>, Op> old_reads_;  ///< of such keys, which found data
  std::vector<Op> unread_;                      ///< of those, since the latest restart
  std::vector<NodeId> restarted_;
  std::size_t turn_ = 0;  ///< which entry node is asked
  bool is_asking_ = false;
  bool has_lost_old_writes_ = false;
  std::vector<Value> gone_;  ///< the old keys of a read that found nothing after a restart
  MonotonicTime rests_until_;
  MonotonicTime deadline_;
};

}  // namespace ordeal
