#pragma once
// A violation of a register, told: who answered what, and what had happened to the value before.

#include "controller/report/headline/register_kind.h"
#include "controller/report/headline/situation.h"

#include <string>
#include <vector>

namespace ordeal::report {

struct RegisterTale {
  std::string text;  ///< "n1, cut off from the majority since 3.20 s, still answered as leader with ..."
  std::vector<NodeId> told;   ///< whose condition it gives
  bool names_leader = false;  ///< it says who led when the answer was given
  bool deposed = false;       ///< who answered thought that it led, and another one did
  bool explains = false;      ///< the history shows that a partition kept the write from the answering node
};

[[nodiscard]] RegisterTale tell(const std::vector<RegisterOperation>& operations,
                                const RegisterViolation& violation, const Situation& situation);

}  // namespace ordeal::report
