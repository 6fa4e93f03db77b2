// What the player shows of a node.

#include "node/raft/core.h"

#include <fmt/format.h>

#include <algorithm>

namespace ordeal::raft {

std::vector<kv::StateView> Core::view(const kv::ViewRequest& request) const {
  kv::StateView shown{.role = identity_.is_recovering() ? "recovering" : status().role,
                      .values = kv::view_values(request)};
  shown.legend =
      "A follower that hears from no leader until its election timer runs out asks for votes. A "
      "pre-candidate only asks whether it could win. A majority makes it the leader of a new, higher term.\n"
      "The leader copies each write into every log. An entry is committed once the leader hears that a "
      "majority has it, and only "
      "then changes the data.";
  shown.facts = {{"term", fmt::to_string(term_)},
                 {"voted for", vote_ == kNoNode ? "nobody" : node_name(vote_)},
                 {"commit index", fmt::to_string(commit_)}};
  if (!lead_) {
    shown.timers.push_back(
        {"election timer", election_deadline_ - request.now.monotonic, config_.election_timeout * 2});
  } else if (config_.read_mode == ReadMode::kLease) {
    shown.timers.push_back(
        {"lease", lease_left(request.now), config_.election_timeout - config_.clock_drift_max,
         fmt::format("While it lasts, {} answers reads from its own data without asking the others. "
                     "A majority's replies renew it. It must end before they can elect another leader, and "
                     "is timed by the {}.",
                     node_name(config_.self),
                     plants_.has(Bug::kR9) ? "wall clock, which can jump. It needs a monotonic clock"
                                           : "monotonic clock")});
  }
  LogIndex last = request.last_entry(log_.last_index());
  if (last <= log_.start().index) last = log_.last_index();  // A snapshot has replaced those entries.
  const std::uint64_t count = std::min(kv::kViewedEntries, last.value() - log_.start().index.value());
  if (count == 0) return {shown};
  const Status read = log_.visit(last - (count - 1), last, [&](const Entry& entry) {
    const char* other = entry.kind == EntryKind::kNoOp ? "no-op" : "members";
    shown.log.push_back({entry.index, entry.term,
                         entry.kind == EntryKind::kCommand ? kv::command_text(entry.data) : other,
                         entry.index <= commit_});
    return true;
  });
  if (!read.ok()) shown.facts.emplace_back("log", "unreadable");
  return {shown};
}

}  // namespace ordeal::raft
