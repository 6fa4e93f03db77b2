#pragma once
// From what the node is told to a core, by the row of its protocol (node/protocols/catalog.h).

#include "common/prng.h"
#include "common/result.h"
#include "common/time.h"
#include "node/host/duties/storage.h"
#include "node/host/options.h"
#include "node/protocol.h"
#include "node/store.h"

#include <memory>
#include <optional>

namespace ordeal::host {

/// From the system's source of randomness, for ids that must differ from those of every earlier start.
[[nodiscard]] std::uint64_t fresh_seed();

/// Whether the protocol, its settings and each plant exist, and the core runs with them.
[[nodiscard]] Status check_protocol(const NodeOptions& options);

/// Requires: check_protocol was ok. `storage` outlives the protocol.
[[nodiscard]] Result<std::unique_ptr<Protocol>> make_protocol(const NodeOptions& options,
                                                              const Storage& storage, Now now, Rng& rng);

/// Whether the state is that of a log, and a new cluster can start from it. Requires: as above.
[[nodiscard]] bool has_backups(const NodeOptions& options);

/// What executes the log, with its planted bugs. Requires: as above.
[[nodiscard]] std::unique_ptr<StateMachine> make_state_machine(const NodeOptions& options);

/// First byte of the keys that snapshots leave out, when the plant that does so (R18) is on.
[[nodiscard]] std::optional<char> left_out_of_snapshots(const NodeOptions& options);

}  // namespace ordeal::host
