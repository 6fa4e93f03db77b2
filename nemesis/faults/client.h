#pragma once
// Faults whose target is a lock client instead of a node. The target says when the next client is caught:
//
//   client             it has found its lease valid and is about to write
//   client-holding     it is about to extend the lock or to read
//   client-acquiring   a majority has granted, and it has not read its clock yet
//   clients            all of them, at once; for partitions alone
//
// A client can be paused, get a wrong clock, or be cut off. The shapes of such a partition:
//
//   isolate-one     it reaches no node
//   halves          it reaches a minority, from n1 on
//   bare-majority   it reaches just a majority, from n1 on
//   one-way         its requests arrive, and the replies are lost

#include "common/lock.h"
#include "nemesis/faults/fault.h"

#include <cstdint>
#include <limits>
#include <optional>
#include <string_view>

namespace ordeal {

struct ClientFault {
  std::optional<HolderStage> stage;  ///< none: every client, at once
  bool paused = false;
  Duration wall_jump;
  std::int64_t rate_ppm = 0;
  std::uint32_t reaches = std::numeric_limits<std::uint32_t>::max();  ///< n1 to n<reaches>
  bool deaf = false;
};

[[nodiscard]] bool targets_clients(std::string_view target);

/// kInvalidArgument says what can be done to a client. Requires: targets_clients(request.target).
[[nodiscard]] Result<ClientFault> make_client_fault(const FaultRequest& request, std::uint32_t nodes);

}  // namespace ordeal
