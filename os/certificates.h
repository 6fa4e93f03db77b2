#pragma once
// The certificate authorities that this machine trusts. The libcurl of the portable archive knows only where
// they were on the machine that built it.

namespace ordeal::os {

/// The path of a PEM file, or null if the machine has none in a usual place.
[[nodiscard]] const char* system_certificates();

}  // namespace ordeal::os
