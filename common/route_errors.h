#pragma once
// The error of a request that Ordeal did not send, because the Service in front of its node had no pod for
// it.

#include <string_view>

namespace ordeal {

/// It follows the name of the Service.
inline constexpr std::string_view kErrorNoReadyPod = " has no ready pod";

}  // namespace ordeal
