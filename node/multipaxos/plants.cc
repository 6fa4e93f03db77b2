#include "node/multipaxos/plants.h"

#include <array>

namespace ordeal::multipaxos {

namespace {

constexpr std::array<Plant, 16> kPlants = {{
    {"P1", "multipaxos",
     "an acceptor keeps its promise only in memory, and answers without writing it to disk (violates Paxos "
     "Made Simple 2.5)",
     "a restart of an acceptor between the rounds of two proposers",
     "promise durability, agreement, lost acknowledged writes", "textbook mistake"},
    {"P2", "multipaxos",
     "phase 1 adopts the first value that it receives for a slot, not the one with the highest ballot "
     "(violates Paxos Made Simple 2.2, P2c)",
     "three successive leaders whose values each reach only a minority",
     "agreement, lost acknowledged writes", "textbook mistake"},
    {"P3", "multipaxos",
     "an acceptor compares an accept with the last accepted ballot, not with the promised one (violates "
     "Paxos Made Simple 2.2, phase 2b)",
     "accepts of the old leader that are delayed until the new leader has its promises",
     "agreement, lost acknowledged writes", "textbook mistake"},
    {"P4", "multipaxos",
     "accepting does not raise the promise, so an older accept can follow a newer one (violates Paxos Made "
     "Moderately Complex 2.2)",
     "an accept at a node that missed the prepare, followed by an older accept",
     "monotonicity, agreement, lost acknowledged writes", "Brooker 2021, raised against Cassandra"},
    {"P5", "multipaxos",
     "a proposer counts promises and acceptances without checking their ballot (violates Paxos Made Simple "
     "2.2)",
     "replies that are delayed until the proposer has retried", "agreement, quorum durability",
     "MyPaxos issue 18"},
    {"P6", "multipaxos",
     "ballots do not include a node id, so two proposers can use the same one (violates Paxos Made Simple "
     "2.5)",
     "two concurrent proposers", "one leader per ballot, agreement",
     "the paper; similar to phxpaxos issue 145"},
    {"P7", "multipaxos", "a promise omits the slots that are already chosen (violates Paxos Made Simple 3)",
     "a lost commit notification to the next leader, then a kill of the leader",
     "agreement, lost acknowledged writes", "Paxi, paxos/paxos.go"},
    {"P8", "multipaxos",
     "an acceptor acknowledges a new value but keeps its old value in that slot (violates Paxos Made Simple "
     "2.2, phase 2b)",
     "two leader changes while acceptors hold different values",
     "quorum durability, lost acknowledged writes", "Paxi, paxos/paxos.go"},
    {"P9", "multipaxos",
     "a new leader does not fill the gaps between the values that phase 1 found (violates Paxos Made Simple "
     "3)",
     "one lost accept followed by a delivered one, then a kill of the leader", "no operation completes",
     "Paxi, paxos/paxos.go"},
    {"P10", "multipaxos",
     "an acceptor waits for its disk only on every fourth acceptance (violates Paxos Made Simple 2.5)",
     "power loss at acceptors and loss of the leader", "quorum durability, lost acknowledged writes",
     "phxpaxos, option iSyncInterval"},
    {"P11", "multipaxos",
     "the phase 1 quorum is too small to intersect every phase 2 quorum (violates Flexible Paxos)",
     "a leader change in another part of the cluster", "agreement, lost acknowledged writes",
     "textbook mistake"},
    {"P12", "multipaxos",
     "a new leader treats slots that an acceptor has compacted as empty (violates Paxos Made Live 5.5)",
     "a lagging node that becomes the leader", "agreement, lost acknowledged writes", "textbook mistake"},
    {"P13", "multipaxos",
     "a membership change takes effect at once, not one window later (violates Paxos Made Simple 3, alpha)",
     "a membership change while slots are in the pipeline, then the loss of the leader",
     "quorum durability, agreement, lost acknowledged writes", "textbook mistake"},
    {"P14", "multipaxos",
     "a new leader serves reads before it has executed the highest slot that its quorum accepted",
     "a read immediately after a leader change", "linearizability", "textbook mistake"},
    {"P15", "multipaxos",
     "a pre-empted proposer prepares again at once, without backing off (violates Paxos Made Simple 2.4)",
     "two concurrent proposers", "no operation completes", "textbook mistake"},
    {"P16", "multipaxos",
     "a node that has lost its data promises and accepts under its old identity (violates Paxos Made Simple "
     "2.5)",
     "an emptied node, and a leader change to a node that is behind", "durability, lost acknowledged writes",
     "Alagappan and others 2018"},
}};

}  // namespace

std::span<const Plant> all_plants() {
  return kPlants;
}

}  // namespace ordeal::multipaxos
