#pragma once
// Keeps a private copy of an application from reaching anything outside itself. The rules never expire and
// are never removed: they end with the node's network namespace.

#include "common/remote.h"
#include "nemesis/agent/options.h"
#include "nemesis/agent/peers.h"

#include <string>
#include <vector>

namespace ordeal::agent {

/// The rules of one family, for iptables-restore. The node may open connections only to its peers and to
/// `allowed`, which are addresses. It may answer anybody. `jumps`: OUTPUT does not lead to the chain yet.
[[nodiscard]] std::string confinement_text(Family family, const Peers& peers,
                                           const std::vector<Remote>& allowed, bool jumps);

/// Writes those rules for `options.allowed` and the node's name servers. Does nothing without --confine.
[[nodiscard]] Status confine(const Options& options, const Peers& peers);

}  // namespace ordeal::agent
