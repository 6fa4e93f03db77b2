#include "controller/campaign/exit_code.h"

#include "controller/campaign/interrupt.h"

#include <algorithm>
#include <array>

namespace ordeal {

int worst_exit(int a, int b) {
  static constexpr std::array kRank = {kExitValid, kExitUnknown, kExitInternal, kExitInvalid, kExitArguments};
  const auto rank = [](int code) {
    const auto* const it = std::find(kRank.begin(), kRank.end(), code);
    return it == kRank.end() ? std::find(kRank.begin(), kRank.end(), kExitInternal) : it;
  };
  return std::max(rank(a), rank(b)) == rank(a) ? a : b;
}

int exit_code_of(const Error& error, Stage stage) {
  if (error.code == ErrorCode::kInvalidArgument) return kExitArguments;
  if (stage == Stage::kRun)
    return error.code == ErrorCode::kUnavailable && campaign::interrupted() ? kExitUnknown : kExitInternal;
  const bool lacking = error.code == ErrorCode::kUnsupported && stage == Stage::kBeforeRun;
  return lacking || error.code == ErrorCode::kInternal ? kExitInternal : kExitArguments;
}

}  // namespace ordeal
