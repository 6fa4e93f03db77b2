#pragma once
// The checker of the included system `http`. It adds to `availability` (checkers/simple/availability.h),
// which is content if anybody is served between faults. This one judges each node and the URL, also during
// faults:
//
//  - Recovery. A node that a fault targeted must answer within the limit after the heal. It is excused from
//  the
//    start of the fault until that answer. The URL is excused only while all nodes are, and then recovers
//    alike.
//  - Availability. Whoever is not excused has no outage above the limit, and answers the required share of
//  its
//    requests during each fault, and outside of faults.
//
// A network fault targets the nodes that it leaves without sound links to a majority. A fault on a node that
// gets no requests, such as a database, excuses all that do: they may depend on it.

#include "checkers/history_table.h"
#include "common/time.h"
#include "common/value.h"
#include "controller/systems/http/http_settings.h"

#include <cstdint>
#include <vector>

namespace ordeal::http_system {

/// What a checker program prints: `verdict`, `reason`, `operations` and `unchecked`. The reason of a valid
/// run says what was checked. `entries` get the requests; empty: all nodes do. Requires:
/// history.check_well_formed().
[[nodiscard]] Value::Map check(const HistoryTable& history, const Settings& settings, std::uint32_t nodes,
                               Duration recovery, const std::vector<NodeId>& entries = {});

}  // namespace ordeal::http_system
