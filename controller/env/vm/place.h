#pragma once
// `--env vm`: the whole run in one guest of QEMU. controller/campaign/guest carries it out.

#include "controller/env/place.h"

namespace ordeal::env::vm {

[[nodiscard]] Place make_place();

/// kUnsupported says what to install. A replay whose image is in the cache needs only QEMU.
[[nodiscard]] Status check_tools(bool only_qemu = false);

}  // namespace ordeal::env::vm
