#pragma once
// How those errors of operations begin that checkers decide by. Stored histories contain them, so they never
// change. Whoever writes or reads one takes it from here.

#include <string>
#include <string_view>

namespace ordeal {

inline constexpr std::string_view kErrorClientProgram = "the client program";  ///< no fault of the system
/// It died, or printed something that is not an answer.
inline constexpr std::string_view kErrorClientFailed = "the client program failed";
inline constexpr std::string_view kErrorRunEnded = "the run ended";
inline constexpr std::string_view kErrorConnectionLost = "connection lost";
inline constexpr std::string_view kErrorNotSent = "not sent";

/// `what`: "answered no JSON".
[[nodiscard]] inline std::string client_program_error(std::string_view what) {
  return std::string(kErrorClientProgram).append(" ").append(what);
}

}  // namespace ordeal
