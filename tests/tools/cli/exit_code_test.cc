#include "controller/campaign/exit_code.h"

#include <gtest/gtest.h>

namespace ordeal::cli {
namespace {

TEST(ExitCode, InvalidOutranksErrorOutranksUnknownOutranksValid) {
  EXPECT_EQ(worst_exit(kExitValid, kExitUnknown), kExitUnknown);
  EXPECT_EQ(worst_exit(kExitInternal, kExitUnknown), kExitInternal);
  EXPECT_EQ(worst_exit(kExitInternal, kExitInvalid), kExitInvalid);
  EXPECT_EQ(worst_exit(kExitInvalid, kExitUnknown), kExitInvalid);
  EXPECT_EQ(worst_exit(kExitValid, kExitValid), kExitValid);
}

TEST(ExitCode, UnknownCodeCountsAsInternalError) {
  EXPECT_EQ(worst_exit(kExitUnknown, 137), 137);
  EXPECT_EQ(worst_exit(137, kExitInvalid), kExitInvalid);
}

TEST(ExitCode, OfAnErrorDependsOnWhetherTheInputWasAccepted) {
  const auto codes = [](ErrorCode code) {
    const Error error{code, ""};
    return std::vector{exit_code_of(error, Stage::kNoRun), exit_code_of(error, Stage::kBeforeRun),
                       exit_code_of(error, Stage::kRun)};
  };
  EXPECT_EQ(codes(ErrorCode::kInvalidArgument), (std::vector{254, 254, 254}));
  EXPECT_EQ(codes(ErrorCode::kNotFound), (std::vector{254, 254, 255}));
  EXPECT_EQ(codes(ErrorCode::kUnsupported), (std::vector{254, 255, 255}));
  EXPECT_EQ(codes(ErrorCode::kInternal), (std::vector{255, 255, 255}));
}

}  // namespace
}  // namespace ordeal::cli
