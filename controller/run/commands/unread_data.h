#pragma once
// Names the data that the final count has not read, so that no store is passed over in silence.

#include "controller/plan/components.h"
#include "controller/run/tally.h"

namespace ordeal {

/// `answer` is that of the count. A component without a known store is named if another one connects to it,
/// or if it has a volume.
void name_unread_data(const Value& answer, const Dependencies& connections, Tally& tally);

}  // namespace ordeal
