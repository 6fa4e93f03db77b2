#pragma once
// From a client's command to what it answers and what changes: all steps or none.

#include "common/kv_api.h"
#include "common/result.h"
#include "node/crdt/message.h"
#include "node/crdt/workspace.h"

#include <optional>
#include <set>
#include <vector>

namespace ordeal::crdt {

/// As which update a command takes effect.
struct Signature {
  Dot dot;
  Stamp stamp;
  const std::set<Actor>& lives;  ///< of this node on this disk: what they own of a counter it may spend
};

struct Carried {
  kv::Reply reply;
  std::vector<Change> changes;        ///< they are in the workspace already; none when nothing took effect
  std::optional<RightsWanted> lacks;  ///< it was aborted for want of what other nodes could hand over
};

/// Whether this protocol has such steps: a compare-and-set needs one order for all.
[[nodiscard]] bool can_carry_out(const kv::Command& command);

/// Requires: can_carry_out, and kv::find_fault finds nothing. An error is that of the store.
[[nodiscard]] Result<Carried> carry_out(const kv::Command& command, const Signature& signature,
                                        Workspace& workspace);

/// The changes that hand over what is wanted, or as much of it as this node owns. The sum stays the same.
[[nodiscard]] std::vector<Change> hand_over(const RightsWanted& wanted, const Record& record,
                                            const Signature& signature);

}  // namespace ordeal::crdt
