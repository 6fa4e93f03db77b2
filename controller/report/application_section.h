#pragma once
// Draws the components of an application, the connections between them, and the faults that each has met.

#include "controller/report/sections.h"

namespace ordeal::report {

/// Empty if the system is not an application.
[[nodiscard]] SectionContent application_section(const ReportFacts& facts);

}  // namespace ordeal::report
