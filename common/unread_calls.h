#pragma once
// The texts under which an agent lists the calls to a database whose statements it cannot read. The workload
// `races` names such calls as not checked.

#include <string_view>

namespace ordeal {

/// These two can be held, and are known by their position.
inline constexpr std::string_view kEncryptedCall = "an encrypted call";
inline constexpr std::string_view kCompressedCall = "a compressed call";
/// The database has answered bytes that fit no protocol that the agent knows. Such a call cannot be held.
inline constexpr std::string_view kUnreadableCall = "an unreadable call";

}  // namespace ordeal
