#pragma once
// Trials whose outcome was excused or inconclusive. They may hide a failure, so each is played again in a run
// of its own. Pure.

#include "tools/search/record.h"

#include <cstddef>
#include <deque>
#include <set>
#include <string>
#include <vector>

namespace ordeal::search {

struct Doubt {
  Job job;                           ///< that plays it again
  std::string why;                   ///< in its latest run
  const Record* record;              ///< that run
  std::set<std::string> kinds = {};  ///< of fault that must take effect again to clear it
  bool is_due = true;                ///< false: it has had its repetitions

  /// "pause of leader: Ordeal itself was stalled".
  [[nodiscard]] std::string text() const;
};

[[nodiscard]] bool is_repetition(const Job& job);

/// Those that no later run has cleared. They refer to the records, whose keys must be set. The first
/// `inherited` records are of earlier commands, and use up no repetitions.
[[nodiscard]] std::vector<Doubt> find_doubts(const std::deque<Record>& records, std::size_t inherited);

}  // namespace ordeal::search
