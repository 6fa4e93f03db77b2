// Bounded counters (Balegas et al.: Extending eventually consistent cloud databases for enforcing numeric
// invariants, SRDS 2015). A node spends only the part of a sum that it owns. One that owns too little asks
// the others, and they hand some of theirs over in an ordinary update.

#include "node/crdt/core.h"

#include <fmt/format.h>

#include <utility>

namespace ordeal::crdt {

/// Asked once for each request: if the question is lost, the client is told that the step was not ok.
void Core::ask_for_rights(const RightsWanted& wanted) {
  remember_life();
  const Bytes payload = encode(Message(wanted));
  for (const NodeId node : others_) out_.sends.push_back({node, payload, own_written_});
}

void Core::take(const RightsWanted& message, NodeId from) {
  const auto record = workspace_.open(message.key);
  if (!record.ok()) return (void)worked(record.error());
  const Stamp stamp = clock_.tick(now_.wall);
  std::vector<Change> changes = hand_over(message, **record, signature(stamp));
  if (changes.empty()) return;
  for (const Change& change : changes) (*record)->apply(change, workspace_.rules());
  workspace_.touch(message.key);
  make_update(stamp, std::move(changes));
  event_once("rights-given", fmt::format("{} receives a share of a bounded counter", node_name(from)));
}

/// What this life comes to own, later lives on the same disk may spend.
void Core::remember_life() {
  if (std::exchange(life_stored_, true)) return;
  batch_.put(Space::kLog, log_key('o', self_), {});
  own_written_ = this_ticket();
}

}  // namespace ordeal::crdt
