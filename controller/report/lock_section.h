#pragma once
// Who believed to hold a lock when, drawn to scale: a lane for each process with its holds and its writes,
// and the faults above them. It shows the time around the first lost update; without one, around another
// violation, a write that fencing refused, or the first holds.

#include "controller/report/sections.h"

namespace ordeal::report {

/// Empty when the history has no holds or no times.
[[nodiscard]] SectionContent lock_section(const ReportFacts& facts);

}  // namespace ordeal::report
