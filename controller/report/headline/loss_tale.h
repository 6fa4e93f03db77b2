#pragma once
// A write to a set or a list that was acknowledged and then lost, told from its start: when it was
// acknowledged, under which faults, and from which read on it is gone.

#include "checkers/checker.h"
#include "controller/timeline/faults.h"

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

namespace ordeal::report {

struct LostWrite {
  Value key;
  Value element;
  bool acknowledged = true;  ///< else only a read shows that it happened
  std::size_t known = 0;     ///< position of the acknowledgement, or of that read's answer
  std::size_t missed = 0;    ///< position of the answer to a read from which on it is gone
  std::int64_t count = 1;    ///< of all lost writes, or of those to this key
  bool counts_one_key = false;
  std::size_t reader = 0;                 ///< position of the invocation that `missed` answers
  std::vector<std::size_t> context = {};  ///< positions of the invocations that wrote it and last read it
  bool of_witness = true;                 ///< the checker's witness has that read and the write
};

/// Of a witness of `set-full` or of an isolation level over lists. None: the history does not show that a
/// write of this witness was lost.
[[nodiscard]] std::optional<LostWrite> find_lost_write(const HistoryTable& history, const Finding& finding,
                                                       const Witness& witness);

[[nodiscard]] std::string tell_loss(const HistoryTable& history, const LostWrite& loss,
                                    const std::vector<FaultRecord>& faults, std::uint32_t nodes);

}  // namespace ordeal::report
