#include "node/protocols/settings.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <array>

namespace ordeal {
namespace {

using ::testing::HasSubstr;
using Kind = CoreSetting::Kind;

constexpr std::array<CoreSetting, 4> kSettings = {{
    {"size", Kind::kCount, "7", "how many", "things", 1, 9},
    {"pause", Kind::kDuration, "20ms", "how long"},
    {"careful", Kind::kSwitch, "true", "whether"},
    {"way", Kind::kWord, "up", "where", "up, down"},
}};

std::string refusal(std::string_view name, std::string_view text) {
  const Status status = check_value(*find_setting(kSettings, name), text);
  return status.ok() ? "taken" : status.error().message;
}

TEST(CoreSettings, HaveTheirUsualValueOrTheOneGiven) {
  const SettingValues given = {{"size", "8"}, {"way", "down"}};
  const SettingReader settings(kSettings, given);
  EXPECT_EQ(settings.count("size"), 8U);
  EXPECT_EQ(settings.duration("pause"), milliseconds(20));
  EXPECT_TRUE(settings.on("careful"));
  EXPECT_EQ(settings.text("way"), "down");
}

TEST(CoreSettings, RefuseWhatIsNoValue) {
  EXPECT_EQ(refusal("size", "9"), "taken");
  EXPECT_THAT(refusal("size", "10"), HasSubstr("'10' is not from 1 to 9"));
  EXPECT_THAT(refusal("size", "0"), HasSubstr("'0'"));
  EXPECT_THAT(refusal("size", "-1"), HasSubstr("not a whole number"));
  EXPECT_THAT(refusal("pause", "1.5"), HasSubstr("not a duration"));
  EXPECT_THAT(refusal("careful", "maybe"), HasSubstr("neither true nor false"));
  EXPECT_EQ(refusal("way", "down"), "taken");
  for (const char* word : {"", "u", "up,", "up, down", "sideways"})
    EXPECT_THAT(refusal("way", word), HasSubstr("is not one of up, down")) << word;
}

TEST(CoreSettings, SayWhatIsAllowed) {
  EXPECT_EQ(allowed_values(kSettings[0]), "a whole number of things, from 1 to 9");
  EXPECT_EQ(allowed_values(kSettings[2]), "true, false");
  EXPECT_EQ(allowed_values(kSettings[3]), "up, down");
}

}  // namespace
}  // namespace ordeal
