#include "node/crdt/plants.h"

#include <array>

namespace ordeal::crdt {
namespace {

constexpr std::array<Plant, 14> kPlants = {{
    {"C1", "crdt",
     "a restarted node reuses its actor id, and sends updates before they are durable, so it reuses the ids "
     "of lost updates for new ones",
     "power loss", "convergence, lost acknowledged updates", "Riak, kv679"},
    {"C2", "crdt",
     "merging two states keeps an element that only one of them has, even if the other has seen and removed "
     "it",
     "a partition that lasts longer than updates are retained", "convergence, resurrected elements",
     "textbook mistake"},
    {"C3", "crdt", "the version vector advances over a gap, so updates that never arrived count as seen",
     "a lost message", "convergence, lost acknowledged updates", "Akka issues 22188 and 22890"},
    {"C4", "crdt", "an update is applied although its predecessor has not arrived",
     "a lost or delayed message", "convergence, resurrected elements", "Akka issue 22655"},
    {"C5", "crdt", "a duplicated update is added to a counter twice", "duplicated messages",
     "convergence, sums out of bounds", "textbook mistake"},
    {"C6", "crdt", "when two writes have the same timestamp, each node keeps the one that it saw first",
     "simultaneous writes on two nodes", "convergence", "textbook mistake"},
    {"C7", "crdt", "last-writer-wins compares only wall-clock times", "clock skew",
     "causal convergence (an older write overwrites an acknowledged one)", "textbook mistake"},
    {"C8", "crdt", "the logical clock is reset to the wall clock after a restart",
     "a backward clock jump and a restart", "causal convergence", "textbook mistake"},
    {"C9", "crdt", "tombstones are dropped after a fixed time, even if some node has not seen them",
     "a partition that lasts longer than tombstones are kept", "convergence (a deleted value reappears)",
     "textbook mistake"},
    {"C10", "crdt", "a multi-value register keeps only the last of several concurrent writes",
     "concurrent writes on two nodes", "convergence", "textbook mistake"},
    {"C11", "crdt", "removing an element also removes additions that the remover had not seen",
     "a concurrent addition and removal", "convergence, lost elements", "textbook mistake"},
    {"C12", "crdt", "the comparison of two version vectors skips some actors", "a lost message",
     "convergence", "textbook mistake"},
    {"C13", "crdt", "a node ignores the session token, which records the updates that the client has seen",
     "a client that switches between nodes", "causal convergence", "textbook mistake"},
    {"C14", "crdt", "an update becomes visible before its causal dependencies", "one slow link",
     "causal convergence", "textbook mistake"},
}};

}  // namespace

std::span<const Plant> all_plants() {
  return kPlants;
}

}  // namespace ordeal::crdt
