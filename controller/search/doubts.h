#pragma once
// Trials whose outcome was excused or inconclusive. They may hide a failure, so each is played again in a run
// of its own. Pure.

#include "controller/search/record.h"

#include <deque>
#include <string>
#include <vector>

namespace ordeal::search {

struct Doubt {
  Job job;               ///< that plays it again
  std::string why;       ///< in its latest run
  const Record* record;  ///< that run
  bool is_due = true;    ///< false: it has had its repetitions

  /// "pause of leader: Ordeal itself was stalled".
  [[nodiscard]] std::string text() const;
};

/// Those that no later run has cleared. They refer to the records, whose keys must be set.
[[nodiscard]] std::vector<Doubt> find_doubts(const std::deque<Record>& records);

}  // namespace ordeal::search
