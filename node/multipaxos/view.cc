// What the player shows of a node.

#include "node/multipaxos/core.h"

#include <fmt/format.h>

#include <algorithm>

namespace ordeal::multipaxos {

std::vector<kv::StateView> Core::view(const kv::ViewRequest& request) const {
  kv::StateView shown{.role = identity_.is_recovering() ? "recovering" : status().role,
                      .values = kv::view_values(request)};
  shown.legend =
      "A node leads once a quorum has promised its ballot. Ballot 4.2 is round 4 of n2, and the log shows "
      "the round as the term. A slot is chosen, or committed, once a quorum has accepted its value.";
  shown.facts = {{"promised ballot", to_text(promised_)}, {"chosen up to", fmt::to_string(chosen())}};
  if (role_ != Role::kLeader) {
    shown.timers.push_back(
        {"election timer", election_deadline_ - request.now.monotonic, config_.election_timeout * 2});
  } else if (config_.read_mode == ReadMode::kLease) {
    shown.timers.push_back({"lease", lease_left(request.now.monotonic),
                            config_.election_timeout - config_.clock_drift_max,
                            "While it lasts, the leader answers reads without asking the others."});
  }
  const auto show = [&](const Entry& entry) {
    std::string text = entry.kind == EntryKind::kNoOp ? "no-op" : "members";
    if (entry.kind == EntryKind::kCommand) text = kv::command_text(entry.data);
    shown.log.push_back({entry.index, Term(entry.ballot.round), text, entry.index <= chosen()});
    return true;
  };
  const std::uint64_t last = request.last_entry(slots_.last()).value();
  for (LogIndex slot(last - std::min(last, kv::kViewedEntries) + 1); slot.value() <= last; ++slot) {
    if (const Entry* entry = slots_.find(slot)) {
      show(*entry);
    } else if (slot > slots_.start().index && slot <= chosen() && !slots_.visit(slot, slot, show).ok()) {
      shown.facts.emplace_back("log", "unreadable");
      break;
    }
  }
  return {shown};
}

}  // namespace ordeal::multipaxos
