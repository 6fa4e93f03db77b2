// Linearizable reads without a slot: a quorum confirms that this node still led when they arrived, or a lease
// does.

#include "node/multipaxos/core.h"

#include <algorithm>

namespace ordeal::multipaxos {

void Core::start_reads() {
  Proposing& lead = *proposing_;
  if (lead.arrived_reads.empty() || clock() < lead.leads_from) return;
  // What phase 1 found may have been acknowledged by an earlier leader: it must be chosen here too before
  // anything is read.
  // If it has learned of other members since, only a quorum of those knows all of that.
  if (!lead.tally.leads(members(), quorum_)) return;
  // PLANT P14: what is executed is enough.
  if (chosen() < lead.settled && !plants_.has(Bug::kP14)) return;
  if (lease_holds()) return make_ready(std::exchange(lead.arrived_reads, {}), chosen());
  // One round for everything that arrived in this step.
  start_round();
  lead.rounds.push_back({lead.round, chosen(), std::exchange(lead.arrived_reads, {})});
}

Duration Core::lease_left(MonotonicTime now) const {
  if (config_.read_mode != ReadMode::kLease) return {};
  // A successor that was told to take over does not wait for the lease to run out, and the telling may arrive
  // late, so that the lease is not taken up again in this ballot.
  if (proposing_->transfer || proposing_->lease_void) return {};
  // Live 5.2. Counted from when the round was sent: the acceptors' promise to hold back began at some time
  // after that. Their clocks may run ahead of this one.
  const auto lease_from = [&](NodeId node) {
    if (node == config_.self) return now;
    const auto peer = proposing_->peers.find(node);
    return peer == proposing_->peers.end() ? kLongAgo : peer->second.lease_from;
  };
  const MonotonicTime since = quorum_reached(members(), kLongAgo, lease_from);
  return since + config_.election_timeout - config_.clock_drift_max - now;
}

void Core::confirm_rounds() {
  Proposing& lead = *proposing_;
  const auto answered = [&](NodeId node) {
    if (node == config_.self) return lead.round;
    const auto peer = lead.peers.find(node);
    return peer == lead.peers.end() ? 0 : peer->second.answered_round;
  };
  while (!lead.rounds.empty()) {
    // The acceptors of the slot after the one that is read: whoever leads next must first decide that slot,
    // with a quorum of these.
    const LogIndex next = lead.rounds.front().index + 1;
    // Who that was is forgotten when the slot is compacted.
    if (next <= slots_.start().index) return restart_rounds();
    const Members& asked = slots_.eras().at(next);
    if (quorum_reached(asked, std::uint64_t{0}, answered) < lead.rounds.front().round) {
      // Voters that were removed or replaced since may never answer.
      if (asked != members()) restart_rounds();
      return;
    }
    ReadRound confirmed = std::move(lead.rounds.front());
    lead.rounds.pop_front();
    make_ready(std::move(confirmed.reads), confirmed.index);
  }
}

void Core::restart_rounds() {
  for (ReadRound& round : std::exchange(proposing_->rounds, {}))
    std::move(round.reads.begin(), round.reads.end(), std::back_inserter(proposing_->arrived_reads));
}

}  // namespace ordeal::multipaxos
