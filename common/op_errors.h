#pragma once
// How those errors of operations begin that checkers decide by. Stored histories contain them, so they never
// change. Whoever writes or reads one takes it from here.

#include "common/op.h"

#include <string>
#include <string_view>

namespace ordeal {

inline constexpr std::string_view kErrorClientProgram = "the client program";  ///< no fault of the system
/// It died, or printed something that is not an answer.
inline constexpr std::string_view kErrorClientFailed = "the client program failed";
inline constexpr std::string_view kErrorRunEnded = "the run ended";
inline constexpr std::string_view kErrorConnectionLost = "connection lost";
inline constexpr std::string_view kErrorNotSent = "not sent";

/// Whether the completion is an answer: an ok, or a fail that only says that a condition did not hold.
[[nodiscard]] inline bool is_answer(const Op& completion) {
  return completion.type == OpType::kOk ||
         (completion.type == OpType::kFail && completion.error == "mismatch");
}

/// Whether the node said that another one is responsible for the request.
[[nodiscard]] inline bool is_redirect(const Op& completion) {
  return completion.type != OpType::kOk && completion.error.starts_with("not_leader");
}

/// `what`: "answered no JSON".
[[nodiscard]] inline std::string client_program_error(std::string_view what) {
  return std::string(kErrorClientProgram).append(" ").append(what);
}

}  // namespace ordeal
