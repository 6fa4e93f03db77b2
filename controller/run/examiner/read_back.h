#pragma once
// The examiner's final reads: each of them at every entry node, until the node answers it or names another
// node as responsible. Where stale reads are allowed, a read is repeated until the nodes agree and have every
// acknowledged write, or have had their time (rule 3). For sets and CRDTs of external systems, the checker
// itself is asked whether they have, with that key's events.

#include "controller/run/examiner/acknowledged_writes.h"
#include "controller/run/examiner/examiner_part.h"
#include "controller/run/final_answers.h"

#include <algorithm>
#include <cstddef>
#include <deque>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <vector>

namespace ordeal {

/// Beyond these, the final reads cover a sample, and the verdict says so.
inline constexpr std::size_t kKeysReadBackMax = 4096;

class ReadBack : private ExaminerPart {
 public:
  ReadBack(const ExaminerPart& part, Rng rng);

  /// A client's event has entered the history.
  void recorded(const Op& event);

  /// `recovered` false: the cluster serves nobody, and gets only a moment. `waits_for_nodes` false: the run
  /// cannot be valid, so any node's answer will do.
  void begin(MonotonicTime now, bool recovered, bool waits_for_nodes);
  /// Reads that get no answer go on until then.
  void wait_until(MonotonicTime end) { deadline_ = std::max(deadline_, end); }
  /// Takes the answers to final reads, and to the probes that come before a dequeue.
  void replied(const ExaminerClients::Reply& reply, MonotonicTime now);
  /// `changes_open`: an operation that is not a final read may still take effect. True: the reads are over.
  [[nodiscard]] bool run_due(Now now, bool changes_open, RunOutput& output);
  /// All reads once more. Requires: they are over.
  void repeat(MonotonicTime now);
  /// Tells the tally which keys and nodes were not read.
  void conclude();

  /// It moves while the nodes answer reads for the first time.
  [[nodiscard]] MonotonicTime deadline() const { return deadline_; }

 private:
  /// Of one read at one node.
  struct Answer {
    bool given = false;
    bool declined = false;  ///< the node is not responsible for this key
    bool again = false;     ///< the workload wants another answer
    bool last = false;      ///< it was asked for after the replicas had had their time
    bool behind = false;
    bool pending = false;  ///< the read is queued or open
    Value state;           ///< nil unless the answers are compared
    Value previous;        ///< the last answer after which the workload wanted another
    MonotonicTime not_before;
  };
  struct Read {
    Op question;
    std::map<NodeId, Answer> at;
    bool answered = false;   ///< by some node
    bool disputed = false;   ///< the answers differ or lag, or the checker would reject them
    std::string error = {};  ///< of the latest refusal
  };
  struct Reader {
    std::deque<std::size_t> queue;  ///< indexes of reads_
    std::uint32_t open = 0;
    bool replied = false;       ///< whatever it was
    bool answered = false;      ///< some read
    bool redirects = false;     ///< in its latest reply
    bool stands_apart = false;  ///< it gets no reads, but must be alive
    bool probing = false;
    std::uint32_t refusals_in_a_row = 0;
    MonotonicTime rests_until;
  };

  void list_reads(MonotonicTime now);
  [[nodiscard]] bool only_probes() const {
    return listed_ && reads_.empty() && !workload_.needs_final_reads();
  }
  void probed(const ExaminerClients::Reply& reply, MonotonicTime now);
  void take_answer(const ExaminerClients::Reply& reply, MonotonicTime now);
  void take_refusal(const ExaminerClients::Reply& reply, MonotonicTime now);
  [[nodiscard]] bool is_disputed(const Read& read) const;
  [[nodiscard]] static bool is_wanted(const Read& read, const Answer& answer);
  [[nodiscard]] bool needs_probe(const Op& question, NodeId node) const;
  void probe(NodeId node, Reader& reader, Now now, RunOutput& output);
  void send_due(NodeId node, Reader& reader, Now now, RunOutput& output);
  [[nodiscard]] bool must_read(NodeId node) const;
  [[nodiscard]] bool is_done(NodeId node) const;
  void name_unread_keys();
  void name_unread_nodes();
  void name_disputed_keys();
  void name_replicas_left_out();
  [[nodiscard]] std::optional<std::string> why_unexamined(NodeId node) const;
  [[nodiscard]] std::optional<std::string> why_unread(NodeId node) const;

  Rng rng_;
  const ReplicaRules rules_;

  bool waits_for_nodes_ = true;
  bool recovered_ = true;
  bool listed_ = false;
  bool overdue_ = false;  ///< the replicas have had their time
  MonotonicTime began_;   ///< or when the last restarted node first answered
  Duration patience_;     ///< for the next new answer
  MonotonicTime deadline_;
  std::vector<Read> reads_;
  std::size_t unanswered_ = 0;        ///< of reads_
  std::map<NodeId, Reader> readers_;  ///< the entry nodes
  std::set<NodeId> answered_;         ///< as the client programs name them

  std::optional<AcknowledgedWrites> writes_;  ///< none: the model does not need them
  std::unique_ptr<Checker> checker_;          ///< null: no events are kept
  std::map<Value, HistoryTable> histories_;
};

}  // namespace ordeal
