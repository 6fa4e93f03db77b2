#pragma once
// What the host and the guest's first process both know of the virtual machine.

#include <cstdint>

namespace ordeal::env::vm {

/// Both sides read and write these bytes of physical memory, but never at the same time. They lie above the
/// largest memory that a guest may have.
inline constexpr std::uint64_t kMailboxAddress = std::uint64_t{128} << 30U;
inline constexpr std::uint64_t kMailboxBytes = std::uint64_t{8} << 20U;
inline constexpr std::uint64_t kImageAddress = std::uint64_t{129} << 30U;

/// The *gate*: of two bytes that the guest writes to this port, the second waits for the host. No virtual
/// time passes meanwhile, so the guest cannot tell how long it has waited, or that it may never go on.
inline constexpr std::uint16_t kGatePort = 0xe9;

/// The guest is saved when it executes this virtual address, or the one after it for its second snapshot.
inline constexpr std::uint64_t kSavePoint = 0x3210'0000'0000;

inline constexpr const char* kShellScript = "/opt/ordeal/shell";

}  // namespace ordeal::env::vm
