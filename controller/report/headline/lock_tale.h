#pragma once
// What went wrong with a lock, for the first sentence: who held it, what befell the holder or the servers
// meanwhile, and what would have helped.

#include "checkers/checker.h"
#include "controller/timeline/faults.h"

#include <optional>
#include <string>
#include <vector>

namespace ordeal::report {

struct LockTale {
  std::string kind;  ///< "lost update", "double lock", "bad fencing token"
  std::string text;
};

/// `by_consensus`: the lock service has a leader. None: the witness is of nothing that has words here.
/// Requires: a lock checker found it in this history.
[[nodiscard]] std::optional<LockTale> tell_of_lock(const HistoryTable& history, const Witness& witness,
                                                   const std::vector<FaultRecord>& faults, bool by_consensus);

}  // namespace ordeal::report
