#pragma once
// The machine's memory.

#include <cstdint>

namespace ordeal::os {

/// What programs could take now without swapping, in bytes. 0: it is unknown.
[[nodiscard]] std::uint64_t available_memory();

}  // namespace ordeal::os
