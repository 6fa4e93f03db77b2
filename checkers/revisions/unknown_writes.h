#pragma once
// Gives revisions to the writes whose outcome is unknown, so that they explain what the known changes do not.
//
// Two things need an explanation. A change that was seen and never acknowledged needs a write that made it. A
// claim that the known changes contradict needs a further change of its key, at a revision that is free and
// that no watch of the key has passed. A chosen write may contradict other claims, and has conditions of its
// own, so the search backtracks.

#include "checkers/revisions/claims.h"
#include "checkers/revisions/watches.h"

namespace ordeal::revisions {

/// Accuses what no choice explains, or gives up if the search takes too many steps. `contradicted` are the
/// claims that do not hold in the log. Requires: log.is_consistent().
void explain_with_unknown_writes(const Bucket& bucket, const ChangeLog& log, const WatchedRevisions& watched,
                                 const std::vector<Claim>& contradicted, const Budget& budget,
                                 FindingBuilder& builder);

}  // namespace ordeal::revisions
