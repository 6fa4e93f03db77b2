#pragma once
// The environment `pipes`: nodes are child processes that speak Maelstrom's protocol, and the network is a
// queue in this process. It needs no privileges and no namespaces, and it does not sandbox the nodes. This
// file fits the host (host.h) to the interfaces of a run.

#include "controller/env/driver/contact.h"
#include "controller/env/place.h"

namespace ordeal::env::pipes {

inline constexpr std::string_view kPlaceName = "pipes";
/// What the run loop is told when a node has failed. The verdict has the reason.
inline constexpr const char* kEndsEarly = "the run ends early";

[[nodiscard]] Place make_place();

// Both require: the cluster was started by that place.

/// The history's times count from `start`.
void begin_run(Cluster& cluster, MonotonicTime start);
/// Carries the requests of controller/clients/maelstrom_client.h.
[[nodiscard]] ContactFactory make_contact(Cluster& cluster);

}  // namespace ordeal::env::pipes
