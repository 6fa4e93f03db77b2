#include "node/raft/plants.h"

#include <array>

namespace ordeal::raft {

namespace {

constexpr std::array<Plant, 27> kPlants = {{
    {"R1", "raft", "the leader commits an entry of an older term by counting replicas (violates Raft 5.4.2)",
     "three leader changes with partial replication (figure 8 of the paper)",
     "leader completeness, lost acknowledged writes", "logcabin issue 44"},
    {"R2", "raft", "a node forgets its vote when it restarts (violates Raft 5.2)",
     "a restart of a voter during an election", "election safety, linearizability",
     "canonical/raft issue 196"},
    {"R3", "raft", "a pre-vote reply counts as a vote (violates Raft thesis 9.6)",
     "replies that are delayed until after the pre-vote", "election safety", "canonical/raft issue 196"},
    {"R4", "raft",
     "a follower acknowledges an append, even a repeated one, before it is durable (violates Raft figure 2)",
     "power loss at followers and loss of the leader", "quorum durability, lost acknowledged writes",
     "yugabyte-db issue 32875"},
    {"R5", "raft",
     "a leader answers reads from its local state, and does not check that it still leads "
     "(violates Raft 8, thesis 6.4)",
     "a partition that isolates the leader together with a client", "linearizability",
     "etcd 0.4.1 (Jepsen 2014)"},
    {"R6", "raft",
     "a new leader serves reads before it has committed an entry of its own term (violates Raft thesis 6.4)",
     "a read immediately after a leader change", "linearizability", "textbook mistake"},
    {"R7", "raft",
     "a lease starts when the replies arrive, not when the heartbeats were sent (violates Raft thesis 6.4.1)",
     "read-mode lease, delayed replies, then a partition that isolates the leader", "linearizability",
     "the thesis; sofa-jraft issue 34 (caused by a timer)"},
    {"R8", "raft", "a leader keeps its lease during a leadership transfer (violates Raft thesis 6.4.1)",
     "read-mode lease, a leadership transfer, then a partition that isolates the old leader",
     "linearizability", "tikv issue 1593, openraft issue 1748"},
    {"R9", "raft", "the leader's lease is measured on the wall clock (violates Raft thesis 6.4.1)",
     "read-mode lease without check-quorum, and an isolated leader whose clock jumps back", "linearizability",
     "tikv issue 964"},
    {"R10", "raft",
     "an append always truncates the rest of the log, even entries that match (violates Raft 5.3)",
     "reordered or duplicated appends, then a crash of the leader",
     "leader completeness, lost acknowledged writes", "textbook mistake"},
    {"R11", "raft",
     "a follower adopts the leader's commit index without checking how far its log matches (violates Raft "
     "5.3, figure 2)",
     "a heartbeat to a follower whose log has a divergent tail", "state-machine safety, linearizability",
     "textbook mistake"},
    {"R12", "raft",
     "nodes vote without comparing logs, and an append may delete committed entries (violates Raft 5.4.1)",
     "a lagging follower times out first after the leader was killed",
     "leader completeness, lost acknowledged writes", "textbook mistake"},
    {"R13", "raft",
     "joint consensus uses one majority of all voters, not a majority of each configuration (violates Raft "
     "6)",
     "a partition during a membership change", "leader completeness, election safety, linearizability",
     "textbook mistake"},
    {"R14", "raft",
     "a leader changes one voter in a single step, before it has committed an entry of its own term "
     "(violates Raft 6 and the correction to thesis 4.1)",
     "a leader change between two single-voter membership changes", "leader completeness, linearizability",
     "Ongaro's bug in single-server changes (raft-dev, 2015), axon-server issue 120"},
    {"R15", "raft", "a node that installs a snapshot keeps the membership from its old log (violates Raft 7)",
     "a membership change while a follower is away for long enough to need a snapshot", "election safety",
     "scylladb issue 9551"},
    {"R16", "raft",
     "installing a snapshot that is older than the log deletes the entries after it (violates Raft 7)",
     "a duplicated snapshot, then a crash of the leader", "quorum durability, lost acknowledged writes",
     "camunda issue 6092"},
    {"R17", "raft",
     "a snapshot is labelled with the applied index at the time of the request, but contains later state "
     "(violates Raft 7)",
     "a snapshot under load, and commands without a session", "commands applied twice",
     "the paper; similar to NuRaft issue 407"},
    {"R18", "raft", "snapshots omit the session table (violates Raft thesis 6.3)",
     "a lost reply, then a retry at a node that was restored from a snapshot", "commands applied twice",
     "textbook mistake"},
    {"R19", "raft",
     "a leader that steps down reports success for proposals that are in its log but not committed",
     "a leader that steps down during replication", "lost acknowledged writes", "redpanda issue 3003"},
    {"R20", "raft",
     "the leader counts an entry as replicated once it is sent, before it is acknowledged (violates Raft "
     "5.3)",
     "one lost append", "quorum durability, lost acknowledged writes", "textbook mistake"},
    {"R21", "raft",
     "the leader counts an acknowledgement or disk completion from an earlier term, although its entries "
     "were since replaced (violates Raft 5.3)",
     "entries that are truncated and replaced while their acknowledgement is delayed",
     "quorum durability, leader completeness, lost acknowledged writes",
     "etcd, trace of the append ABA race"},
    {"R22", "raft", "exactly half of the voters counts as a quorum (violates Raft 5.2)",
     "four nodes, partitioned two and two", "election safety, quorum durability, linearizability",
     "textbook mistake"},
    {"R23", "raft", "a follower forwards a request again after it was executed",
     "forwarding, and commands without a session", "commands applied twice", "redisraft issue 13"},
    {"R24", "raft",
     "a node never forgets a leader, and refuses pre-votes while it knows one, even from that leader "
     "(violates Raft thesis 9.6)",
     "a kill of the leader, or a cut of its outgoing links", "no operation completes",
     "hashicorp/raft issue 606, canonical/raft issue 279, tikv issue 3270"},
    {"R25", "raft",
     "a leader does not step down without a quorum, and any message resets the election timer (violates Raft "
     "thesis 6.2 and Raft 5.2)",
     "a one-way partition in which the leader can send but not receive", "no operation completes",
     "textbook mistake"},
    {"R26", "raft", "a node that has lost its data votes under its old identity (violates Raft thesis 3.8)",
     "an emptied node, and a leader change to a node that is behind", "durability, lost acknowledged writes",
     "Alagappan and others 2018"},
    {"R27", "raft", "a leader keeps the match index of a follower that has lost its data",
     "an emptied follower under a leader that stays", "the follower never catches up", "textbook mistake"},
}};

}  // namespace

std::span<const Plant> all_plants() {
  return kPlants;
}

}  // namespace ordeal::raft
