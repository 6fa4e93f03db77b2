#pragma once
// Keeps a private copy of an application from reaching anything outside itself. The rules never expire and
// are never removed: they end with the node's network namespace.

#include "nemesis/agent/options.h"
#include "nemesis/agent/peers.h"

namespace ordeal::agent {

/// The node may then open connections only to its peers, its name servers and `options.allowed`. It may
/// answer anybody. With --limit-lookups, it may look up only the names of its cluster and what is allowed.
/// Does nothing without --confine.
[[nodiscard]] Status confine(const Options& options, const Peers& peers,
                             const char* resolver_file = "/etc/resolv.conf");

}  // namespace ordeal::agent
