#pragma once
// The part of a report that shows health check, peers and clients of each node side by side. It needs no
// script.

#include "controller/report/sections.h"

namespace ordeal::report {

/// Empty when nobody watched the nodes' health.
[[nodiscard]] SectionContent health_section(const ReportFacts& facts);
/// For the top of the report. Empty when there was no gray failure.
[[nodiscard]] Html gray_notice(const ReportFacts& facts);

}  // namespace ordeal::report
