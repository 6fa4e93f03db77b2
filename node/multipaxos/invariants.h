#pragma once
// What must hold of a cluster at every moment, checked after each event at a cost that does not grow with the
// logs.
//
//   one-leader-a-ballot    no two nodes lead with the same ballot (Simple 2.5)
//   one-value-a-ballot     a ballot has one value in a slot
//   agreement              no two nodes take different values for chosen in a slot; and once a value is
//   chosen,
//                          no higher ballot proposes another (Simple 2.2: P2, P2b)
//   quorum-durability      what a leader takes for chosen is on the disks of a quorum of that slot's members;
//                          asks of the host that a core is told StorageDone before the sends that waited for
//                          it leave
//   durability             a node comes back with the promise and the slots that were durable
//   monotonicity           promises, chosen and executed slots do not go back, and to accept is to promise
//                          (Complex 2.2)
//
// check_transition looks at one node before and after; ClusterInvariants remembers what it needs of all.

#include "node/multipaxos/inspection.h"
#include "node/protocol.h"

#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

namespace ordeal::multipaxos {

struct Violation {
  std::string invariant;  ///< as above
  std::string text;       ///< who, where
  LogIndex entry = {};    ///< of the log, if it is about one
};

/// One node, before and after an event within one life of its process.
[[nodiscard]] std::optional<Violation> check_transition(const Inspection& before, const Inspection& after);

class ClusterInvariants {
 public:
  /// To be called after every step of a core, and after its start. Tells the first violation, once.
  [[nodiscard]] std::optional<Violation> observe(const Protocol& core);
  /// The node's process ended. What was durable stays; the rest may be gone.
  void stopped(NodeId node);

  /// The highest slot that some node knows to be chosen, with all before it.
  [[nodiscard]] LogIndex committed() const { return committed_; }

 private:
  struct Known {
    Inspection seen;
    std::map<LogIndex, Mark> slots;  ///< behind seen.start, as far as they were in memory
    /// Slots whose value is being written once more, for a higher ballot: either way it is on the disk.
    std::set<LogIndex> rewritten;
    LogIndex volatile_from;  ///< what is before it is durable or empty
    Ballot kept_promise;     ///< the highest one that was durable
    bool running = false;
  };
  struct Proposal {
    Ballot ballot;
    std::uint64_t value = 0;
  };
  struct Slot {
    std::vector<Proposal> proposals;  ///< every one that some node accepted
    std::optional<Proposal> chosen;
  };

  std::optional<Violation> check_return(const Known& known, const std::map<LogIndex, Mark>& before) const;
  std::optional<Violation> check_state(Known& known, LogIndex chosen_before);
  std::optional<Violation> check_leader(const Inspection& node);
  std::optional<Violation> check_mark(NodeId node, const Mark& mark);
  std::optional<Violation> check_choice(const Known& known, LogIndex index);
  std::optional<Violation> check_quorum(const Known& leader, const Mark& mark) const;
  static void follow_slots(Known& known, LogIndex marks_from);
  Slot& slot(LogIndex index);

  /// A node that has lost its data is a new one. Its old folder stays here, as a node that never returns.
  std::map<std::pair<NodeId, FolderId>, Known> nodes_;
  Inspection now_;  ///< of the observation under way; a member so that its memory is used again
  std::map<Ballot, NodeId> leaders_;
  std::vector<Slot> slots_;           ///< by index
  std::map<LogIndex, Chain> chains_;  ///< of what is chosen, at the places where nodes were seen
  LogIndex committed_;
};

}  // namespace ordeal::multipaxos
